// What the local registry should contain: the copies that peers' instances get, and the instances that get none.
// `desired-state.ts` works it out.

import type { Reason } from '../../model/reason.ts';
import {
  serviceKeyText,
  serviceTitle,
  type Instance,
  type InstanceStatus,
  type Service,
} from '../../model/service.ts';
import type { PeerInstance, PeerService } from '../peers/peer-records.ts';
import type { PeerState } from '../peers/peer-state.ts';
import type { Route } from '../rules/routed-copy.ts';
import type { RuleVerdict } from '../rules/verdict.ts';
import type { Fallback } from './offer.ts';

/** A peer's service, and the local service that its instances go to. */
export interface Contribution {
  readonly peer: PeerState;
  readonly source: PeerService;
  readonly verdict: RuleVerdict;
  /** The service as the peer exports it. */
  readonly exported: Service;
  /** The service under its local name. */
  readonly service: Service;
  readonly keyText: string;
  /** How the application spells its name, if its registry does not (`ownSpelling`). */
  readonly spelling?: string | undefined;
  /** Set if this repeats another contribution under a second spelling of its name (spellings.ts). */
  readonly aliasOf?: Contribution;
}

/** A copy that should exist. */
export interface DesiredInstance {
  readonly contribution: Contribution;
  readonly source: PeerInstance;
  readonly copyId: string;
  /** `copyHash` of the wanted content. */
  readonly hash: number;
  /** The copy whose id it keeps. */
  readonly adopted: Instance | undefined;
  /** That of its original. */
  readonly status: InstanceStatus;
  /** Whether it is written as out of service. */
  readonly quarantined: boolean;
  /** Why it is kept although its origin is silent, or stopped listing it without proof. */
  readonly kept: Reason | undefined;
  /** Set if it probably does not work from here, and is written all the same. */
  readonly fallback: Fallback | undefined;
  /** Those of the copy, which shares this list. */
  readonly endpoints: readonly string[];
  /** All endpoints are local to their machine, such as 127.0.0.1. */
  readonly isHostLocal: boolean;
  /** Set if it is called through the pool. */
  readonly route?: Route | undefined;
}

/** Identifies a copy as it was probed: `source` changes if its instance registers again. */
export type ProbedCopy = Pick<DesiredInstance, 'copyId' | 'endpoints' | 'route'> &
  Partial<Pick<DesiredInstance, 'source'>>;

export interface AddressedCopy extends Pick<
  DesiredInstance,
  'copyId' | 'endpoints' | 'isHostLocal'
> {
  /** Neither a rule here nor the pool has given it another address. */
  readonly isAsRegistered: boolean;
}

/** An instance of a peer that gets no copy, and why. */
export interface LeftOut {
  readonly contribution: Contribution;
  readonly source: PeerInstance;
  readonly copyId: string;
  readonly code:
    | 'import-rule'
    | 'conflict'
    | 'other-tool'
    | 'expired'
    | 'unreadable'
    | 'echo'
    | 'unreachable'
    | 'fallback'
    | 'barred'
    | 'twin';
  readonly reason: Reason;
  /** That of its original. */
  readonly status: InstanceStatus;
  /** What speaks against it, if its code is `fallback`. */
  readonly fallback?: Fallback | undefined;
  readonly endpoints: readonly string[];
  readonly isHostLocal: boolean;
  readonly route?: Route | undefined;
}

export interface DesiredService {
  readonly instances: readonly DesiredInstance[];
  readonly leftOut: readonly LeftOut[];
}

/** Returns why an instance that gets no copy cannot be reached, if that is the cause. */
export function unreachableReason({ code, reason, fallback }: LeftOut): Reason | undefined {
  if (code === 'unreachable') return reason;
  return code === 'fallback' && fallback?.isUnreachable === true ? fallback.reason : undefined;
}

/** Returns why a copy is out of service, if that is because it cannot be reached. */
export function markedReason({ fallback }: DesiredInstance): Reason | undefined {
  return fallback?.isUnreachable === true && fallback.isOutOfService ? fallback.reason : undefined;
}

/** Whether the origin currently confirms this instance. Data from before a silence may be outdated. */
export function isConfirmed({ kept, contribution }: DesiredInstance): boolean {
  return kept === undefined && contribution.peer.provesAbsence;
}

/** Whether the instance came with a whole export, and not as a change that somebody may be waiting for. */
export function isFromSnapshot({ source }: DesiredInstance): boolean {
  return source.receivedAtMs === 0;
}

/** Returns the name at the origin, if a rule here has renamed the service. */
export function formerName({ exported, keyText }: Contribution): string | undefined {
  return serviceKeyText(exported) === keyText ? undefined : serviceTitle(exported);
}
