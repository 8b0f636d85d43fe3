// What an answer is based on. Plain data: control/why.ts gathers it, tests write it down.

import type { RegistryCondition } from '../../registry/driver.ts';
import type { AuditEntry } from '../../store/ports.ts';
import type { InstanceRow, KnownService, PeerStatus } from '../../sync/types.ts';
import type { Question } from './question.ts';

export type FoundInstance = Pick<
  InstanceRow,
  | 'key'
  | 'instance'
  | 'originCluster'
  | 'originServiceId'
  | 'originInstanceId'
  | 'state'
  | 'stateReason'
  | 'unreachable'
>;

/** Another site, as far as it is known here. */
export interface Site extends Pick<
  PeerStatus,
  | 'cluster'
  | 'link'
  | 'linkReason'
  | 'sinceMs'
  | 'lastHeardMs'
  | 'paused'
  | 'pausedSinceMs'
  | 'isWhole'
  | 'excess'
> {
  /** It was asked just now: it has the service, and an export rule there keeps it back. */
  readonly keepsBack: boolean;
}

export interface Facts {
  readonly question: Question;
  /** This site. */
  readonly cluster: string;
  readonly registry: {
    readonly address: string;
    readonly condition: RegistryCondition;
    readonly sinceMs: number;
    /** Whether it treats names that differ only in case as equal. */
    readonly ignoresCase: boolean;
    /** Places in it that the syncer may not read. */
    readonly unreadable: readonly string[];
    /** Services there (`namespace/name`) without an address for other sites. */
    readonly unreachable: readonly string[];
  };
  /** All copies were removed from this registry. */
  readonly withdrawn: boolean;
  /** Synchronisation is paused for all sites at once. */
  readonly pausedAll: boolean;
  /** Sites where a person has paused the import from here. */
  readonly pausedThere: readonly { readonly cluster: string; readonly sinceMs?: number }[];
  /** Sites that have too little memory for our export. */
  readonly refusedThere: readonly string[];
  /** Writes that wait. */
  readonly waiting: number;
  readonly sites: readonly Site[];
  /** Instances that fit the question, in this registry or offered by a site; without any, those at its host. */
  readonly instances: readonly FoundInstance[];
  /** Every service that is registered here or that a site offers. */
  readonly services: readonly KnownService[];
  /** What was decided about it, newest first. */
  readonly decisions: readonly AuditEntry[];
}
