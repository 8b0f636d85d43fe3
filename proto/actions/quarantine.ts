// Takes the copies of a silent site out of service, or puts them back.

import { listOf } from '../control/held-facts.ts';
import type { Translate } from '../text/translate.ts';
import { defineAction, type Daemon, type Site } from './action.ts';

type Answer = Awaited<ReturnType<Daemon['quarantine']>>;

export function quarantine(site: string, step: 'start' | 'end') {
  const describe = ({ copies, losing, unlisted }: Answer, action: string, t: Translate) => {
    const loss = t('quarantine.losing', { count: losing.length, names: listOf(losing, t) });
    const losses = action === 'end' ? [] : [loss];
    return {
      lines: [t('quarantine.outcome', { action, site, copies }), ...(losing[0] ? [] : losses)],
      warnings: losing[0] ? losses : [],
      notes: unlisted > 0 ? [t('quarantine.unlisted', { count: unlisted, site })] : [],
    };
  };
  return defineAction({
    method: 'quarantine',
    unplanned: { copies: 0, losing: [], unlisted: 0 },
    heading: (t) => ({
      title: t('quarantine.title', { site }),
      verb: t('quarantine.start'),
      isDangerous: true,
    }),
    plan: ({ daemon }: Site) => daemon.quarantine({ cluster: site, action: 'plan' }),
    describe: (plan, t) => describe(plan, 'plan', t),
    effects: ({ copies, losing }) => [['', copies], ...losing.map((name) => [name, 1] as const)],
    reach: () => ({ of: [site] }),
    apply: ({ daemon }) => daemon.quarantine({ cluster: site, action: step }),
    report: (result, t) => ({ lines: Object.values(describe(result, step, t)).flat() }),
  });
}
