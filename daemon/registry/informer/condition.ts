// Derives the condition of a registry from what a read has shown.

import type { Clock } from '../../support/clock.ts';
import type { MissingData, RegistryCondition, UnknownReason } from '../driver.ts';
import type { ReadError } from './source.ts';

/** Why a removal has to wait, and until when. */
export interface Hold {
  readonly reason: UnknownReason;
  /** When it is decided; `Infinity`: not by time. */
  readonly untilMs: number;
}
/** All held removals, for the condition. Reason and time are those of the longest wait. */
export interface Held extends Hold {
  readonly instances: number;
  readonly services: number;
}

/** Summarises all holds. Returns `undefined` if there are none. */
export function summariseHolds(
  instances: readonly Hold[],
  services: readonly Hold[] = [],
): Held | undefined {
  const { reason, untilMs } = longestOf([...instances, ...services]) ?? {};
  if (reason === undefined || untilMs === undefined) return undefined;
  return { reason, untilMs, instances: instances.length, services: services.length };
}

function longestOf<H extends Hold>([first, ...rest]: readonly H[]): H | undefined {
  return rest.reduce((left, right) => (right.untilMs > (left?.untilMs ?? 0) ? right : left), first);
}

export interface ConditionFacts {
  readonly clock: Clock;
  /** How the servers differ, if they do. */
  readonly serversDiffer?: string | undefined;
  readonly held: readonly Held[];
  /** Whether the registry has been empty since this process started. */
  readonly emptyFromStart?: boolean;
  /** Until when owners may still come back to a registry that was empty. */
  readonly ownersUntilMs?: number | undefined;
}

/** Returns the condition. Its texts contain no countdown, so that a wait is reported once, and not each second. */
export function deriveCondition(facts: ConditionFacts): RegistryCondition {
  if (facts.serversDiffer !== undefined) return unknown('differing-nodes', facts.serversDiffer);
  const { clock, ownersUntilMs } = facts;
  const nowMs = clock.monotonicMs();
  const dateOf = (atMs: number): number => Math.round(clock.nowMs() + atMs - nowMs);
  const worst = longestOf(facts.held);
  if (worst !== undefined) {
    const { reason, instances, services } = worst;
    const detail = `${instances} instances and ${services} services are missing`;
    const untilMs = worst.untilMs === Infinity ? undefined : dateOf(worst.untilMs);
    return unknown(reason, detail, { instances, services, untilMs });
  }
  if (facts.emptyFromStart === true) {
    const detail = 'the registry is empty, and may have lost its content';
    return unknown('suspicious-loss', detail, {});
  }
  if (ownersUntilMs !== undefined && nowMs < ownersUntilMs) {
    const detail = 'the registry was empty, or lost much';
    return unknown('waiting-for-owners', detail, { untilMs: dateOf(ownersUntilMs) });
  }
  return { state: 'answering' };
}

/** Returns the condition that a failed read means. No error ever means that something is gone. */
export function conditionOfError(error: ReadError): RegistryCondition {
  if ('reason' in error) return { state: 'unknown', reason: error.reason, detail: error.detail };
  if (error.kind === 'failed') {
    const { code, detail } = error.failure;
    return unknown(code === 'bad-answer' ? 'bad-answer' : 'unreachable', detail);
  }
  const detail = `HTTP ${error.status} ${error.code} ${error.message}`.trim();
  if (error.status === 401 || error.status === 403) return unknown('refused-rights', detail);
  const isOverloadedOrBroken = error.status >= 500 || error.status === 429;
  return unknown(isOverloadedOrBroken ? 'server-error' : 'bad-answer', detail);
}

function unknown(reason: UnknownReason, detail: string, missing?: MissingData): RegistryCondition {
  return { state: 'unknown', reason, detail, missing };
}
