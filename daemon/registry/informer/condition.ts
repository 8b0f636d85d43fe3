// One condition out of everything that a round showed.

import type { Clock } from '../../support/clock.ts';
import type { Lack, RegistryCondition, UnknownReason } from '../driver.ts';
import type { RegistryError } from '../result.ts';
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
export function heldTogether(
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

export interface RoundFacts {
  readonly clock: Clock;
  /** What kept the round from being complete. */
  readonly trouble: RegistryError | undefined;
  /** How other addresses differ; `undefined`: they do not. */
  readonly nodesDiffer: string | undefined;
  readonly held: readonly Held[];
  /** Whether the registry has been empty since this process started. */
  readonly emptyFromStart: boolean;
  /** Until when owners may still come back to a registry that was empty. */
  readonly ownersUntilMs: number | undefined;
}

/** Returns the condition. Its texts contain no countdown, so that a wait is told once, and not each second. */
export function conditionOf(facts: RoundFacts): RegistryCondition {
  if (facts.trouble !== undefined) return conditionOfTrouble(facts.trouble);
  if (facts.nodesDiffer !== undefined) return unknown('differing-nodes', facts.nodesDiffer);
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
  if (facts.emptyFromStart) {
    const detail = 'the registry is empty, and may have lost its content';
    return unknown('suspicious-loss', detail, {});
  }
  if (ownersUntilMs !== undefined && nowMs < ownersUntilMs) {
    const detail = 'the registry was empty, or lost much';
    return unknown('waiting-for-owners', detail, { untilMs: dateOf(ownersUntilMs) });
  }
  return { state: 'answering' };
}

/** Returns the condition that a call without a good answer means; never "gone" (§12, rule 4). */
export function conditionOfTrouble(trouble: RegistryError): RegistryCondition {
  if (trouble.kind === 'failed') {
    const { code, detail } = trouble.failure;
    return unknown(code === 'bad-answer' ? 'bad-answer' : 'unreachable', detail);
  }
  const detail = `HTTP ${trouble.status} ${trouble.code} ${trouble.message}`.trim();
  if (trouble.status === 401 || trouble.status === 403) return unknown('refused-rights', detail);
  // 429 means that the server is overloaded.
  const overdone = trouble.status >= 500 || trouble.status === 429;
  return unknown(overdone ? 'server-error' : 'bad-answer', detail);
}

/** Returns the condition that a failed read means. */
export function conditionOfError(error: ReadError): RegistryCondition {
  if (!('reason' in error)) return conditionOfTrouble(error);
  return { state: 'unknown', reason: error.reason, detail: error.detail };
}

function unknown(reason: UnknownReason, detail: string, missing?: Lack): RegistryCondition {
  return { state: 'unknown', reason, detail, missing };
}
