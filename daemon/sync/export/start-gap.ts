// Nobody in this process has watched the registry before its start. So an exported instance that is missing may have left,
// or the registry may have lost it. Its owner gets time to register again, unless the registry proves that it has left.

import { instanceRecordKey, type RemovalProof } from '../../model/records.ts';
import type { RegistryChange, RegistryCondition } from '../../registry/driver.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { isAway, mayHaveEndedLeases } from '../local/condition.ts';

export class StartGap {
  /** Runs when the owners have had their time. */
  onEnd: (() => void) | undefined;
  readonly #clock: Clock;
  readonly #waitMs: number;
  readonly #isMassLoss: () => boolean;
  /** Whether the registry has provably kept its content since the last run. */
  #kept = false;
  /** Whether a replica has found at its start that the registry has lost nothing at all. */
  #isUnbroken = false;
  /** What is missing may have been lost before the last run ended, or while another replica led. */
  #isRevoked = false;
  #hadOutage = false;
  /** Records whose absence proves nothing nevertheless, because a restored backup may lack them. */
  readonly #doubted = new Set<string>();
  /** Records whose removal our own driver has proven, but the leader may not have exported. */
  readonly #left = new Set<string>();
  /** Runs only while the registry responds, because nobody can register otherwise. */
  #countdown: { readonly timers: readonly Timer[]; readonly endMs: number } | undefined;
  #isOver = false;

  /** `isMassLoss` tells whether the guard would hold the removal of what is still missing. */
  constructor(clock: Clock, waitMs: number, isMassLoss: () => boolean) {
    this.#isMassLoss = isMassLoss;
    this.#clock = clock;
    this.#waitMs = waitMs;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  get isKept(): boolean {
    return this.#kept;
  }

  doubt(keys: Iterable<string>): void {
    for (const key of keys) this.#doubted.add(key);
  }

  /** The registry's history no longer shows that what is missing has left. */
  revoke(): void {
    this.#isRevoked = true;
  }

  /** Takes the proofs from a change that continues our own last run. */
  read({ kept, unbroken, doubted = [] }: RegistryChange): void {
    if (unbroken === true && !this.#isRevoked) this.#doubted.clear();
    this.#kept ||= kept === true && !this.#hadOutage;
    this.doubt(doubted.map((key) => `i/${key}`));
  }

  /** A follower's markers prove nothing, because it may never have seen what the leader exported. */
  readAsFollower({ removedInstances, unbroken }: RegistryChange): void {
    this.#isUnbroken ||= unbroken === true;
    if (this.#isOver) return;
    for (const ref of removedInstances) this.#left.add(instanceRecordKey(ref));
  }

  condition(condition: RegistryCondition): void {
    this.#hadOutage ||= mayHaveEndedLeases(condition);
    if (isAway(condition)) this.stop();
    else if (!this.#isOver) {
      this.#countdown ??= {
        timers: [
          this.#clock.after(this.#waitMs / 2, () => this.#endIfMassLoss()),
          this.#clock.after(this.#waitMs, () => this.end()),
        ],
        endMs: this.#clock.monotonicMs() + this.#waitMs,
      };
    }
  }

  /** Returns the proof for the removal of a record that the registry has not shown. */
  proofOf(key: string): RemovalProof {
    return this.#kept && !this.#doubted.has(key) ? 'tombstone' : 'absence';
  }

  awaits(key: string): boolean {
    if (this.#isUnbroken && !this.#isRevoked && !this.#hadOutage) return false;
    return !this.#isOver && !this.#left.has(key) && this.proofOf(key) === 'absence';
  }

  /** Frees the memory of the proofs, once every record of the last run is confirmed or removed. */
  forgetProofs(): void {
    this.#kept = false;
    this.#doubted.clear();
  }

  /** Returns the condition of a wait for this many instances, or for an unknown number. */
  waitingFor(instances: number | undefined): Extract<RegistryCondition, { state: 'unknown' }> {
    const leftMs = (this.#countdown?.endMs ?? 0) - this.#clock.monotonicMs();
    const untilMs = Math.round(this.#clock.nowMs() + leftMs);
    const isCounted = instances !== undefined;
    return {
      state: 'unknown',
      reason: 'waiting-for-owners',
      detail: `${isCounted ? `${instances} instances are` : 'instances may be'} missing since the start`,
      missing: isCounted ? { instances, services: 0, untilMs } : { untilMs },
    };
  }

  end(): void {
    this.stop();
    this.#isOver = true;
    this.#left.clear();
    this.onEnd?.();
  }

  stop(): void {
    for (const timer of this.#countdown?.timers ?? []) timer.cancel();
    this.#countdown = undefined;
  }

  /** The guard keeps those copies anyway, and operators and their scripts expect it to ask soon after a plain restart. */
  #endIfMassLoss(): void {
    if (!this.#hadOutage && this.#isMassLoss()) this.end();
  }
}
