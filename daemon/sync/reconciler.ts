// Plans services again when something changed, and queues the writes. Removals without proof go to the absence guard
// first.

import type { StateStore } from '../store/ports.ts';
import type { Clock } from '../support/clock.ts';
import type { WriteJob } from './apply/write-job.ts';
import type { WriteQueue } from './apply/write-queue.ts';
import { copyJobKey, isStopped, type Writer } from './apply/writer.ts';
import type { LocalService } from './local/local-view.ts';
import type { DownWatch } from './measure/down-watch.ts';
import type { Prober } from './peers/prober.ts';
import { isFromSnapshot } from './plan/desired.ts';
import type { DirtySet } from './plan/dirty-set.ts';
import type { Merges } from './plan/merges.ts';
import { computePlan, type ServicePlan, type Unwanted } from './plan/plan.ts';
import type { Plans } from './plan/plans.ts';
import { ReplicationWait } from './plan/replication-wait.ts';
import type { SyncState } from './plan/state.ts';
import type { Visibility } from './plan/visibility.ts';
import type { Reachability } from './reach/reachability.ts';
import { AbsenceGuard } from './removal/absence-guard.ts';
import type { HeldRemovals } from './removal/held-removals.ts';
import { RefusedEndpoints } from './removal/refused-endpoints.ts';
import { reviewStanding } from './removal/standing-copies.ts';
import type { PortKeeper } from './routes/port-keeper.ts';
import type { RouteProber } from './routes/route-prober.ts';
import type { Router } from './routes/router.ts';
import { isRouted } from './rules/routed-copy.ts';

export interface ReconcilerOptions {
  readonly state: SyncState;
  readonly plans: Plans;
  readonly dirty: DirtySet;
  readonly merges: Merges;
  readonly visibility: Visibility;
  readonly held: HeldRemovals;
  readonly queue: WriteQueue;
  readonly writer: Writer;
  readonly clock: Clock;
  readonly store: StateStore;
  readonly prober: Prober;
  readonly reachability: Reachability;
  readonly router: Router;
  readonly routeProber: RouteProber | undefined;
  readonly portKeeper: PortKeeper;
  readonly downWatch: DownWatch;
  readonly changed: () => void;
}

export class Reconciler {
  readonly refused: RefusedEndpoints;
  readonly #options: ReconcilerOptions;
  readonly #absences: AbsenceGuard;
  readonly #replicationWait: ReplicationWait;

  constructor(options: ReconcilerOptions) {
    this.#options = options;
    const { state, dirty, held, queue, writer, clock, prober } = options;
    const recheck = (): void => dirty.markMissing();
    this.refused = new RefusedEndpoints({
      view: state.view,
      prober,
      clock,
      recheck,
      async probeRouted(copy) {
        const to = options.router.destinationOf(copy);
        return to && options.routeProber?.probe(to);
      },
    });
    this.#replicationWait = new ReplicationWait(state, clock);
    this.#absences = new AbsenceGuard({
      state,
      held,
      clock,
      recheck,
      refused: this.refused,
      // A copy that is only being marked still counts as a loss.
      isQueued: ({ keyText, unwanted }) =>
        queue.isRemoving(copyJobKey(keyText, unwanted.copy.instance.instanceId)),
      remove: ({ keyText, unwanted: { copy, cause } }) =>
        this.#enqueue(writer.remove(keyText, copy, cause)),
    });
  }

  /** Starts planning, once the registry has been read. */
  start(): void {
    this.#options.dirty.start(() => this.#planDirty());
  }
  stop(): void {
    this.#options.dirty.stop();
    this.#absences.stop();
  }

  #planDirty(): void {
    const { state, store, plans, dirty, merges, changed } = this.#options;
    for (const keyText of dirty.take()) this.#decide(keyText);
    // Their plans still list the parked copies as they were.
    for (const keyText of state.lost.save(store)) dirty.markWritten(keyText);
    // The guard must see all missing copies together, never just a part of them.
    if (dirty.isEmpty) {
      this.#absences.judge(plans.missingCopies());
      for (const keyText of merges.settle()) dirty.mark(keyText);
      this.#options.visibility.settle();
      this.#options.portKeeper.settle();
    }
    changed();
  }

  /** Plans a service, and queues the writes that follow. */
  #decide(keyText: string): void {
    const { state, plans, writer, queue, held } = this.#options;
    const before = plans.of(keyText)?.plan;
    const plan = computePlan(state, keyText);
    const local = state.view.byKey(keyText);
    const absent: Unwanted[] = [];
    const wantedJobs = new Set<string>();
    const enqueue = (job: WriteJob): void => {
      wantedJobs.add(job.key);
      this.#enqueue(job);
    };
    const isPaused = ({ stamp }: Unwanted['copy']): boolean =>
      state.peers.isPaused(stamp.originCluster);
    const lost = state.lost.of(keyText).map(({ copy }) => copy.instance.instanceId);
    const standing = reviewStanding(this.#options, plan);
    // Before any write begins: a service that is marked again loses no copy until then.
    for (const key of state.alternatives.planned(plan, standing.works))
      this.#options.dirty.mark(key);
    // A copy that is left out causes no write, which would wake the one under its former name.
    if (plan.desired.leftOut.length > (before?.desired.leftOut.length ?? 0))
      for (const key of plans.keysAwaiting(keyText)) this.#options.dirty.mark(key);
    const mark = (copy: Unwanted['copy']): void => {
      const isThere =
        local?.copies.get(copy.instance.instanceId) === copy && !standing.withheld.has(copy);
      if (isThere && writer.needsMark(copy)) enqueue(writer.mark(keyText, copy));
    };
    const due = this.#replicationWait.due(plan);
    if (due.length < plan.adds.length) this.#options.dirty.markWritten(keyText);
    const adds = due.filter(
      (each) => each.route?.isReady !== false && !state.desired.bars.isEarly(each),
    );
    if (plan.create !== undefined && adds.length > 0)
      enqueue(writer.services.make(plan.create, adds.every(isFromSnapshot)));
    const postponed: string[] = [];
    for (const wanted of adds) {
      const job = writer.put(wanted, true, plan.update);
      if (!queue.lacksRoomFor(job)) enqueue(job);
      else if (!isStopped(job, state.peers) && !plans.isRejected(job)) postponed.push(job.cluster);
    }
    for (const { wanted, actual } of plan.updates) {
      if (wanted.route?.isReady !== false && !isPaused(actual)) enqueue(writer.put(wanted, false));
      else mark(actual);
    }
    if (local !== undefined && plan.release) enqueue(writer.services.release(local));
    else if (plan.update !== undefined) enqueue(writer.services.update(plan.update));
    for (const unwanted of plan.unwanted) {
      const { copy, cause } = unwanted;
      const id = copy.instance.instanceId;
      if (this.#mayGo(unwanted)) {
        if (!isPaused(copy)) enqueue(writer.remove(keyText, copy, cause));
        else mark(copy);
      } else if (cause.kind === 'absence' || cause.kind === 'expired') {
        absent.push(unwanted);
        // Keep a job that the guard has just allowed, unless a person has to decide by now.
        const jobKey = copyJobKey(keyText, id);
        const isHeld = held.holding(id) !== undefined;
        if (!isHeld && queue.isPending(jobKey)) wantedJobs.add(jobKey);
        const stays = isHeld || !state.mayRemove(cause);
        // Calls of a routed copy fail already while the guard waits for more losses.
        const fails = isRouted(copy.instance) && !queue.isRemoving(jobKey);
        if (stays || fails) mark(copy);
      } else mark(copy);
    }
    for (const [copy, reason] of standing.withheld) {
      enqueue(writer.remove(keyText, copy, { kind: 'decision', reason, isWithheld: true }));
    }
    for (const [each, reason] of standing.restored) enqueue(writer.restore(each, reason));
    if (local !== undefined && plan.remove) enqueue(writer.services.remove(local));
    this.#withdraw(keyText, before, lost, wantedJobs);
    queue.postpone(keyText, postponed);
    if (local !== undefined) this.#shareTexts(plan, local);
    this.#absences.planned(plan, before, local);
    plans.put(plan, absent);
    this.#options.reachability.planned(plan);
    this.#options.visibility.planned(plan);
    this.#options.merges.planned(plan);
    this.#options.portKeeper.planned(plan);
    this.#options.downWatch.check(keyText);
  }

  /**
   * A copy that an earlier run or another replica has written was read with texts of its own. Built from the record of its
   * origin, as a written one is, it refers to the texts in that.
   */
  #shareTexts({ unchanged }: ServicePlan, { copies, service }: LocalService): void {
    const { view, desired } = this.#options.state;
    for (const wanted of unchanged) {
      if (wanted.source.wasWritten || wanted.adopted !== undefined) continue;
      const copy = copies.get(wanted.copyId);
      if (copy === undefined || copy.instance.endpoints === wanted.endpoints) continue;
      view.share(desired.build(wanted, copy.stamp.epoch, service.serviceId));
    }
  }

  /** Whether a copy may be removed without the check for mass losses, because of proof or a decision. */
  #mayGo({ copy, cause }: Unwanted): boolean {
    const { state, held } = this.#options;
    const id = copy.instance.instanceId;
    if (!state.mayRemove(cause)) return false;
    switch (cause.kind) {
      case 'tombstone':
        return !held.isKept(id);
      case 'decision':
        return true;
      case 'expired':
        return held.mayRemove(id);
      case 'absence':
        return held.mayRemove(id) && held.isApproved(id);
      case 'unproven':
        return false;
    }
  }

  #enqueue(job: WriteJob): void {
    const { queue, state, plans } = this.#options;
    if (isStopped(job, state.peers)) queue.cancel(job.key);
    else if (!plans.isRejected(job)) queue.put(job);
  }

  /** Cancels writes that the previous plan of the service wanted, and this one does not. */
  #withdraw(
    keyText: string,
    before: ServicePlan | undefined,
    lost: readonly string[],
    wantedJobs: ReadonlySet<string>,
  ): void {
    const { queue } = this.#options;
    const withdraw = (key: string): void => {
      if (!wantedJobs.has(key)) queue.cancel(key);
    };
    withdraw(keyText);
    if (before === undefined) return;
    for (const { copyId } of before.adds) withdraw(copyJobKey(keyText, copyId));
    for (const { wanted } of before.updates) withdraw(copyJobKey(keyText, wanted.copyId));
    for (const { copy } of before.unwanted) withdraw(copyJobKey(keyText, copy.instance.instanceId));
    for (const id of lost) withdraw(copyJobKey(keyText, id));
  }
}
