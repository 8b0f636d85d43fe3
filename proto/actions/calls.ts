// Requests, cancels, allows or revokes calls through the pool. The daemon only applies the plan that was shown.

import type { CallsChange, CallsPlan } from '../gen/syncer/control/v1/calls.ts';
import type { ConfigProblem } from '../gen/syncer/control/v1/control.ts';
import { shellWord } from '../text/typed-text.ts';
import { defineAction, type Daemon, type Site } from './action.ts';
import { problemLines } from './settings-effects.ts';

type Change = Parameters<Daemon['planCalls']>[0];

/** A change at one of the two sites. */
export interface End {
  readonly change: Change & CallsChange;
  readonly plan: CallsPlan;
  /** Set once it was sent. */
  readonly problems?: ConfigProblem[];
}

/** Whoever also manages the called site gives its consent in the same step. */
interface Consent {
  readonly daemon: Daemon;
  readonly scope?: Partial<Pick<End['change'], 'all' | 'services' | 'serve'>> | undefined;
}

export const changeCalls = (change: End['change'], caller: string, consent?: Consent) => {
  const { action, site } = change;
  return defineAction({
    method: 'changeCalls',
    asks: true,
    heading: (t) => ({
      title: t('ui.calls.change', { action, site }),
      verb: t('ui.calls.verb', { action }),
      isDangerous: action === 'cancel' || action === 'revoke',
    }),
    async plan({ daemon }: Site): Promise<{ here: End; there?: End | undefined }> {
      const here = { change, plan: await daemon.planCalls(change) };
      // The requesting site cannot add to the services that a person has named.
      const offered = [...new Set(here.plan.services.map(({ name }) => name))];
      const services = change.services.length > 0 ? change.services : offered;
      if (consent === undefined || services.length === 0) return { here };
      const allowing = {
        action: 'allow' as const,
        site: caller,
        services,
        serve: [],
        ...consent.scope,
      };
      return { here, there: { change: allowing, plan: await consent.daemon.planCalls(allowing) } };
    },
    describe: ({ here, there }, t) =>
      here.plan.changes || there?.plan.changes === true
        ? {
            lines: [
              there
                ? t('ui.manage.calls-about', { site, caller })
                : t('ui.calls.about', { action, site }),
            ],
          }
        : { lines: [t('cli.calls.unchanged', { site })], kind: 'skipped' },
    // Nothing holds back the end of calls: their copies go out of service at once.
    reach: () =>
      ({ request: { of: [site] }, allow: { to: [site], isStatus: true }, cancel: {}, revoke: {} })[
        action
      ],
    async apply({ daemon }, plan) {
      // The consent comes first, so that no copy is out of service meanwhile.
      const there = consent && plan.there && (await send(consent.daemon, plan.there));
      return { here: there?.problems?.[0] ? plan.here : await send(daemon, plan.here), there };
    },
    report({ here, there }, t) {
      const problems = [here, there].flatMap((end) => end?.problems ?? []);
      if (problems.length > 0) return { lines: problemLines(problems, t), isIncomplete: true };
      const values = { action, site, own: shellWord(caller) };
      return { lines: [t(there ? 'cli.calls.both-done' : 'cli.calls.done', values)] };
    },
  });
};

async function send(daemon: Daemon, end: End): Promise<End> {
  if (!end.plan.changes) return end;
  const request = { change: end.change, expectedVersion: end.plan.version };
  return { ...end, problems: (await daemon.changeCalls(request)).problems };
}
