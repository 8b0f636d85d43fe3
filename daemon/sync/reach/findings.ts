// What probes have found out about one site. The leader shares the part that decides about copies, so that followers plan
// the same, and neither a restart nor a new leader gives callers a dead address again.

import * as z from 'zod';
import { because, type Reason } from '../../model/reason.ts';
import { hasSameEndpoints } from '../../registry/codec/instance-fields.ts';
import { hostPort } from '../../support/address.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import { probeTimeoutMs } from '../../support/tcp-probe.ts';
import type { ProbedCopy } from '../plan/desired.ts';
import type { ProbeTarget } from '../rules/address-scope.ts';
import type { Candidate } from './probed-copies.ts';

/**
 * Failures in a row that prove a copy dead. With 10 % loss in each direction, one probe in five gets no answer, and eight in
 * a row happen less than once a day. No loss causes a refusal, so two of those are enough.
 */
const proof = { needed: 8, silent: 1, refused: 4 };
/** While no address of a site has answered, people are told of a copy after this many failures. One may be a restart. */
const unprovenTries = 2;
/** When a copy is probed again: until there is proof, and then after a tenth of the time that it has failed. */
const retry = { unprovenMs: 500, minMs: 5_000, maxMs: 600_000 };
/** The longest pause after a failure at a site that has never answered. Failed connections are what firewalls count. */
const unansweredPauseMs = 30_000;
/** Replicas read all overrides again and again. Other copies are found out anew after a restart. */
const maxShared = 500;

export interface Failure {
  readonly keyText: string;
  /** With other endpoints, the failure does not apply. */
  readonly copy: ProbedCopy;
  readonly answer: 'refused' | 'silent';
  readonly address: string;
  readonly tries: number;
  /** The sum of `proof` since the site first answered. */
  readonly weight: number;
  readonly since: Moment;
  readonly last: Moment;
  /** Monotonic. */
  nextMs: number;
  /** A person has been shown this failure, so every page must say the same. It proves nothing. */
  isShown?: boolean | undefined;
}

const sharedFindings = z.object({
  hasAnswered: z.boolean(),
  dark: z.enum(['probed', 'silent']).optional(),
  dead: z.array(
    z.object({
      keyText: z.string(),
      copyId: z.string(),
      endpoints: z.array(z.string()).readonly(),
      answer: z.enum(['refused', 'silent']),
      address: z.string(),
      sinceMs: z.number(),
    }),
  ),
});
type Shared = z.infer<typeof sharedFindings>;

export class Findings {
  /** By `wayOf`: when an address last answered, and the service of that copy. The longest ago comes first. */
  readonly answers = new Map<string, { readonly keyText: string; readonly at: Moment }>();
  /** By copy id. */
  readonly failures = new Map<string, Failure>();
  /** Until one of its addresses has answered, this syncer may just lack a route, and no failure proves anything. */
  hasAnswered = false;
  dark: Shared['dark'];
  /** Monotonic. No copy is probed before. */
  pausedUntilMs = 0;
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  failureOf(copy: ProbedCopy): Failure | undefined {
    const failure = this.failures.get(copy.copyId);
    return failure !== undefined && hasSameEndpoints(failure.copy, copy) ? failure : undefined;
  }

  /** Whether people are told of a failure. */
  isTold(failure: Failure): boolean {
    if (failure.isShown === true) return true;
    return this.hasAnswered ? isProven(failure) : failure.tries >= unprovenTries;
  }

  /** Until the site has answered, one probe runs at a time. */
  noteStart({ host, through }: ProbeTarget): void {
    if (this.hasAnswered || through !== undefined) return;
    const endMs = this.#clock.monotonicMs() + 2 * probeTimeoutMs(host);
    this.pausedUntilMs = Math.max(this.pausedUntilMs, endMs);
  }

  /** Returns the services in which a copy has become reachable. */
  noteAnswer({ keyText, copy }: Candidate, target: ProbeTarget): readonly string[] {
    this.answers.delete(wayOf(target));
    this.answers.set(wayOf(target), { keyText, at: new Moment(this.#clock) });
    const failure = this.failures.get(copy.copyId);
    const changed = failure !== undefined && this.isTold(failure) ? [keyText] : [];
    this.failures.delete(copy.copyId);
    // An answer through the pool says nothing about the direct route.
    const isFirst = !this.hasAnswered && target.through === undefined;
    // The route may have been repaired for all of them.
    if (isFirst || changed.length > 0) this.retryAll();
    if (!isFirst) return changed;
    this.hasAnswered = true;
    this.pausedUntilMs = 0;
    return [...changed, ...Array.from(this.failures.values(), (each) => each.keyText)];
  }

  /** Returns whether plans or people have to learn of it. */
  noteFailure({ keyText, copy }: Candidate, target: ProbeTarget, answer: Failure['answer']) {
    const before = this.failureOf(copy);
    const last = new Moment(this.#clock);
    const counts = this.hasAnswered || target.through !== undefined;
    const weight = (before?.weight ?? 0) + (counts ? proof[answer] : 0);
    // An application that registers again may be about to listen.
    const since = before !== undefined && before.copy.source === copy.source ? before.since : last;
    const waitMs =
      counts && weight < proof.needed
        ? retry.unprovenMs
        : Math.min(retry.maxMs, Math.max(counts ? retry.minMs : 60_000, since.agoMs / 10));
    const nowMs = this.#clock.monotonicMs();
    const failure: Failure = {
      keyText,
      copy,
      answer,
      address: hostPort(target.host, target.port),
      tries: (before?.tries ?? 0) + 1,
      weight,
      since,
      last,
      nextMs: nowMs + waitMs,
      isShown: before?.isShown,
    };
    // Puts it last in line.
    this.failures.delete(copy.copyId);
    this.failures.set(copy.copyId, failure);
    if (!counts)
      this.pausedUntilMs = nowMs + Math.min(unansweredPauseMs, 100 * 2 ** this.failures.size);
    const wasTold = before !== undefined && this.isTold(before);
    return this.isTold(failure) !== wasTold || isProven(failure) !== isProven(before);
  }

  retryAll(): void {
    for (const failure of this.failures.values()) failure.nextMs = 0;
  }

  /** Returns what the leader shares; `undefined` if there is nothing. */
  toShared(): string | undefined {
    const { hasAnswered, dark } = this;
    const dead = [...this.failures.values()]
      .filter(isProven)
      .map(({ keyText, copy: { copyId, endpoints }, answer, address, since }) => {
        return { keyText, copyId, endpoints, answer, address, sinceMs: since.dateMs };
      })
      .sort((left, right) => left.sinceMs - right.sinceMs)
      .slice(0, maxShared);
    const shared: Shared = { hasAnswered, dark, dead };
    return hasAnswered || dark || dead.length > 0 ? JSON.stringify(shared) : undefined;
  }

  takeShared(text: string | undefined): void {
    const { hasAnswered, dark, dead } = readShared(text);
    Object.assign(this, { hasAnswered, dark });
    this.failures.clear();
    for (const { copyId, endpoints, sinceMs, ...rest } of dead) {
      const since = Moment.stored(this.#clock, sinceMs);
      const counts = { tries: unprovenTries, weight: proof.needed, nextMs: 0 };
      const copy = { copyId, endpoints };
      this.failures.set(copyId, { ...rest, ...counts, copy, since, last: since });
    }
  }
}

/** An unreadable value costs some probes, and must not stop the synchronisation. */
function readShared(text: string | undefined): Shared {
  try {
    return sharedFindings.parse(JSON.parse(text ?? ''));
  } catch {
    return { hasAnswered: false, dead: [] };
  }
}

export function isProven(failure: Failure | undefined): boolean {
  return failure !== undefined && failure.weight >= proof.needed;
}

export function reasonOf({ answer, address: endpoint }: Failure): Reason {
  return because(answer === 'refused' ? 'reach-refused' : 'reach-silent', { endpoint });
}

/** Many copies may share an address, such as the interfaces of a Dubbo provider. */
export function wayOf({ host, port, through }: ProbeTarget): string {
  return `${host} ${port}${through === undefined ? '' : ' pool'}`;
}
