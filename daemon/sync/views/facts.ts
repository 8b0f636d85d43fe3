// What is known about a service or an instance, as plain data. Two presentations read it: `explain` lists the steps
// that led here (explain.ts), and `why` gives one sentence and one thing to do (monitor/explain).

import type { UnexportedService } from '../../model/consumer-view.ts';
import type { RegistryCondition } from '../../registry/driver.ts';
import type { AuditEntry, AuditFilter, AuditLog } from '../../store/ports.ts';
import type { InstanceRow, KnownService, PeerStatus, Queries } from '../types.ts';

export type SiteFacts = Pick<
  PeerStatus,
  | 'cluster'
  | 'link'
  | 'linkReason'
  | 'sinceMs'
  | 'lastHeardMs'
  | 'paused'
  | 'pausedSinceMs'
  | 'isWhole'
  | 'originHealth'
  | 'originReason'
  | 'excess'
  | 'unexported'
>;

export interface SubjectFacts {
  /** This site. */
  readonly cluster: string;
  readonly registry: {
    readonly address: string;
    readonly condition: RegistryCondition;
    readonly sinceMs: number;
    /** Whether it treats names that differ only in case as equal. */
    readonly ignoresCase: boolean;
    /** Paths in it that the syncer may not read. */
    readonly unreadable: readonly string[];
    /** Services in it (`namespace/name`) without an address for other sites. */
    readonly unreachable: readonly string[];
    /** Services in it that cannot be exported for another reason. */
    readonly unexported?: readonly UnexportedService[];
  };
  /** All copies were removed from this registry. */
  readonly withdrawn: boolean;
  readonly pausedAll: boolean;
  /** The number of pending writes. */
  readonly waiting: number;
  readonly sites: readonly SiteFacts[];
  /** The instances that were asked for, in this registry or offered by a site. */
  readonly instances: readonly InstanceRow[];
  /** Every service that is registered here or that a site offers. */
  readonly services: readonly KnownService[];
  /** What was decided about the subject, newest first. */
  readonly decisions: readonly AuditEntry[];
}

/** The facts that are in memory, all of one moment. */
export type PresentFacts = Omit<SubjectFacts, 'decisions'>;

export type FactSource = Pick<Queries, 'status' | 'instances' | 'knownServices'>;

/** `select` returns the instances that were asked for. */
export function presentFacts(
  engine: FactSource,
  select: (ignoresCase: boolean) => readonly InstanceRow[],
): PresentFacts {
  const status = engine.status();
  const { ignoresCase = false, blindSpots: { unreadable = [], unreachable = [] } = {} } = status;
  return {
    cluster: status.cluster,
    registry: {
      address: status.registry.address,
      condition: status.condition,
      sinceMs: status.conditionSinceMs,
      ignoresCase,
      unreadable,
      unreachable,
      unexported: status.blindSpots?.unexported ?? [],
    },
    withdrawn: status.withdrawn === true,
    pausedAll: status.pausedAll,
    waiting: status.queue.waiting + status.queue.inFlight,
    sites: status.peers,
    instances: select(ignoresCase),
    services: [...engine.knownServices()],
  };
}

/** Completes the facts with the decisions that match the first filter that any decision matches. */
export async function withDecisions(
  facts: PresentFacts,
  audit: Pick<AuditLog, 'read'>,
  filters: readonly AuditFilter[],
): Promise<SubjectFacts> {
  for (const filter of filters) {
    const decisions = await audit.read(filter);
    if (decisions.length > 0) return { ...facts, decisions };
  }
  return { ...facts, decisions: [] };
}
