// The schedule's rules for a source that polls group by group: which groups are read early, which are left out, and
// how much of the server's time the polls get. The figures were measured at a ServiceCenter (servicecenter.md §11).

import { Budget } from '../../support/budget.ts';
import { maxWaitMs, type Group, type PerGroupPacing } from './schedule-types.ts';

/** All reads together may take this part of the server's time, on average. */
const totalShare = 0.1;

/** A group that changed usually changes again soon, as in a deployment, so it is hot for this long. */
const hotForMs = 30_000;
/** The part of the time for reads of hot groups. Polls get accordingly less. */
const hotShare = 0.03;
const hotGroupsPerRead = { min: 10, max: 250 };
/** The shortest interval while no group is hot. */
const quietIntervalMs = 100;
/**
 * The interval while polls are only a check. It is below `shortestGapMs` in trust.ts, so that a removal is still proven
 * if a lease ended between two polls.
 */
const idleIntervalMs = 900;

/** The answer for a changed group has all its instances, so every poll of an import would read everything. */
const contentShare = 0.05;
/** Enough for the restart of a large application: 4,000 instances at a ServiceCenter. */
const contentCapacityMs = 80;
/** A small group that others have changed is charged less, so that the budget delays 2,000 restarting instances little. */
const smallGroup = { maxSize: 50, weight: 0.5 };

/** After a change by an application, changes of other groups are likely for this long. */
const burstMs = 10_000;
/** What quiet times can save for bursts. This lasts for about a minute. */
const burstCapacityMs = 30_000;
/** Factors for the polls' share. In a burst, the pause is half as long as a poll. */
const speed = { inBurst: 20, whileSaving: 0.8 };

/** What a page showed of a group that was read before. */
export interface GroupObservation {
  /** Instances in the page. */
  readonly size: number;
  /** Instances that are new, changed or missing. Canaries do not count, because they measure unexpected changes. */
  readonly changes: number;
  /** How many of the changes are copies that were read for the first time, or that we have deleted. */
  readonly ownWrites: number;
}

export class GroupSchedule {
  readonly #pollMinMs: number;
  readonly #content = new Budget(contentShare, contentCapacityMs);
  readonly #burst = new Budget(totalShare, burstCapacityMs);
  /** When groups last changed, oldest first. */
  readonly #changed = new Map<Group, number>();
  readonly #hot = new Map<Group, number>();
  /** The small groups that were charged since content has used up its budget. */
  readonly #charged = new Set<Group>();
  /**
   * Whether the last poll had to leave out changed groups. The next budget is then for a poll: in a storm, the hottest
   * groups would use it up again and again.
   */
  #isPollBehind = false;
  /** How many groups others changed between the last two polls. A read of only some of them would delay the rest. */
  #changedInPoll = 0;
  #nativeChangedAtMs = -Infinity;
  #polledAtMs = -Infinity;
  #groupCostMs = Infinity;

  constructor(pollMinMs: number) {
    this.#pollMinMs = pollMinMs;
  }

  observe(group: Group, seen: GroupObservation, pacing: PerGroupPacing, nowMs: number): void {
    const costMs = seen.size * pacing.instanceCostMs;
    // Nobody waits for our own writes to be read, and an import would crowd out the applications' groups.
    const isAwaited = seen.changes > seen.ownWrites;
    if (isAwaited && seen.size <= smallGroup.maxSize) this.#chargeSmall(group, costMs, nowMs);
    else this.#content.spend(costMs, nowMs);
    if (seen.changes > 0) touch(this.#changed, group, nowMs);
    if (isAwaited) touch(this.#hot, group, nowMs);
  }

  nativeChanged(nowMs: number): void {
    this.#nativeChangedAtMs = nowMs;
  }

  /** Returns the groups that were read a moment ago, if content has used up its budget. */
  throttled(nowMs: number): ReadonlySet<Group> {
    expire(this.#changed, nowMs - maxWaitMs);
    this.#isPollBehind = this.#content.balanceMs(nowMs) < 0;
    return new Set(this.#isPollBehind ? this.#changed.keys() : []);
  }

  /** How many hot groups one read may ask for. */
  get maxHot(): number {
    const affordable = Math.floor((hotShare * this.#pollMinMs) / this.#groupCostMs);
    return Math.min(hotGroupsPerRead.max, Math.max(hotGroupsPerRead.min, affordable));
  }

  /** Returns the groups that changed last and are within the budget for content, the latest first. */
  hot(nowMs: number): readonly Group[] {
    expire(this.#hot, nowMs - hotForMs);
    expire(this.#changed, nowMs - maxWaitMs);
    const inDebt = this.#isPollBehind || this.#content.balanceMs(nowMs) < 0;
    const { maxHot } = this;
    if (this.#changedInPoll > maxHot) return [];
    const groups: Group[] = [];
    for (const group of [...this.#hot.keys()].reverse()) {
      if (groups.length === maxHot) break;
      if (!inDebt || !this.#changed.has(group)) groups.push(group);
    }
    return groups;
  }

  /**
   * Charges a poll, and returns the bounds of the next interval. `share` is a factor for the default share of polls.
   * `cheapestMs` is the cost of the cheapest recent poll: the others also had to wait. `isCheck`: nobody waits for
   * changes, or a watch reports them.
   */
  polled(
    poll: { readonly costMs: number; readonly cheapestMs: number; readonly isCheck: boolean },
    pacing: PerGroupPacing,
    nowMs: number,
  ): { readonly share: number; readonly shortestMs: number } {
    this.#groupCostMs = Math.min(pacing.groupCostMs, poll.costMs / Math.max(1, pacing.groups));
    this.#changedInPoll = [...this.#hot.values()].filter((atMs) => atMs > this.#polledAtMs).length;
    const hot = this.hot(nowMs).length;
    const pollShare = totalShare - (hot * this.#groupCostMs) / this.#pollMinMs;
    this.#burst.share = pollShare;
    // The pause before the poll pays for it.
    this.#burst.spend(poll.cheapestMs, this.#polledAtMs);
    this.#polledAtMs = nowMs;
    const share = (this.#speed(nowMs) * pollShare) / totalShare;
    if (poll.isCheck) return { share, shortestMs: idleIntervalMs };
    return { share, shortestMs: hot > 0 ? 0 : quietIntervalMs };
  }

  /**
   * Charges a group only once while the budget is used up. During a suspicious loss, every poll reads the throttled
   * groups too, and that debt would delay the changes of the next minute.
   */
  #chargeSmall(group: Group, costMs: number, nowMs: number): void {
    if (this.#content.balanceMs(nowMs) >= 0) this.#charged.clear();
    if (!this.#charged.has(group)) this.#content.spend(costMs * smallGroup.weight, nowMs);
    this.#charged.add(group);
  }

  #speed(nowMs: number): number {
    const savedMs = this.#burst.balanceMs(nowMs);
    if (nowMs - this.#nativeChangedAtMs < burstMs) return savedMs > 0 ? speed.inBurst : 1;
    return savedMs < burstCapacityMs ? speed.whileSaving : 1;
  }
}

function touch(times: Map<Group, number>, group: Group, nowMs: number): void {
  times.delete(group);
  times.set(group, nowMs);
}

function expire(times: Map<Group, number>, untilMs: number): void {
  for (const [group, atMs] of times) {
    if (atMs > untilMs) return;
    times.delete(group);
  }
}
