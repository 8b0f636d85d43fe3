// Reads from the state of the engine what rules apply to, and which copies other rules would lead to.

import type {
  Copy,
  CopyComparison,
  RuleInventory,
  RuleSubject,
} from '../../model/rule-inventory.ts';
import type { Rules } from '../../model/rules.ts';
import { readableOriginals } from '../peers/peer-records.ts';
import type { DesiredState } from '../plan/desired-state.ts';
import { computePlan } from '../plan/plan.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';
import type { Visibility } from '../plan/visibility.ts';
import { endpointKeys, firstIdOf } from '../rules/copy.ts';
import { roughName } from '../rules/dubbo-names.ts';
import { namesakesIn, replacedUnder, underRules } from './other-rules.ts';

interface InventorySources {
  readonly state: SyncState;
  readonly plans: Plans;
  readonly visibility: Visibility;
}

export function ruleInventory(sources: InventorySources): RuleInventory {
  const { state } = sources;
  const subjects: RuleSubject[] = [];
  for (const { service, natives } of state.view.services()) {
    if (natives.size === 0) continue;
    subjects.push({ cluster: '', service, size: natives.size, instances: () => natives.values() });
  }
  const peers = [...state.peers.all.values()].filter(({ closed }) => closed !== 'retired');
  for (const peer of peers) {
    for (const source of peer.services()) {
      const { record, instances } = source;
      if (record === undefined) continue;
      subjects.push({
        cluster: peer.cluster,
        service: record.service,
        size: instances.size,
        instances: () => readableOriginals(source),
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
    compareCopies: (rules) => compareCopies(sources, rules),
  };
}

function* compareCopies(
  { state, plans, visibility }: InventorySources,
  rules: Rules,
): Iterable<CopyComparison | undefined> {
  const { desired, touched } = yield* underRules(state, state.compile(rules));
  if (desired === state.desired) return;
  // An absence policy also decides about copies whose originals are unknown.
  const withUnwanted = [...plans.all()].flatMap(({ plan: { keyText, unwanted } }) => {
    const local = unwanted.length === 0 ? undefined : state.view.byKey(keyText);
    return local === undefined ? [] : roughName(local.service);
  });
  const [copiesBefore, copiesAfter] = [
    copiesUnder(state, state.desired),
    copiesUnder(state, desired),
  ];
  for (const keyText of new Set([...touched, ...namesakesIn([desired], withUnwanted)])) {
    const local = state.view.byKey(keyText);
    const [source] = [...desired.withAliases(keyText), ...state.desired.withAliases(keyText)];
    const service = (local ?? source)?.service;
    if (service === undefined) continue;
    yield {
      service,
      natives: local?.natives.size ?? 0,
      isInvisible: visibility.hides(keyText),
      before: copiesBefore(keyText),
      after: copiesAfter(keyText),
    };
  }
}

/** Returns a function that gives the copies of a service once its plan has been carried out. */
function copiesUnder(state: SyncState, under: DesiredState) {
  const whyReplaced = replacedUnder(state, under);
  return (keyText: string): ReadonlyMap<string, Copy> => {
    const { desired, unwanted } = computePlan(state, keyText, under);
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
    for (const each of unwanted) {
      if (each.cause.kind !== 'unproven' || whyReplaced(each) !== undefined) continue;
      const { instance, stamp } = each.copy;
      const endpoints = endpointKeys(instance);
      copies.set(firstIdOf(instance.instanceId), {
        origin: stamp.originCluster,
        endpoints,
        isMarked: false,
      });
    }
    return copies;
  };
}
