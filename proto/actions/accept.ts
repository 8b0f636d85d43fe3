// Confirms that this machine is the site, that another registry is the right one, the new key of another site, a
// syncer that waits in an open pool, or a restore.

import type { AcceptResponse, Suspended } from '../gen/syncer/control/v1/control.ts';
import { suspendedLists } from '../status/suspended.ts';
import type { Translate } from '../text/translate.ts';
import { defineAction, type Site } from './action.ts';
import { throughRestart } from './wait.ts';

function suspendedLines(suspended: Suspended, done: 'yes' | 'no', t: Translate): readonly string[] {
  const lists = suspendedLists(suspended);
  return [
    ...(suspended.exchange ? [t('cli.say.accept-exchange', { done })] : []),
    ...(lists ? [t('cli.say.accept-access', { ...lists, done })] : []),
  ];
}

export function accept(peer: string | undefined) {
  const linesOf = (what: AcceptResponse, done: 'yes' | 'no', t: Translate): readonly string[] => [
    ...(what.suspended ? suspendedLines(what.suspended, done, t) : []),
    ...(what.site ? [t('cli.say.accept-site', { site: what.site, done })] : []),
    ...(what.registry ? [t('cli.say.accept-registry', { registry: what.registry, done })] : []),
    ...(what.peer ? [t('cli.say.accept-key', { peer: what.peer, done })] : []),
    ...what.addresses.map((address) => t('cli.say.accept-address', { address, done })),
  ];
  /** Admits the addresses of the plan, and none that has claimed the name since. */
  const admit = async ({ daemon }: Site, plan: AcceptResponse): Promise<AcceptResponse> => {
    for (const address of plan.addresses) await daemon.accept({ dryRun: false, peer: address });
    return plan;
  };
  return defineAction({
    method: 'accept',
    heading: (t) => ({
      title: peer ? t('ui.overview.accept-peer-title', { peer }) : t('ui.overview.accept-title'),
      verb: t('health.action.accept'),
      isDangerous: true,
    }),
    plan: ({ daemon }: Site): Promise<AcceptResponse> => daemon.accept({ dryRun: true, peer }),
    describe(plan, t) {
      const lines = linesOf(plan, 'no', t);
      if (plan.site + plan.registry !== '')
        return { lines: [...lines, t('cli.say.accept-restarts')] };
      if (lines.length > 0) return { lines };
      const text = peer ? t('cli.say.accept-no-key', { peer }) : t('cli.say.accept-nothing');
      return { lines: [text], kind: 'skipped' };
    },
    effects: ({ site, registry }) => [site, registry].map((one) => [one, Number(one !== '')]),
    apply: (site, plan) =>
      throughRestart(
        site,
        () =>
          plan.addresses.length > 0
            ? admit(site, plan)
            : site.daemon.accept({ dryRun: false, peer }),
        (answer) => answer.site + answer.registry !== '',
      ),
    report: ({ answer, isBack }, t) => ({
      lines: [...linesOf(answer, 'yes', t), ...(isBack ? [] : [t('cli.say.accept-not-back')])],
      isIncomplete: !isBack,
    }),
  });
}
