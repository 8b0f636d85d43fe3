// Performs the effects of the election (`election.ts`): the leader's key and lease in etcd, the timers, and the probe
// of a suspected leader.

import type { EtcdGuard } from '../../support/etcd/kv.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import {
  following,
  longValidityMs,
  mayRenew,
  mayWrite,
  step,
  writeValidityMs,
  type ElectionEffect,
  type ElectionEvent,
  type LeaderEntry,
} from './election.ts';
import type { Fence } from './fence.ts';
import { FailoverTimes } from './failover-times.ts';
import { leaderKey } from '../keys.ts';
import { LeaderKey } from './leader-key.ts';
import { WritePermits, type WritePermit } from './permits.ts';
import type { LivenessVerdict } from '../failure-detector/confirmation.ts';
import { epochKey, guardOf, Terms, type TermsEtcd } from './terms.ts';

/** How often a leader renews its right to write, well within `writeValidityMs`. */
const renewEveryMs = 250;
/** After this many slow answers in a row, a leader records that it writes for longer after each renewal. */
const slowAnswersLimit = 4;
/** How long a replica that handed the lead over does not campaign. */
const yieldMs = 5_000;
/** How long the others leave a free lead to a chosen replica. If it does not take it, writes wait that long. */
const preferenceMs = 3_000;
/** How long a choice holds if no hand-over follows. */
const choiceMs = 15_000;
/** How long a stop waits for a campaign under way. After that, its lease ends by itself. */
const campaignEndsMs = 1_000;
/**
 * How long a leader that gives the lead back waits for its writes under way, and then again for their last requests.
 */
const drainMs = 250;

export interface LeadershipOptions {
  readonly node: string;
  readonly etcd: TermsEtcd;
  /** Whether this replica could lead, because it has read its registry. */
  readonly isEligible: () => boolean;
  /** The newest epoch known from elsewhere, such as stamps or earlier runs. The next one will be higher. */
  readonly newestEpoch: () => number;
  /** Checks a suspected leader independently of what raised the suspicion. */
  readonly probe: (node: string) => Promise<LivenessVerdict>;
  /** Whether the suspicion that the leader is lost still holds. Asked repeatedly. */
  readonly suspects: (leader: LeaderEntry) => boolean;
  readonly changed: (leader: LeaderEntry | undefined, leads: boolean) => void;
  /** Resolves when everything written is in etcd, or after a moment. Called before the lead is given back. */
  readonly flushed: () => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class Leadership implements Fence {
  readonly #options: LeadershipOptions;
  #state;
  #timer: Timer | undefined;
  #stopped = false;
  #isRenewing = false;
  #slowAnswers = 0;
  /** No campaign begins before this time, because the lead was handed over. */
  #yieldsUntilMs = Number.NEGATIVE_INFINITY;
  /** Another replica that was chosen as the next leader. */
  #chosen: { readonly node: string; readonly untilMs: number } | undefined;
  #campaigning: Promise<void> = Promise.resolve();
  #changedMs: number;
  /** The lease of the term that is being given back. No write begins in it. */
  #ending: string | undefined;
  readonly #key: LeaderKey;
  readonly #permits: WritePermits;
  readonly #terms: Terms;
  readonly #times: FailoverTimes;

  constructor(options: LeadershipOptions) {
    const { node, etcd, clock, logger } = options;
    this.#options = options;
    this.#terms = new Terms(node, etcd, clock);
    this.#times = new FailoverTimes(clock);
    this.#state = following(node);
    this.#key = new LeaderKey({
      etcd,
      clock,
      logger,
      seen: (leader, revision) => {
        // Our own key, which is about to be deleted.
        if (!this.leads && leader !== undefined && leader.lease === this.#ending) return;
        this.#dispatch({ type: 'seen', leader, revision });
      },
      answered: () => this.#checkEligible(),
    });
    this.#changedMs = this.#nowMs;
    this.#permits = new WritePermits({
      term: () => {
        const { leader } = this.#state;
        return this.leads && leader?.lease !== this.#ending ? leader : undefined;
      },
      mayBegin: () => mayWrite(this.#state, this.#nowMs),
      mayContinue: (lease) =>
        this.#state.leader?.lease === lease && mayWrite(this.#state, this.#nowMs),
      clock,
    });
  }

  get #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  get leader(): LeaderEntry | undefined {
    return this.#state.leader;
  }
  get leads(): boolean {
    return this.#state.phase === 'leading';
  }
  /** How long nobody has led, as far as is known. `undefined` if somebody leads. */
  get leaderlessMs(): number | undefined {
    if (this.#state.leader !== undefined) return undefined;
    return this.#nowMs - this.#changedMs;
  }
  get revisionBefore(): number {
    return this.#key.revisionBefore;
  }
  get foreign(): string | undefined {
    return this.#key.foreign;
  }
  /** The guard for writes to etcd. `undefined` if this replica does not lead. */
  get guard(): EtcdGuard | undefined {
    const { leader } = this.#state;
    if (!this.leads || leader === undefined) return undefined;
    return guardOf(leader);
  }

  start(): void {
    void this.#key.follow();
    this.#tick();
  }

  /** Gives the lead back and stops for good. */
  async resign(): Promise<void> {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#key.stop();
    await this.#release({ type: 'resign' });
    await Promise.race([
      this.#campaigning,
      new Promise<void>((resolve) => void this.#options.clock.after(campaignEndsMs, resolve)),
    ]);
  }

  /** Hands the lead over and keeps running. Returns false if this replica does not lead. */
  async handOver(): Promise<boolean> {
    if (!this.leads) return false;
    this.#yieldsUntilMs = this.#nowMs + yieldMs;
    await this.#release({ type: 'yield' });
    return true;
  }

  /**
   * Lets that replica campaign first after the hand-over that follows. Returns false if it is this one, and
   * it could not lead.
   */
  prefer(node: string): boolean {
    if (node !== this.#options.node) {
      this.#chosen = { node, untilMs: this.#nowMs + choiceMs };
      return true;
    }
    this.#chosen = undefined;
    this.#yieldsUntilMs = this.#nowMs;
    return !this.#stopped && this.#options.isEligible();
  }

  /**
   * Stops writing, and then records in etcd that this term is over, so that the next one begins at
   * once. It is not recorded if a write of this or an earlier leader may still be under way; then
   * the next leader waits.
   */
  async #release(event: ElectionEvent): Promise<void> {
    const { etcd, flushed } = this.#options;
    const lease = this.leads ? this.#state.leader?.lease : undefined;
    let isDrained = false;
    if (lease !== undefined) {
      this.#ending = lease;
      this.#permits.wake();
      isDrained = await this.#permits.drained(drainMs);
      await flushed();
    }
    const { guard } = this;
    const { leader, cleared } = this.#state;
    this.#dispatch(event, false);
    // The lead was lost meanwhile, or never held.
    if (guard === undefined || lease === undefined || leader?.lease !== lease) return;
    // From now on, writes end with the request that they have sent.
    isDrained ||= await this.#permits.drained(drainMs);
    if (isDrained && cleared) {
      // Without this, the next leader waits until this one may no longer write.
      await this.#terms.release(guard, lease);
    }
    await etcd.revoke(lease).catch(() => undefined);
  }

  /** Campaigns now if this replica has become eligible. */
  reconsider(): void {
    if (!this.leads) this.#checkEligible();
  }

  /** Reports a suspicion that a replica is dead. */
  suspect(node: string): void {
    const { leader } = this.#state;
    if (leader?.node === node) this.#times.suspected(leader.lease);
    this.#dispatch({ type: 'suspect', node });
  }

  begin(signal: AbortSignal): Promise<WritePermit | undefined> {
    return this.#permits.begin(signal);
  }

  mayRenew(): boolean {
    return mayRenew(this.#state, this.#nowMs);
  }

  #dispatch(event: ElectionEvent, perform = true): void {
    const before = this.#state;
    const { state, effects } = step(before, event);
    this.#state = state;
    for (const effect of effects) if (perform || effect.type === 'follow') this.#perform(effect);
    if (before.leader?.lease !== state.leader?.lease) {
      this.#changedMs = this.#nowMs;
      if (state.leader !== undefined) this.#terms.noteBegun(state.leader);
      // The watch may report our own key before the campaign ends.
      const node = state.leader?.node;
      if (node === this.#chosen?.node) this.#chosen = undefined;
      if (node !== undefined && node !== state.node) this.#times.suspected(undefined);
    }
    if (before.leader?.lease !== state.leader?.lease || before.phase !== state.phase) {
      this.#options.changed(state.leader, this.leads);
    }
    this.#permits.wake();
  }

  #perform(effect: ElectionEffect): void {
    const { logger, node } = this.#options;
    switch (effect.type) {
      case 'campaign':
        this.#campaigning = this.#campaign();
        return;
      case 'lead':
        this.#slowAnswers = 0;
        logger.info(
          { epoch: effect.leader.epoch, ...this.#times.take(this.#state.writesFromMs) },
          `${node} leads`,
        );
        if (!this.#isRenewing) void this.#keepAlive();
        return;
      case 'evict':
        void this.#evict(effect.leader);
        return;
      case 'clear':
        void this.#clear(effect.leader);
        return;
      case 'follow':
        logger.info({ reason: effect.reason }, `${node} leads no more: ${effect.reason}`);
        return;
      case 'probe':
        void this.#probe(effect.leader);
        return;
      case 'revoke':
        this.#options.etcd.revoke(effect.lease).catch((error: unknown) => {
          logger.debug({ error: String(error) }, 'could not revoke a lease');
        });
        return;
    }
  }

  #checkEligible(): void {
    if (this.#stopped || this.#nowMs < this.#yieldsUntilMs) return;
    const isAnotherChosen = this.#chosen !== undefined && this.#nowMs < this.#chosen.untilMs;
    if (isAnotherChosen && (this.leaderlessMs ?? 0) < preferenceMs) return;
    this.#dispatch({ type: 'able', able: this.#options.isEligible() });
  }

  #tick(): void {
    if (this.#stopped) return;
    this.#checkEligible();
    const { leader } = this.#state;
    if (!this.leads && leader !== undefined && this.#options.suspects(leader)) {
      this.suspect(leader.node);
    }
    if (this.leads && !this.#isRenewing) void this.#keepAlive();
    if (!this.leads) this.#key.poll();
    this.#timer = this.#options.clock.after(renewEveryMs, () => this.#tick());
  }

  async #keepAlive(): Promise<void> {
    const sentMs = this.#nowMs;
    this.#isRenewing = true;
    if (await this.#renew(sentMs)) await this.#adaptValidity(this.#nowMs - sentMs);
    this.#isRenewing = false;
  }

  /** Renews the lease and the right to write. Returns false if that failed. */
  async #renew(sentMs: number): Promise<boolean> {
    const { etcd } = this.#options;
    const lease = this.#state.leader?.lease ?? '';
    try {
      const seconds = await etcd.keepAlive(lease);
      if (seconds <= 0) {
        this.#dispatch({ type: 'lease-gone', lease });
        return false;
      }
      // The order matters: a replica that removes the key then asks when the lease was last renewed,
      // and so knows until when we may write. Reading the key also needs a quorum, which renewing a
      // lease does not.
      const { entry, revision } = await etcd.get(leaderKey);
      this.#key.take(entry, revision);
      this.#dispatch({ type: 'kept', lease, sentMs, ttlMs: seconds * 1000 });
      return true;
    } catch {
      this.#dispatch({ type: 'keep-failed' });
      return false;
    }
  }

  /** If etcd is slow repeatedly, the right to write would end before it is renewed. */
  async #adaptValidity(tookMs: number): Promise<void> {
    const { leader } = this.#state;
    const { logger } = this.#options;
    this.#slowAnswers = tookMs > writeValidityMs / 2 ? this.#slowAnswers + 1 : 0;
    if (this.#slowAnswers < slowAnswersLimit || !this.leads || leader === undefined) return;
    if (leader.validityMs === longValidityMs) return;
    try {
      if (!(await this.#terms.extendValidity(leader))) return;
    } catch (error) {
      // Repeated after the next slow answer.
      logger.debug({ error: String(error) }, 'could not record in etcd that this leader is slow');
      return;
    }
    this.#dispatch({ type: 'valid-for', lease: leader.lease, validityMs: longValidityMs });
    logger.info(
      { tookMs: Math.round(tookMs) },
      'etcd answers slowly: a hand-over from this leader would take longer',
    );
  }

  async #clear(leader: LeaderEntry): Promise<void> {
    const { lease } = leader;
    try {
      if (await this.#terms.clear(leader)) this.#dispatch({ type: 'cleared', lease });
    } catch (error) {
      // Repeated after the next renewal.
      this.#options.logger.debug(
        { error: String(error) },
        'could not record in etcd that no earlier leader writes',
      );
    }
  }

  async #probe(leader: LeaderEntry): Promise<void> {
    const { probe, logger } = this.#options;
    const verdict = await probe(leader.node);
    if (verdict === 'answers') {
      this.#times.suspected(undefined);
      this.#dispatch({ type: 'suspicion-refuted', lease: leader.lease });
      return;
    }
    // An unconfirmed leader is evicted too, as soon as etcd answers: etcd may have lost its own leader on the same
    // machine.
    const text =
      verdict === 'unconfirmed' ? 'does not answer, and neither does etcd' : `is ${verdict}`;
    logger.warn({ leader: leader.node, verdict }, `the leader ${leader.node} ${text}`);
    if (verdict === 'dead') this.#terms.noteDead(leader);
    this.#times.reached('certainMs', leader.lease);
    this.#dispatch({ type: 'suspicion-confirmed', lease: leader.lease });
  }

  /** Removes the key of a leader that is dead or silent, and campaigns at once. */
  async #evict(leader: LeaderEntry): Promise<void> {
    const { lease } = leader;
    const revision = await this.#terms.evict(leader).catch(() => undefined);
    this.#times.reached('freeMs', lease);
    if (typeof revision === 'number') {
      this.#dispatch({ type: 'seen', leader: undefined, revision });
      this.#checkEligible();
      return;
    }
    // Allows another probe if it still leads.
    this.#dispatch({ type: 'suspicion-refuted', lease });
    void this.#key.read();
  }

  async #campaign(): Promise<void> {
    const { newestEpoch, logger } = this.#options;
    try {
      const result = await this.#terms.campaign(newestEpoch());
      this.#key.noteOwn(epochKey);
      this.#dispatch(result);
    } catch (error) {
      logger.debug({ error: String(error) }, 'campaigning failed');
      this.#key.noteForeign(error);
      this.#dispatch({ type: 'not-won' });
    }
  }
}
