// What an answer is based on: the engine's facts about the subject, and what other sites have reported. Plain data:
// api/control/why.ts gathers it, tests write it down.

import type { SiteWay } from '../../../proto/status/site-state.ts';
import type { UnexportedService } from '../../model/consumer-view.ts';
import { decodeHealthReason } from '../../model/health-reason.ts';
import type { Found } from '../../model/service-presence.ts';
import type { RegistryCondition } from '../../registry/driver.ts';
import type { ToolCopy } from '../../registry/other-writers.ts';
import type { AuditEntry } from '../../store/ports.ts';
import { isAway, isLoss, isResponding, mayHaveLostData } from '../../sync/local/condition.ts';
import type {
  InstanceRow,
  KnownService,
  PeerStatus,
  Rewritten,
  SyncStatus,
  Trace,
} from '../../sync/types.ts';
import type { Question } from './question.ts';

type SiteFacts = Partial<PeerStatus> &
  Pick<PeerStatus, 'cluster' | 'link' | 'linkReason' | 'sinceMs' | 'originReason' | 'paused'>;

export interface Site extends SiteFacts {
  /** It was asked just now: it has the service, and an export rule there withholds it. */
  readonly withholds?: boolean;
  /** It has not connected, and the time in which it usually would has passed. */
  readonly isOverdue?: boolean;
  readonly route?: SiteWay | undefined;
  /** Networks of its copies that only exist at that site, as far as is known. */
  readonly privateNetworks?: readonly string[] | undefined;
}

export interface WhyFacts {
  readonly question: Question;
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
  /** In this registry, or offered by a site. If none fits the address of the question, those at its host. */
  readonly instances: readonly InstanceRow[];
  /** Returns the state of the service of these instances, or without any, of the one that the question names. */
  readonly stateOf: (instances: readonly InstanceRow[]) => Found | undefined;
  /** Every service that is registered here or that a site offers. */
  readonly services: readonly KnownService[];
  /** What was decided about the subject, newest first. */
  readonly decisions: readonly AuditEntry[];
  readonly sites: readonly Site[];
  /** For those of `instances` that have one. */
  readonly traces: ReadonlyMap<InstanceRow, Trace>;
  /** The endpoint that has the address of the question only at the other end of a rule. */
  readonly rewritten: Rewritten | undefined;
  /** All that other sync tools have written here. */
  readonly toolCopies?: readonly ToolCopy[];
  /** Sites where a person has paused the import from here. */
  readonly pausedThere: readonly { readonly cluster: string; readonly sinceMs?: number }[];
  /** Sites that have too little memory for our export. */
  readonly refusedThere: readonly string[];
}

/** Returns why a connected site cannot vouch for what its registry has, if it cannot. */
export function registryProblem(site: Site | undefined): 'lost' | 'away' | 'paused' | undefined {
  if (site?.link !== 'connected' || site.originHealth !== 'unknown') return undefined;
  const { code = '' } = decodeHealthReason(site.originReason);
  if (code === 'paused') return code;
  if (isLoss(code)) return 'lost';
  return isResponding(code) || site.isWhole === false ? undefined : 'away';
}

/** Returns those of `sites` that can only tell what they last knew, with the cause. They may include this one. */
export function lastKnownSites(status: SyncStatus, sites: Iterable<string>) {
  const causes = new Map(status.peers.map((peer) => [peer.cluster, registryProblem(peer)]));
  if (mayHaveLostData(status.condition)) causes.set(status.cluster, 'lost');
  else if (isAway(status.condition)) causes.set(status.cluster, 'away');
  return [...sites].sort().flatMap((cluster) => {
    const cause = causes.get(cluster);
    return cause === undefined ? [] : [{ cluster, cause }];
  });
}

/** Whether a copy only stays until its instance has another one. */
export function awaitsReplacement({ stateReason }: InstanceRow): boolean {
  return stateReason?.key === 'reason.place-later';
}
