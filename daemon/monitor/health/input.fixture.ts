// Measurements of a healthy site with one peer, for tests to change.

import fc from 'fast-check';
import { createTranslator } from '../../../proto/text/translate.ts';
import { peerStatus, poolMember, syncStatus } from '../../api/control/samples.fixture.ts';
import type { PeerStatus, SyncStatus } from '../../sync/types.ts';
import { Peer, Registry } from '../../../proto/gen/syncer/control/v1/control.ts';
import { stateOf } from '../../../proto/status/state.fixture.ts';
import { statusOf } from '../../../proto/status/status.ts';
import type { HealthCode } from '../../../proto/status/condition-table.ts';
import { assess } from './assess.ts';
import type { Condition } from './condition.ts';
import type { HealthInput } from './input.ts';
import { isCatchingUp, sentence } from './summary.ts';

export const english = createTranslator('en');
export const chinese = createTranslator('zh-CN');
export const nowMs = Date.UTC(2026, 4, 6, 7, 8, 9);

export function peer(more: Partial<PeerStatus> = {}): PeerStatus {
  const lag = { ...peerStatus().lag, lastSampleMs: nowMs };
  return peerStatus({ lag, lastHeardMs: nowMs - 500, sinceMs: nowMs - 60_000, ...more });
}

export function input(sync: Partial<SyncStatus>, more: Partial<HealthInput> = {}): HealthInput {
  return {
    nowMs,
    node: 'bj-1',
    sync: syncStatus({ peers: [peer()], ...sync }),
    members: [poolMember('bj-1', 'beijing'), poolMember('sh-1', 'shanghai')],
    join: undefined,
    view: undefined,
    certificates: [],
    problems: [],
    ...more,
  };
}

/** Returns the word and the sentence of a site with these measurements and conditions. */
export function summaryOf(sync: SyncStatus, conditions: readonly Condition[]) {
  const peers = sync.peers.map(({ unexported, links: _, ...one }) =>
    Peer.fromPartial({ ...one, unexported: unexported?.count, catchingUp: isCatchingUp(one) }),
  );
  const state = stateOf({ peers, conditions: conditions.map((one) => ({ ...one, incident: [] })) });
  const registry = Registry.fromPartial({ ...state.registry, kind: sync.registry.kind });
  const status = statusOf({ ...state, registry, nowMs });
  return { overall: status.overall, sentence: sentence(status, sync, conditions, nowMs) };
}

const maybe = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(value, { nil: undefined });

const anyPeer = fc
  .record({
    link: fc.constantFrom('connecting', 'connected', 'silent', 'left'),
    lastHeardMs: maybe(fc.integer({ min: nowMs - 9e8, max: nowMs })),
    originHealth: fc.constantFrom('healthy', 'unknown'),
    clockOffsetMs: maybe(fc.integer({ min: -1e6, max: 1e6 })),
    copies: fc.nat(1e5),
    pending: fc.nat(3),
    held: fc.nat(3),
    expiresAtMs: maybe(fc.integer({ min: nowMs, max: nowMs + 9e8 })),
    paused: fc.boolean(),
  })
  .map((more) => peer(more as Partial<PeerStatus>));

export const anyStatus = fc.record({
  peers: fc.array(anyPeer, { maxLength: 4 }),
  pausedAll: fc.boolean(),
  conflicts: fc.nat(2),
  storeProblem: maybe(fc.constant('ENOSPC')),
});

export function codes(sync: Partial<SyncStatus>, more: Partial<HealthInput> = {}): HealthCode[] {
  return assess(input(sync, more)).map(({ code }) => code);
}
