// Decides whether callers here get a copy. Pure. `docs/reference/connectivity.md` has the same for users.

import { because, type Reason } from '../../model/reason.ts';
import type { UnreachablePolicy } from '../../model/rules.ts';
import type { InstanceStatus } from '../../model/service.ts';

/** Why a site counts as dark. */
export interface Darkness {
  readonly reason: Reason;
  /** False if none of its addresses may be probed, or has ever answered, so that only its silence speaks against it. */
  readonly isProbed: boolean;
}

/** What speaks against the address of a copy. */
export interface AddressFacts {
  /** Its probes fail, although it or another address of its site has answered. */
  readonly failedProbes?: Reason | undefined;
  readonly dark?: Darkness | undefined;
  /** Its address is local to a machine, such as 127.0.0.1. */
  readonly hostLocal?: Reason | undefined;
  /** Its site is on this very machine. */
  readonly isSameMachine?: boolean;
  /** It is in the private network of an edge. */
  readonly privateAddress?: Reason | undefined;
}

export interface CopyFacts {
  /** This registry would mix it with something else, or cannot bear its name. */
  readonly barred?: Reason | undefined;
  /** A rule keeps it in reserve, and enough native instances are up. */
  readonly reserve?: Reason | undefined;
  /** Its site is in quarantine. */
  readonly quarantine?: Reason | undefined;
  /** Calls through the pool do not arrive. */
  readonly obstacle?: Reason | undefined;
  /** A rule has replaced its address, and only its site can tell the new one. */
  readonly outdated?: Reason | undefined;
  /** That of its original. */
  readonly status: InstanceStatus;
  readonly address: AddressFacts;
  readonly unreachable: UnreachablePolicy;
  /** Whether the frameworks at this registry pass over an instance because of its status. */
  readonly heedsStatus: boolean;
}

/** A copy that probably does not work from here. */
export interface Fallback {
  readonly kind: 'fallback';
  readonly reason: Reason;
  /** Whether `reason` says that it cannot be reached. */
  readonly isUnreachable: boolean;
  /** Whether it is written as out of service. Otherwise it has the status of its original. */
  readonly isOutOfService: boolean;
  /** Beside a working instance of which version it is not registered. `none` if its status keeps callers away. */
  readonly yieldsTo: 'none' | 'own-version' | 'any-version';
}

export type Offer =
  | { readonly kind: 'offered' }
  | Fallback
  | {
      readonly kind: 'left-out';
      readonly code: 'barred' | 'import-rule' | 'unreachable';
      readonly reason: Reason;
    };

/** The nearest working instance that callers get under the name of a service. */
export type Better = 'own-version' | 'other-version' | undefined;

const offered: Offer = { kind: 'offered' };

export function offerOf(facts: CopyFacts): Offer {
  const { barred, reserve, quarantine, obstacle, outdated, status, unreachable: policy } = facts;
  const { failedProbes, dark, hostLocal, isSameMachine, privateAddress } = facts.address;
  if (barred !== undefined) return { kind: 'left-out', code: 'barred', reason: barred };
  if (reserve !== undefined) return { kind: 'left-out', code: 'import-rule', reason: reserve };
  // A rule about unreachable copies also serves callers on other machines.
  const isFine = isSameMachine === true && policy === 'show';
  const dead = failedProbes ?? (isFine ? undefined : hostLocal);
  if (dead !== undefined && policy === 'leave-out')
    return { kind: 'left-out', code: 'unreachable', reason: dead };
  const notUp = status === 'UP' ? undefined : because('not-up', { status });
  const reason =
    obstacle ?? dead ?? quarantine ?? notUp ?? dark?.reason ?? privateAddress ?? outdated;
  if (reason === undefined) return offered;
  const isOutOfService =
    (obstacle ?? quarantine) !== undefined || (dead !== undefined && policy === 'mark');
  const isPassedOver = facts.heedsStatus && (isOutOfService || notUp !== undefined);
  // Callers may be pinned to its version, and lose nothing only if it is known to be dead.
  const isProven = failedProbes !== undefined || dark?.isProbed === true;
  return {
    kind: 'fallback',
    reason,
    isUnreachable: (obstacle ?? dead) !== undefined,
    isOutOfService,
    yieldsTo: isPassedOver ? 'none' : isProven ? 'any-version' : 'own-version',
  };
}

/** Whether an import rule with `reserve` leaves the instance out. Unlike an excluded one, it is a fallback. */
export function isReserve(reason: Reason | undefined): boolean {
  return reason?.key === 'reason.reserve';
}

/** Whether this is a reason of `withheldBeside`. */
export function isWithheldReason(reason: Reason | undefined): boolean {
  return reason?.key === 'reason.withheld';
}

/** Returns why a fallback is not registered, if it yields to `better`. */
export function withheldBeside({ yieldsTo, reason }: Fallback, better: Better): Reason | undefined {
  const yields = yieldsTo === 'any-version' ? better !== undefined : yieldsTo === better;
  return yields ? because('withheld', { why: reason }) : undefined;
}
