// Records what became of writes: in the decision log, and in the delay figures.

import { addressed, because, type Reason } from '../../model/reason.ts';
import type { WriteFailure } from '../../registry/driver.ts';
import { isRefusal } from '../../registry/write-failure.ts';
import { boundedMap } from '../../support/expiring-map.ts';
import type { DecisionLog } from '../history/decision-log.ts';
import { isAway } from '../local/condition.ts';
import type { ReadBack } from '../measure/read-back.ts';
import { isWithheldReason } from '../plan/offer.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';
import { endpointKeys } from '../rules/copy.ts';
import type { WriteEvent } from './write-event.ts';
import type { WriteJob } from './write-job.ts';

/** A failure that may pass by itself, such as an HTTP 5xx, counts as a refusal after this time. */
const lastingAfterMs = 5_000;

/** Beyond this, a withheld copy that returns counts as a new one. */
const maxWithheld = 50_000;

/** Records each write as a decision. */
export class WriteAudit {
  readonly #decisions: DecisionLog;
  /** The ids of the copies that callers do not get at present. */
  readonly #withheld = boundedMap<string, true>(maxWithheld);

  constructor(decisions: DecisionLog) {
    this.#decisions = decisions;
  }

  noteWithheld(copyId: string): void {
    this.#withheld.set(copyId, true);
  }

  onWrite(event: WriteEvent): void {
    const id = event.ref.instanceId;
    auditWrite(this.#decisions, event, this.#withheld.delete(id));
    if (event.type === 'removed' && isWithheldReason(event.cause.reason)) this.noteWithheld(id);
  }
}

function auditWrite(decisions: DecisionLog, event: WriteEvent, wasWithheld: boolean): void {
  const instance = event.ref.instanceId;
  if (event.type === 'put') {
    const { peer, service } = event.planned.contribution;
    const reason = event.isNew && wasWithheld ? because('offered-again') : changeOf(event);
    decisions.add({
      action: event.isNew ? 'created' : 'updated',
      cluster: peer.cluster,
      service: service.name,
      instance,
      reason: addressed(reason, event.copy.endpoints),
    });
    return;
  }
  const names = { cluster: event.copy.stamp.originCluster, service: event.service.name, instance };
  if (event.type === 'restored') {
    const reason = event.wasParked
      ? because('offered-again')
      : because('restored', { why: event.reason });
    decisions.add({
      action: 'created',
      ...names,
      reason: addressed(reason, event.copy.instance.endpoints),
    });
    return;
  }
  // A driver's stand-in is part of a change, and consumers notice nothing of it.
  if (event.wasDuplicate) return;
  const why = event.wasApproved === true ? because('person-approved') : event.cause.reason;
  decisions.add({
    action: 'removed',
    ...(event.wasReplaced === true && { replaced: true }),
    ...names,
    reason: addressed(why, event.copy.instance.endpoints),
  });
}

/** Says what consumers notice of a write. */
function changeOf({ before, copy, source }: Extract<WriteEvent, { type: 'put' }>): Reason {
  const { revision } = source;
  if (before === undefined) return because('written', { revision });
  const [from, to] = [endpointKeys(before).join(', '), endpointKeys(copy).join(', ')];
  if (from !== to) return because('address-changed', { revision, from, to });
  return before.status === copy.status
    ? because('written', { revision })
    : because('status-changed', { revision, from: before.status, to: copy.status });
}

/** Samples the delay of a change. Only the first write of a record says anything about it. */
export function measureDelay(
  {
    state,
    plans,
    readBack,
  }: { readonly state: SyncState; readonly plans: Plans; readonly readBack: ReadBack },
  event: WriteEvent,
): void {
  if (event.type !== 'put' || event.isRepeat) return;
  const { peer, keyText } = event.planned.contribution;
  readBack.written(peer, event.source, event.ref, event.hash, {
    dueMs: plans.of(keyText)?.since.get(event.planned.copyId),
    // The time that a change waited for the end of a pause is no delay.
    pausedUntilMs: Math.max(state.peers.pauses.endedMs(peer.cluster), peer.resumed?.dateMs ?? 0),
    isOutdated: () => state.view.copy(event.ref)?.hash !== event.hash,
  });
}

/** Records a failed write, in the registry's own words, unless the next attempt may simply succeed. */
export function recordFailure(
  {
    state,
    plans,
    decisions,
  }: { readonly state: SyncState; readonly plans: Plans; readonly decisions: DecisionLog },
  job: WriteJob,
  failure: WriteFailure,
  forMs: number,
): void {
  const { code, retry, detail } = failure;
  // A registry that does not answer reads either has its own condition.
  const isLasting = forMs >= lastingAfterMs && !isAway(state.condition);
  if (retry && !isRefusal(failure) && !isLasting) return;
  const reason = because(`failed-${code}`, { detail });
  const { key, cluster, service, instance } = job;
  const isKnown = retry && plans.rejection(key) !== undefined;
  if (retry) plans.noteRefusal(key, { cluster, service, code, reason });
  else plans.noteRejection(job, reason);
  if (isKnown) return;
  const action = code === 'not-ours' ? 'refused' : 'failed';
  decisions.add({ action, cluster, service, instance, reason });
}
