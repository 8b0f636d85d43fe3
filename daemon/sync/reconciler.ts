// Plans services again when something changed, and queues the writes. Removals without proof go to the absence guard
// first.

import { because, type Reason } from '../model/reason.ts';
import type { WriteFailure } from '../registry/driver.ts';
import type { Clock } from '../support/clock.ts';
import { AbsenceGuard } from './removal/absence-guard.ts';
import type { DecisionLog } from './history/decision-log.ts';
import { isOfSnapshot } from './plan/desired.ts';
import { groundOf } from './plan/evidence.ts';
import type { HeldRemovals } from './removal/held-removals.ts';
import type { Known } from './plan/state.ts';
import type { LostCopy } from './local/lost-copies.ts';
import type { Place } from './rules/address-scope.ts';
import { planOf, type ServicePlan, type Unwanted } from './plan/plan.ts';
import type { Plans } from './plan/dirty-set.ts';
import { RefusedEndpoints, type Knock } from './removal/refused-endpoints.ts';
import { copyJobKey, failureReason, isStopped, type Writer } from './apply/writer.ts';
import type { WriteJob, WriteQueue } from './apply/write-queue.ts';

export interface ReconcilerOptions {
  readonly known: Known;
  readonly plans: Plans;
  readonly held: HeldRemovals;
  readonly queue: WriteQueue;
  readonly writer: Writer;
  readonly decisions: DecisionLog;
  readonly clock: Clock;
  readonly knock: Knock | undefined;
  /** Returns the address of an endpoint, or `undefined` if it may not be tried. */
  readonly placeOf: (cluster: string, endpoint: string) => Place | undefined;
  readonly changed: () => void;
}

export class Reconciler {
  readonly #options: ReconcilerOptions;
  readonly #absences: AbsenceGuard;

  constructor(options: ReconcilerOptions) {
    this.#options = options;
    const { known, plans, held, queue, writer, clock, knock, placeOf } = options;
    const again = (): void => plans.touchDoubtful();
    this.#absences = new AbsenceGuard({
      known,
      held,
      clock,
      again,
      refused: new RefusedEndpoints(known.view, clock, knock, again, placeOf),
      isOrdered: ({ keyText, unwanted }) =>
        queue.isPending(copyJobKey(keyText, unwanted.copy.instance.instanceId)),
      remove: ({ keyText, unwanted: { copy, ground } }) =>
        this.#order(writer.remove(keyText, copy, ground)),
    });
  }

  /** Starts planning, once the registry has been read. */
  start(): void {
    this.#options.plans.start(() => this.#round());
  }
  stop(): void {
    this.#options.plans.stop();
    this.#absences.stop();
  }

  /** Records a failed write, unless it will be retried. */
  failed(job: WriteJob, failure: WriteFailure): void {
    if (failure.retry) return;
    const reason = failureReason(failure);
    this.#options.plans.refuse(job, reason);
    const { cluster, service, instance } = job;
    const action = failure.code === 'not-ours' ? 'refused' : 'failed';
    this.#options.decisions.add({ action, cluster, service, instance, reason });
  }

  #round(): void {
    const { plans, changed } = this.#options;
    for (const keyText of plans.takeTouched()) this.#decide(keyText);
    // The guard must see all missing copies together, never just a part of them.
    if (!plans.hasTouched) this.#absences.judge(plans.doubts());
    changed();
  }

  /** Plans a service, and queues the writes that follow. */
  #decide(keyText: string): void {
    const { known, plans, writer, queue, held } = this.#options;
    const before = plans.of(keyText)?.plan;
    const plan = planOf(known, keyText);
    const local = known.view.byKey(keyText);
    const absent: Unwanted[] = [];
    const wantedJobs = new Set<string>();
    const order = (job: WriteJob): void => {
      wantedJobs.add(job.key);
      this.#order(job);
    };
    if (plan.create !== undefined)
      order(writer.services.make(plan.create, plan.adds.every(isOfSnapshot)));
    for (const wanted of plan.adds) order(writer.put(wanted, true, plan.update));
    for (const { wanted } of plan.updates) order(writer.put(wanted, false));
    if (local !== undefined && plan.release) order(writer.services.release(local));
    else if (plan.update !== undefined) order(writer.services.update(plan.update));
    for (const unwanted of plan.unwanted) {
      const { copy, ground } = unwanted;
      const id = copy.instance.instanceId;
      if (this.#mayGo(unwanted)) order(writer.remove(keyText, copy, ground));
      else if (ground.kind === 'absence' || ground.kind === 'expired') {
        absent.push(unwanted);
        // Keep a job that the guard has just allowed, unless a person has to decide by now.
        const jobKey = copyJobKey(keyText, id);
        if (held.holding(id) === undefined && queue.isPending(jobKey)) wantedJobs.add(jobKey);
      }
    }
    for (const lost of known.lost.of(keyText)) {
      const reason = this.#whyBack(lost, plan);
      if (reason === undefined) known.lost.delete(lost);
      else order(writer.restore(lost, reason));
    }
    if (local !== undefined && plan.remove) order(writer.services.remove(local));
    this.#withdraw(keyText, before, wantedJobs);
    this.#absences.planned(plan, before, local);
    plans.put(plan, absent);
  }

  /** Whether a copy may be removed without the check for mass losses, because of proof or a decision. */
  #mayGo({ copy, ground }: Unwanted): boolean {
    const { known, held } = this.#options;
    const id = copy.instance.instanceId;
    if (!known.mayRemove(ground)) return false;
    switch (ground.kind) {
      case 'tombstone':
        return !held.isKept(id);
      case 'decision':
        return true;
      case 'expired':
        return held.mayGo(id);
      case 'absence':
        return held.mayGo(id) && held.isApproved(id);
      case 'unproven':
        return false;
    }
  }

  /**
   * Returns why a copy that the registry has lost must come back as it was; `undefined` if it is there, or will be written
   * anew because its site still has it.
   */
  #whyBack({ copy, local }: LostCopy, { keyText, desired }: ServicePlan): Reason | undefined {
    const { known, held } = this.#options;
    const { stamp, instance } = copy;
    const { originCluster: cluster } = stamp;
    const source = known.peers.all.get(cluster)?.service(stamp.originService);
    if (known.view.byKey(keyText)?.copies.has(instance.instanceId) === true) return undefined;
    if (source?.instances.has(stamp.originInstance) === true) {
      // The present content has to wait for the end of a pause.
      return known.peers.isPaused(cluster) ? because('import-paused', { cluster }) : undefined;
    }
    const surroundings = { known, desired, desiredState: known.desired, leftOut: undefined };
    const { kind, reason } = groundOf(copy, local, surroundings);
    const stays = kind === 'unproven' || kind === 'absence' || held.isKept(instance.instanceId);
    return stays ? reason : undefined;
  }

  #order(job: WriteJob): void {
    const { queue, known, plans } = this.#options;
    if (isStopped(job, known.peers)) queue.cancel(job.key);
    else if (!plans.isRefused(job)) queue.put(job);
  }

  /** Cancels writes that the previous plan of the service wanted, and this one does not. */
  #withdraw(
    keyText: string,
    before: ServicePlan | undefined,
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
  }
}
