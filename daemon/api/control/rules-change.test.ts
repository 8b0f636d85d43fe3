import { expect, it } from 'vitest';
import type { SyncEngine, SyncStatus } from '../../sync/types.ts';
import { isMassLoss, knowsLosses } from './rules-change.ts';

const limits = { share: 0.2, count: 50, windowSeconds: 60 };
const peers = [
  { cluster: 'small', copies: 10 },
  { cluster: 'large', copies: 1_000 },
];
const status = { peers, exportedInstances: 30 } as unknown as SyncStatus;
const engine: Pick<SyncEngine, 'status'> = { status: () => status };

it.each([
  ['all copies of a small site', 'small', 10, true],
  ['one of them', 'small', 1, false],
  ['a few of a large site', 'large', 50, false],
  ['more than the guard counts', 'large', 51, true],
  ['a third of what we offer others', '', 10, true],
])('judges a rule that removes %s', (_, site, count, waits) => {
  const losses = [{ service: 'orders', cluster: site, count }];
  expect(isMassLoss(engine, losses, limits)).toBe(waits);
});

it.each([
  ['of a site that was heard', { link: 'connected', isWhole: true }, true],
  ['of a site that is being read', { link: 'connected', isWhole: false }, false],
  ['of a site that is paused here', { link: 'connected', paused: true }, true],
  ['of a site that has paused its export', { link: 'connected', originReason: 'paused: ' }, true],
  ['of a site that is too old to send', { link: 'connected', originHealth: 'unknown' }, true],
  ['of a site that may still connect', { link: 'connecting', sinceMs: 50_000 }, false],
  ['of a site that has been silent for long', { link: 'silent', sinceMs: 0 }, true],
])('judges rules after the start with the copies %s', (_, peer, isKnown) => {
  const status = (sinceMs: number) => () =>
    ({
      conditionSinceMs: sinceMs,
      peers: [{ copies: 5, sinceMs: 0, paused: false, originReason: '', ...peer }],
    }) as never;
  expect(knowsLosses({ viewed: true, status: status(0) }, 60_000)).toBe(isKnown);
  // The registry starts later than the daemon.
  expect(knowsLosses({ viewed: false, status: status(50_000) }, 60_000)).toBe(false);
  expect(knowsLosses({ viewed: false, status: status(0) }, 60_000)).toBe(true);
});
