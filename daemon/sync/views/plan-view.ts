// Turns plans into a list for people. Pure.

import { RecordError } from '../../model/record-codec.ts';
import { because, readReason, writeReason, type Reason } from '../../model/reason.ts';
import type { Instance, ServiceKey } from '../../model/service.ts';
import type { Steps } from '../../support/steps.ts';
import { differingFields, endpointKeys, firstIdOf } from '../rules/copy.ts';
import {
  formerName,
  markedReason,
  type Contribution,
  type DesiredInstance,
} from '../plan/desired.ts';
import type { PlanItem, PlanView } from '../types.ts';
import type { LocalCopy, LocalService } from '../local/local-view.ts';
import type { ServicePlan, Unwanted } from '../plan/plan.ts';

export interface PlanViewOptions {
  readonly plans: Iterable<ServicePlan>;
  readonly local: (keyText: string) => LocalService | undefined;
  readonly isHeld: (unwanted: Unwanted) => boolean;
  readonly whyReplaced: (unwanted: Unwanted) => Reason | undefined;
  /** Builds the content of a copy; may throw `RecordError`. */
  readonly build: (wanted: DesiredInstance) => Instance;
}

/** Returns the items of the plans in the order in which they would be written. */
export function* planView(options: PlanViewOptions): Steps<PlanView> {
  const added: PlanItem[] = [];
  const updated: PlanItem[] = [];
  const removed: PlanItem[] = [];
  const leftOut = new Map<string, number>();
  let unchanged = 0;
  for (const plan of options.plans) {
    yield;
    const local = options.local(plan.keyText);
    unchanged += plan.unchanged.length;
    for (const { reason } of plan.desired.leftOut) {
      const line = writeReason(reason);
      leftOut.set(line, (leftOut.get(line) ?? 0) + 1);
    }
    if (plan.create !== undefined) {
      const { service, peer } = plan.create;
      const reason = missing(plan.create, 'service-missing');
      added.push(serviceItem('create-service', peer.cluster, service, reason));
    }
    // For people, a copy that gets a new id for its new address is changed.
    const former = new Map(
      plan.unwanted.map(({ copy }) => [firstIdOf(copy.instance.instanceId), copy]),
    );
    const updates = [...plan.updates];
    for (const wanted of plan.adds) {
      const actual = former.get(firstIdOf(wanted.copyId));
      if (actual !== undefined) updates.push({ wanted, actual });
      else
        added.push(
          instanceItem('add', wanted, missing(wanted.contribution, 'instance-missing'), []),
        );
    }
    if (plan.update !== undefined) {
      const { service, peer } = plan.update;
      updated.push(serviceItem('update-service', peer.cluster, service, because('differs')));
    }
    for (const { wanted, actual } of updates) {
      const changes = changesOf(options, wanted, actual);
      const reason = wanted.kept ?? markedReason(wanted) ?? because('differs');
      const endpointsBefore = endpointKeys(actual.instance);
      updated.push({ ...instanceItem('update', wanted, reason, changes), endpointsBefore });
    }
    if (local === undefined) continue;
    const site = local.madeBy ?? '';
    if (plan.release) {
      const reason = because('application-in-it');
      updated.push(serviceItem('release-service', site, local.service, reason));
    }
    const changed = new Set(updates.map(({ actual }) => actual));
    for (const unwanted of plan.unwanted) {
      const held = options.isHeld(unwanted);
      const { copy, cause } = unwanted;
      const replaced = changed.has(copy) ? undefined : options.whyReplaced(unwanted);
      if (cause.kind === 'unproven' && !held && replaced === undefined) continue;
      removed.push(removalItem(copy, replaced ?? cause.reason, local, held));
    }
    if (plan.remove) {
      const reason = because('service-empty');
      removed.push(serviceItem('remove-service', site, local.service, reason));
    }
  }
  return {
    items: [...added, ...updated, ...removed],
    unchanged,
    leftOut: [...leftOut].map(([line, count]) => ({ reason: readReason(line), count })),
  };
}

/** Returns why something is added, with the rule if one renamed it. */
function missing(
  contribution: Contribution,
  defaultCode: 'service-missing' | 'instance-missing',
): Reason {
  const name = formerName(contribution);
  if (name === undefined) return because(defaultCode);
  return because('named-by-rule', { name, rule: contribution.verdict.ruleName });
}

function changesOf(
  { build }: PlanViewOptions,
  wanted: DesiredInstance,
  actual: LocalCopy,
): readonly string[] {
  try {
    return differingFields(build(wanted), actual.instance);
  } catch (error) {
    if (!(error instanceof RecordError)) throw error;
    return [];
  }
}

function instanceItem(
  action: 'add' | 'update',
  wanted: DesiredInstance,
  reason: Reason,
  changes: readonly string[],
): PlanItem {
  const { contribution, source, copyId, route } = wanted;
  // Ports are only given out once the rules are in force.
  const lacksPorts = route?.ports.some(({ local }) => local === 0) === true;
  return {
    action,
    cluster: contribution.peer.cluster,
    service: keyOf(contribution.service),
    originInstanceId: source.instanceId,
    instanceId: copyId,
    reason,
    held: false,
    changes,
    endpoints: lacksPorts ? ['via: pool'] : endpointKeys(wanted),
  };
}

function removalItem(
  copy: LocalCopy,
  reason: Reason,
  local: LocalService,
  held: boolean,
): PlanItem {
  return {
    action: 'remove',
    cluster: copy.stamp.originCluster,
    service: keyOf(local.service),
    originInstanceId: copy.stamp.originInstance,
    instanceId: copy.instance.instanceId,
    reason,
    held,
    changes: [],
  };
}

function serviceItem(
  action: PlanItem['action'],
  site: string,
  service: ServiceKey,
  reason: Reason,
): PlanItem {
  return {
    action,
    cluster: site,
    service: keyOf(service),
    originInstanceId: '',
    instanceId: '',
    reason,
    held: false,
    changes: [],
  };
}

/** Returns the identity of a service without its other fields. */
export function keyOf(service: ServiceKey): ServiceKey {
  const { domain, project, environment, app, name, version } = service;
  return { domain, project, environment, app, name, version };
}
