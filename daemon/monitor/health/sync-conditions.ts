// Conditions of a registry that answers, but not well enough: it is too slow, here or at another site, one of its
// services cannot be read, or something else copies instances into it.

import type { TextValue } from '../../../proto/status/health.ts';
import type { ImportReport } from '../../model/import-report.ts';
import { because, inOneReason, type Reason } from '../../model/reason.ts';
import { otherTools } from '../../registry/codec/other-tools.ts';
import type { BadServer } from '../../registry/driver.ts';
import { differingBehind } from '../../registry/informer/contradictions.ts';
import type { SyncStatus, PeerStatus } from '../../sync/types.ts';
import { condition, type Condition } from './condition.ts';

/** The queue is a backlog when emptying it takes longer than this. */
const backlogEtaMs = 60_000;
/** Without a known rate, this many waiting writes are a backlog. Higher values hide a stuck queue. */
const backlogCount = 1_000;

/** Our export to another site, with what that site has reported. */
export interface ReportedExport {
  readonly cluster: string;
  readonly state: string;
  readonly sinceMs?: number;
  readonly report: Pick<ImportReport, 'backlogWrites' | 'backlogMs' | 'impaired'> | undefined;
}

export function backlogConditions(
  queue: SyncStatus['queue'],
  streams: readonly ReportedExport[],
  refusedWrites: SyncStatus['refusedWrites'] = [],
): readonly Condition[] {
  const { waiting, inFlight, etaMs, backlogMs } = queue;
  const there = streams.flatMap(({ cluster: subject, state, report }) => {
    if (state !== 'connected' || report?.backlogMs === undefined) return [];
    const values = { count: report.backlogWrites ?? 0, age: { durationMs: report.backlogMs } };
    return [condition('backlog-there', { subject, values })];
  });
  const isLong =
    etaMs === undefined ? waiting >= backlogCount : waiting > 0 && etaMs > backlogEtaMs;
  if (!isLong && backlogMs === undefined) return there;
  const values = {
    count: waiting === 0 ? inFlight : waiting,
    refused: refusedWrites.length > 0 ? 'yes' : 'no',
    ...queueTimes(queue, refusedWrites),
  };
  return [condition('queue-backlog', { values }), ...there];
}

/** Returns the values for a message: how long the oldest write has waited, and when all will be done. */
export function queueTimes(
  { etaMs, backlogMs }: SyncStatus['queue'],
  refusedWrites: SyncStatus['refusedWrites'] = [],
): Readonly<Record<'known' | 'eta' | 'aged' | 'age', TextValue>> {
  return {
    known: refusedWrites.length > 0 || etaMs === undefined ? 'no' : 'yes',
    eta: etaMs === undefined ? '' : { durationMs: etaMs },
    aged: backlogMs === undefined ? 'no' : 'yes',
    age: backlogMs === undefined ? '' : { durationMs: backlogMs },
  };
}

/** Returns what the driver has found: unreadable services, bad servers, risky settings, and copies of other sync tools. */
export function driverConditions(registry: SyncStatus['registry']): readonly Condition[] {
  const { findings, badServers = [] } = registry;
  const { 'unreadable-services': services, 'overlaps-tools': overlap = 'no' } = findings;
  const warnings = inOneReason(registry.warnings ?? []);
  const found = badServers.map((server) =>
    condition('bad-server', { subject: server.address, values: { fault: badServerText(server) } }),
  );
  if (services !== undefined)
    found.push(condition('services-unreadable', { values: { services } }));
  if (warnings !== undefined) found.push(condition('risky-setting', { values: { warnings } }));
  for (const subject of otherTools) {
    const count = Number(findings[`of-${subject}`] ?? 0);
    if (count > 0) found.push(condition('other-tool', { subject, values: { count, overlap } }));
  }
  return found;
}

/** Returns the condition of a registry that replicates by itself. */
export function selfReplication({ findings }: SyncStatus['registry']): Condition | undefined {
  const peers = findings['replicates-to'];
  return peers === undefined
    ? undefined
    : condition('self-replication', { values: { peers, known: String(peers !== '?') } });
}

export function badServerText({ isPast, ...server }: BadServer): Reason {
  return because(isPast ? 'server-left' : 'server-bad', server);
}

/** Returns the values for `registry.differing-nodes` if the servers that differ share one address. */
export function balancerIn(detail: string, address: string): Readonly<Record<string, string>> {
  return detail === differingBehind(address) ? { known: 'balanced', detail: address } : {};
}

/** Only a person at this site can bring back the instances whose removal others hold. */
export function heldThereConditions(peers: readonly PeerStatus[]): readonly Condition[] {
  const holding = peers.filter(({ heldThere = 0 }) => heldThere > 0);
  const [first, second] = holding.map(({ cluster }) => cluster).sort();
  if (first === undefined) return [];
  const count = Math.max(...holding.map(({ heldThere = 0 }) => heldThere));
  const values = { count, sites: holding.length, first, second: second ?? '' };
  return [condition('held-there', { values })];
}
