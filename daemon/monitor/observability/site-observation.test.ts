import { expect, it } from 'vitest';
import { lag, peerStatus, syncStatus } from '../../api/control/samples.fixture.ts';
import type { PeerStatus } from '../../sync/types.ts';
import { observeSites } from './site-observation.ts';

const nowMs = 1_000_000;
const report = { copies: 9, paused: false, lag: { ...lag, p50Ms: 91 } };
const observe = (peer: Partial<PeerStatus>, state = 'connected') =>
  observeSites(
    syncStatus({ peers: [peerStatus({ lastHeardMs: nowMs, sinceMs: 500, ...peer })] }),
    [{ cluster: 'shanghai', state, report }],
    nowMs,
  ).sites;

it.each<[Partial<PeerStatus>, string | undefined]>([
  [{}, 'connected'],
  [{ held: 3 }, 'held'],
  [{ paused: true, held: 3 }, 'paused'],
  [{ originHealth: 'unknown' }, 'registry'],
  [{ originHealth: 'unknown', originReason: 'starting: ' }, undefined],
  [{ link: 'silent', paused: true }, 'silent'],
  [{ link: 'connecting', wasHeard: true }, 'silent'],
  [{ link: 'connecting', wasHeard: false }, undefined],
  [{ link: 'left' }, 'away'],
  [{ link: 'left', awayUntilMs: nowMs - 1 }, 'silent'],
  [{ lastHeardMs: nowMs - 6_000 }, undefined],
])('records %j as %s', (peer, state) => {
  expect(observe(peer)[1]?.state).toBe(state);
});

it('records both directions, and no figure of a stream that carries nothing', () => {
  expect(observe({})).toMatchObject([
    { site: 'beijing', delayInMs: 84, delayOutMs: 91, copiesIn: 212, copiesOut: 1_204 },
    { site: 'shanghai', delayInMs: 84, delayOutMs: 91, copiesIn: 212, copiesOut: 9 },
  ]);
  expect(observe({ link: 'silent', lastHeardMs: 700 }, 'silent')[1]).toEqual({
    site: 'shanghai',
    state: 'silent',
    sinceMs: 700,
    copiesIn: 212,
  });
});
