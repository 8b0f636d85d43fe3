// A planned stop of one syncer, which the other sites are told about.

import { countedAt } from '../status/counted-here.ts';
import { formatDuration } from '../status/health.ts';
import { defineAction, typedName, type Site } from './action.ts';

/** `isRemote`: somebody must go there to start it again. */
export const leave = (forMs: number | undefined, isRemote: boolean) =>
  defineAction({
    method: 'leave',
    asks: isRemote,
    heading: (t) => ({
      title: t('ui.clusters.leave-title'),
      about: t('ui.clusters.leave-about'),
      verb: t('ui.clusters.leave'),
    }),
    async plan({ daemon }: Site) {
      // No failure here may prevent the stop.
      const state = await daemon.state({}).catch(() => undefined);
      const { identity, figures, peers } = state ?? {};
      const { sites = [], openHere = 0 } = peers?.calls ?? {};
      const endedCalls = sites.length + openHere === 0 ? undefined : openHere;
      return {
        node: identity?.node ?? '',
        copies: countedAt(state, figures?.foreignInstances),
        endedCalls,
      };
    },
    describe: ({ node, copies, endedCalls }, t) => ({
      lines: copies === undefined ? [] : [t('ui.clusters.leave-copies', { count: copies })],
      warnings: endedCalls === undefined ? [] : [t('cli.calls.ends', { count: endedCalls })],
      typed: typedName(node, t),
    }),
    apply(site) {
      if (forMs === undefined) return site.daemon.leave({});
      site.onProgress?.((t) => t('cli.say.away-lasting', { duration: formatDuration(forMs, t) }));
      return site.daemon.leave({ forMs });
    },
    report: ({ shortLeases }, t) => ({
      lines: [
        forMs === undefined
          ? t('cli.say.left')
          : t('cli.say.away', { duration: formatDuration(forMs, t) }),
        ...(shortLeases > 0 ? [t('cli.say.away-short', { count: shortLeases })] : []),
      ],
    }),
  });
