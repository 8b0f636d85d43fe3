// Conditions of services that consumers cannot call as at their origin, although every write has succeeded.

import type { UnexportedService } from '../../model/consumer-view.ts';
import type { PeerStatus, SyncStatus } from '../../sync/types.ts';
import { condition, type Condition } from './condition.ts';
import type { ReportedLink } from './sync-conditions.ts';

export function viewConditions(
  { unexported = [] }: SyncStatus,
  peers: readonly PeerStatus[],
  links: readonly ReportedLink[],
): readonly Condition[] {
  const there = links.flatMap(({ cluster: subject, state, report }) => {
    const count = report?.impaired ?? 0;
    if (state !== 'connected' || count === 0) return [];
    return [condition('impaired-there', { subject, values: { count } })];
  });
  return [
    ...peers.flatMap(ofPeer),
    ...there,
    ...unexportedCondition('unexported-services', '', unexported.length, unexported[0]),
  ];
}

function ofPeer(peer: PeerStatus): readonly Condition[] {
  const { cluster: subject, impaired = 0, merged = 0, renamed = 0, unexported } = peer;
  const found: Condition[] = [];
  if (peer.impairedExample !== undefined) {
    // Merged services have a condition of their own.
    const values = { count: impaired - merged, ...peer.impairedExample };
    found.push(condition('impaired-copies', { subject, values }));
  }
  if (peer.renamedExample !== undefined) {
    const values = { count: renamed, ...peer.renamedExample };
    found.push(condition('renamed-copies', { subject, values }));
  }
  if (peer.link !== 'connected' || unexported === undefined) return found;
  const { count, services } = unexported;
  return [...found, ...unexportedCondition('unexported-there', subject, count, services[0])];
}

function unexportedCondition(
  code: 'unexported-services' | 'unexported-there',
  subject: string,
  count: number,
  first: UnexportedService | undefined,
): readonly Condition[] {
  if (first === undefined) return [];
  const values = { count, service: first.name, reason: first.reason };
  return [condition(code, { subject, values })];
}
