// Confirms that this machine is the site, that another registry is the right one, or the new key of another site.

import type { Translate } from '../text/translate.ts';
import { defineAction, type Site } from './action.ts';
import { throughRestart } from './wait.ts';

interface Accepted {
  readonly site: string;
  readonly registry: string;
  readonly peer?: string | undefined;
}

export function accept(peer: string | undefined) {
  const linesOf = (what: Accepted, done: 'yes' | 'no', t: Translate): readonly string[] => [
    ...(what.site ? [t('cli.say.accept-site', { site: what.site, done })] : []),
    ...(what.registry ? [t('cli.say.accept-registry', { registry: what.registry, done })] : []),
    ...(what.peer ? [t('cli.say.accept-key', { peer: what.peer, done })] : []),
  ];
  return defineAction({
    method: 'accept',
    heading: (t) => ({
      title: peer ? t('ui.overview.accept-key-title', { peer }) : t('ui.overview.accept-title'),
      verb: t('health.action.accept'),
      isDangerous: true,
    }),
    plan: ({ daemon }: Site): Promise<Accepted> => daemon.accept({ dryRun: true, peer }),
    describe(plan, t) {
      const lines = linesOf(plan, 'no', t);
      if (lines.length > 0) return { lines };
      const text = peer ? t('cli.say.accept-no-key', { peer }) : t('cli.say.accept-nothing');
      return { lines: [text], kind: 'skipped' };
    },
    effects: ({ site, registry }) => [site, registry].map((one) => [one, Number(one !== '')]),
    apply: (site) =>
      throughRestart(
        site,
        () => site.daemon.accept({ dryRun: false, peer }),
        (answer) => answer.site + answer.registry !== '',
      ),
    report: ({ answer, isBack }, t) => ({
      lines: [...linesOf(answer, 'yes', t), ...(isBack ? [] : [t('cli.say.accept-not-back')])],
      isIncomplete: !isBack,
    }),
  });
}
