// Conditions of services that consumers cannot call as at their origin, although every write has succeeded.

import { unexportedListOf, type UnexportedList } from '../../model/consumer-view.ts';
import type { PeerStatus, SyncStatus } from '../../sync/types.ts';
import { condition, type Condition } from './condition.ts';
import type { ReportedExport } from './sync-conditions.ts';

export function viewConditions(
  { unexported = [] }: SyncStatus,
  peers: readonly PeerStatus[],
  streams: readonly ReportedExport[],
): readonly Condition[] {
  const there = streams.flatMap(({ cluster: subject, state, report }) => {
    const count = report?.impaired ?? 0;
    if (state !== 'connected' || count === 0) return [];
    return [condition('impaired-there', { subject, values: { count } })];
  });
  return [
    ...peers.flatMap(ofPeer),
    ...there,
    ...unexportedConditions('services', '', unexportedListOf(unexported)),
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
  return [...found, ...unexportedConditions('there', subject, unexported)];
}

function unexportedConditions(
  where: 'services' | 'there',
  subject: string,
  { count, insideOnly, services }: UnexportedList,
): readonly Condition[] {
  const found: Condition[] = [];
  const [first] = services;
  if (count > 0 && first !== undefined) {
    const values = { count, service: first.name, reason: first.reason };
    found.push(condition(`unexported-${where}`, { subject, values }));
  }
  const example = services.find(({ isInsideOnly }) => isInsideOnly === true);
  if (example !== undefined) {
    const values = { count: insideOnly, service: example.name };
    found.push(condition(`inside-only-${where}`, { subject, values }));
  }
  return found;
}
