// What a plan of writes does not show about rules: which of them have no effect, and what other clusters would lose.
// Pure.

import type { Rules } from '../../model/rules.ts';
import { RecordError } from '../../model/record-codec.ts';
import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import type { Steps } from '../../support/steps.ts';
import type { Offer, PlanView } from '../types.ts';
import type { LocalService } from '../local/local-view.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import type { PeerState } from '../peers/peer-state.ts';
import {
  choiceFor,
  compileRules,
  isOfferedTo,
  type CompiledRules,
  type RuleVerdict,
} from '../rules/rules.ts';

/**
 * Returns the rules that apply to no service that is known now, as `rules.import[2]` with their names. Either nothing
 * matches them, or an earlier rule always does.
 */
export function* idleRules(
  rules: Rules,
  services: Iterable<LocalService>,
  peers: ReadonlyMap<string, PeerState>,
): Steps<readonly string[]> {
  const withPaths = (side: 'export' | 'import') =>
    rules[side].map((rule, index) => ({ ...rule, name: `rules.${side}[${index}]` }));
  const compiled = compileRules({
    ...rules,
    export: withPaths('export'),
    import: withPaths('import'),
  });
  const busy = new Set<string>();
  const note = (verdict: RuleVerdict, service: Service, instances: Iterable<Instance>): void => {
    if (verdict.choose === undefined) busy.add(verdict.ruleName);
    else for (const each of instances) busy.add(choiceFor(verdict, each, service).ruleName);
  };
  for (const { service, natives } of services) {
    yield;
    if (natives.size > 0) note(compiled.exportVerdict(service), service, natives.values());
  }
  for (const [cluster, peer] of peers) {
    for (const { record, instances } of peer.services()) {
      if (record === undefined) continue;
      yield;
      const { service } = record;
      note(compiled.importVerdict(service, cluster), service, readable(instances.values()));
    }
  }
  return (['export', 'import'] as const).flatMap((side) =>
    rules[side].flatMap(({ name }, index) => {
      const path = `rules.${side}[${index}]`;
      return busy.has(path) ? [] : [name === undefined ? path : `${path} (${name})`];
    }),
  );
}

/** Returns the native services that some cluster gets now, and would no longer get under the rules `after`. */
export function* withdrawn(
  before: CompiledRules,
  after: CompiledRules,
  services: Iterable<LocalService>,
  clusters: readonly string[],
): Steps<NonNullable<PlanView['withdrawn']>> {
  const lost: { service: ServiceKey; count: number }[] = [];
  for (const { service, natives } of services) {
    yield;
    const [was, is] = [before.exportVerdict(service), after.exportVerdict(service)];
    const goes = (verdict: RuleVerdict, instance: Instance, cluster: string): boolean =>
      choiceFor(verdict, instance, service).included && isOfferedTo(cluster, verdict.offeredTo);
    const gone = [...natives.values()].filter((each) =>
      clusters.some((cluster) => goes(was, each, cluster) && !goes(is, each, cluster)),
    );
    if (gone.length > 0) lost.push({ service, count: gone.length });
  }
  return lost;
}

/** Returns who gets what from here, by the rule that decides; `clusters` are the known sites. */
export function* offersUnder(
  rules: CompiledRules,
  services: Iterable<LocalService>,
  clusters: readonly string[],
): Steps<readonly Offer[]> {
  const offers = new Map<string, Offer & { services: ServiceKey[]; instances: number }>();
  for (const { service, natives } of services) {
    yield;
    const verdict = rules.exportVerdict(service);
    const { offeredTo } = verdict;
    for (const instance of natives.values()) {
      const { included, ruleName: rule } = choiceFor(verdict, instance, service);
      const everybody = included && offeredTo === undefined;
      const isFor = (cluster: string): boolean => included && isOfferedTo(cluster, offeredTo);
      const key = JSON.stringify([rule, included && (offeredTo ?? true)]);
      let offer = offers.get(key);
      if (offer === undefined) {
        const to = everybody ? [] : clusters.filter(isFor);
        offer = { everybody, clusters: to, rule, services: [], instances: 0 };
        offers.set(key, offer);
      }
      offer.instances += 1;
      if (offer.services.at(-1) !== service) offer.services.push(service);
    }
  }
  return [...offers.values()];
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
