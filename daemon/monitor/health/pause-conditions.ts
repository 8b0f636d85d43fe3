// Pauses here and at other sites, each with the directions that it stops.

import { hasPausedExport } from '../../../proto/status/site-state.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import type { PeerStatus } from '../../sync/types.ts';
import { condition, type Condition } from './condition.ts';
import type { HealthInput } from './input.ts';

export function pauseConditions(
  peers: readonly PeerStatus[],
  { sync, pausedThere = [], stillReceiving = [] }: HealthInput,
): readonly Condition[] {
  // A pause of all sites is one matter, unless that of a site stops more.
  const here = peers.filter(({ paused, exportPaused }) =>
    exportPaused === true ? sync.exportPaused !== true : paused && !sync.pausedAll,
  );
  const sendsNothing = new Set(peers.filter(hasPausedExport).map(({ cluster }) => cluster));
  const begins = new Map(pausedThere.map(({ cluster, sinceMs }) => [cluster, sinceMs]));
  const { reviewReason: why, unconfirmed: cause } = sync;
  return [
    ...(why === undefined ? [] : [condition('upgrade-review', { values: { why } })]),
    ...(cause ? [condition('state-unconfirmed', { values: { cause } })] : []),
    // Its remedy, `syncer resume`, does not end the wait for a confirmation.
    ...(sync.pausedAll && !cause
      ? [condition('paused-all', factsOf('', sync, stillReceiving))]
      : []),
    ...here.map((peer) => {
      const still = stillReceiving.filter((site) => site === peer.cluster);
      return condition('peer-paused', factsOf(peer.cluster, peer, still));
    }),
    ...Array.from(new Set([...begins.keys(), ...sendsNothing]), (site) => {
      const exportPaused = sendsNothing.has(site) || undefined;
      const facts = factsOf(site, { pausedSinceMs: begins.get(site), exportPaused }, []);
      const values = { ...facts.values, own: shellWord(sync.cluster) };
      return condition('paused-there', { ...facts, values });
    }),
  ];
}

function factsOf(
  subject: string,
  pause: Pick<PeerStatus, 'pausedSinceMs' | 'pausedUntilMs' | 'exportPaused'>,
  stillReceiving: readonly string[],
) {
  const { pausedSinceMs: sinceMs, pausedUntilMs: untilMs } = pause;
  const values = {
    begun: sinceMs === undefined ? 'unknown' : 'known',
    begin: sinceMs === undefined ? '' : { atMs: sinceMs },
    ends: untilMs === undefined ? 'never' : 'then',
    end: untilMs === undefined ? '' : { atMs: untilMs },
    direction: pause.exportPaused === true ? 'both' : 'import',
    still: stillReceiving.join(', ') || 'none',
  };
  return { subject, sinceMs, values };
}
