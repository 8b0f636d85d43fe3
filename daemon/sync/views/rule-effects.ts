// What a plan of writes does not show: what other sites are offered, and what they would lose. Pure.

import type { Instance, ServiceKey } from '../../model/service.ts';
import type { Steps } from '../../support/steps.ts';
import type { RuleVerdict } from '../rules/verdict.ts';
import type { Offer, PlanView } from '../types.ts';
import type { LocalService } from '../local/local-view.ts';
import { choiceFor, isOfferedTo, type CompiledRules } from '../rules/rules.ts';

/** Returns the native services that some site gets now, and would no longer get under the rules `after`. */
export function* withdrawn(
  before: CompiledRules,
  after: CompiledRules,
  services: Iterable<LocalService>,
  sites: readonly string[],
): Steps<NonNullable<PlanView['withdrawn']>> {
  const lost: { service: ServiceKey; count: number }[] = [];
  for (const { service, natives } of services) {
    yield;
    const [was, is] = [before.exportVerdict(service), after.exportVerdict(service)];
    const goes = (verdict: RuleVerdict, instance: Instance, site: string): boolean =>
      choiceFor(verdict, instance, service).included && isOfferedTo(site, verdict.offeredTo);
    const gone = [...natives.values()].filter((each) =>
      sites.some((site) => goes(was, each, site) && !goes(is, each, site)),
    );
    if (gone.length > 0) lost.push({ service, count: gone.length });
  }
  return lost;
}

/** Returns who gets what from here, by the rule that decides; `sites` are the known sites. */
export function* offersUnder(
  rules: CompiledRules,
  services: Iterable<LocalService>,
  sites: readonly string[],
): Steps<readonly Offer[]> {
  const offers = new Map<string, Offer & { services: ServiceKey[]; instances: number }>();
  for (const { service, natives } of services) {
    yield;
    const verdict = rules.exportVerdict(service);
    const { offeredTo } = verdict;
    for (const instance of natives.values()) {
      const { included, ruleName: rule } = choiceFor(verdict, instance, service);
      const everybody = included && offeredTo === undefined;
      const isFor = (site: string): boolean => included && isOfferedTo(site, offeredTo);
      const key = JSON.stringify([rule, included && (offeredTo ?? true)]);
      let offer = offers.get(key);
      if (offer === undefined) {
        const to = everybody ? [] : sites.filter(isFor);
        offer = { everybody, clusters: to, rule, services: [], instances: 0 };
        offers.set(key, offer);
      }
      offer.instances += 1;
      if (offer.services.at(-1) !== service) offer.services.push(service);
    }
  }
  return [...offers.values()];
}
