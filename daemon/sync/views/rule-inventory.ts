// Reads from the state of the engine what rules apply to, and which copies other rules would lead to.

import { isDeepStrictEqual } from 'node:util';
import { RecordError } from '../../model/record-codec.ts';
import type {
  Copy,
  CopyComparison,
  RuleInventory,
  RuleSubject,
} from '../../model/rule-inventory.ts';
import type { Rules } from '../../model/rules.ts';
import { serviceKeyText, type Instance } from '../../model/service.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import { computePlan, type ServicePlan } from '../plan/plan.ts';
import { inAllSpellings } from '../plan/spellings.ts';
import type { SyncState } from '../plan/state.ts';
import type { Visibility } from '../plan/visibility.ts';
import { endpointKeys, firstIdOf } from '../rules/copy.ts';
import { nameUnder } from '../rules/rules.ts';

export function ruleInventory(state: SyncState, visibility: Visibility): RuleInventory {
  const subjects: RuleSubject[] = [];
  for (const { service, natives } of state.view.services()) {
    if (natives.size === 0) continue;
    subjects.push({ cluster: '', service, size: natives.size, instances: () => natives.values() });
  }
  const peers = [...state.peers.all.values()].filter(({ closed }) => closed !== 'retired');
  for (const peer of peers) {
    for (const { record, instances } of peer.services()) {
      if (record === undefined) continue;
      subjects.push({
        cluster: peer.cluster,
        service: record.service,
        size: instances.size,
        instances: () => readable(instances.values()),
      });
    }
  }
  const unheard = peers
    .filter(({ position }) => position === undefined)
    .map(({ cluster }) => cluster);
  return {
    cluster: state.cluster,
    rules: state.rules.source,
    sites: [...peers.map(({ cluster }) => cluster), ...state.peers.remembered].sort(),
    unknownSites: [...(state.viewed && state.isAnswering ? [] : [state.cluster]), ...unheard],
    subjects,
    compareCopies: (rules, changed) =>
      compareCopies({ state, visibility }, rules, changed, new Set(unheard)),
  };
}

/**
 * Plans only the affected services. Planning all of them would decode every instance, and evict what the present rules
 * have cached. Yields `undefined` where other work may run.
 */
function* compareCopies(
  { state, visibility }: { readonly state: SyncState; readonly visibility: Visibility },
  rules: Rules,
  changed: readonly RuleSubject[],
  unheard: ReadonlySet<string>,
): Iterable<CopyComparison | undefined> {
  const [present, other] = [state.rules, state.compile(rules)];
  const affected = new Set<string>();
  for (const { service, cluster } of changed) {
    for (const each of [present, other]) {
      affected.add(inAllSpellings(serviceKeyText(nameUnder(each, service, cluster))));
    }
    yield;
  }
  const locals = [...state.view.services()];
  // An absence policy also decides about copies whose originals are unknown.
  if (
    unheard.size > 0 &&
    !isDeepStrictEqual({ ...other.source, export: [] }, { ...present.source, export: [] })
  ) {
    for (const { keyText, copies } of locals) {
      const isUnheard = [...copies.values()].some(({ stamp }) => unheard.has(stamp.originCluster));
      if (isUnheard) affected.add(inAllSpellings(keyText));
    }
  }
  if (affected.size === 0) return;
  const isAffected = (keyText: string): boolean => affected.has(inAllSpellings(keyText));
  const desired = state.emptyDesired(other);
  for (const peer of state.peers.all.values()) {
    for (const source of peer.services()) {
      yield;
      const service = source.record?.service;
      if (service === undefined) continue;
      const names = [present, other].map((each) => nameUnder(each, service, peer.cluster));
      if (names.map(serviceKeyText).some(isAffected)) desired.refresh(peer, source);
    }
  }
  const keys = [
    ...state.desired.keys(),
    ...desired.keys(),
    ...locals.map(({ keyText }) => keyText),
  ];
  for (const keyText of new Set(keys.filter(isAffected))) {
    const local = state.view.byKey(keyText);
    const [source] = [...desired.withAliases(keyText), ...state.desired.withAliases(keyText)];
    const service = (local ?? source)?.service;
    if (service === undefined) continue;
    yield {
      service,
      natives: local?.natives.size ?? 0,
      isInvisible: visibility.hides(keyText),
      before: copiesAfter(computePlan(state, keyText)),
      after: copiesAfter(computePlan(state, keyText, desired)),
    };
  }
}

/** Returns the copies that exist once a plan has been carried out. */
function copiesAfter({ desired, unwanted }: ServicePlan): ReadonlyMap<string, Copy> {
  const copies = new Map<string, Copy>();
  for (const wanted of desired.instances) {
    const { copyId, contribution, quarantined } = wanted;
    const endpoints = endpointKeys(wanted);
    copies.set(firstIdOf(copyId), {
      origin: contribution.peer.cluster,
      endpoints,
      isMarked: quarantined,
    });
  }
  for (const { copy, cause } of unwanted) {
    // A copy that moves to another service is unproven until its replacement exists.
    if (cause.kind !== 'unproven' || cause.awaitedKey !== undefined) continue;
    const { instance, stamp } = copy;
    const endpoints = endpointKeys(instance);
    copies.set(firstIdOf(instance.instanceId), {
      origin: stamp.originCluster,
      endpoints,
      isMarked: false,
    });
  }
  return copies;
}

function* readable(instances: Iterable<PeerInstance>): Iterable<Instance> {
  for (const instance of instances) {
    try {
      yield originalOf(instance);
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
    }
  }
}
