// Check 8: callers get the addresses that work, and a copy is only kept from them for a reason.

import type { Finding } from '../history.ts';
import { callsOf } from '../model/calls.ts';
import { any, expectationOf } from '../model/expectation.ts';
import { fallbackOf, isReachable } from '../model/fallback.ts';
import {
  canWrite,
  isHealthy,
  isMember,
  relaysBetween,
  siteOf,
  type Answer,
  type Instance,
  type Model,
  type Site,
} from '../model/model.ts';
import type { Found } from '../pool/registry.ts';
import { describe } from './writes.ts';

/** What consumers find in one registry. */
export interface Offer {
  readonly site: Site;
  readonly registry: string;
  readonly found: readonly Found[];
}

/** Whether a registry has had the copy of an instance, and nothing has allowed its syncer to forget it. */
export type HasReceived = (registry: string, instance: Instance) => boolean;

/** Whether a copy may be missing because it is a fallback, and its service has an instance that is up. */
export function mayBeHidden(model: Model, { registry, found }: Offer, instance: Instance): boolean {
  return (
    isFallback(model, instance, registry) !== 'no' &&
    found.some(({ service, status }) => service === nameOf(instance) && status === 'UP')
  );
}

export function wrongOffers(model: Model, offer: Offer, hasReceived: HasReceived): Finding[] {
  const { site, registry, found } = offer;
  if (!canWrite(site) || !isMember(site)) return [];
  const listed = new Map(found.map((one) => [one.endpoint, one]));
  const offered = model.instances.filter(({ endpoint }) => listed.get(endpoint)?.status === 'UP');
  const works = (instance: Instance): boolean => worksAt(model, offer, instance);
  const best = offered.filter(
    (one) => works(one) && (one.registry === registry || isFallback(model, one, registry) === 'no'),
  );
  const copies = model.instances.filter(
    (one) => one.registry !== registry && expectationOf(model, one, registry).settled === 'present',
  );
  return copies.flatMap((instance) => {
    const origin = siteOf(model, instance.site);
    const finding = (kind: string, event: string): Finding => ({
      kind: `offer:${kind}`,
      sites: [site.id, origin.id],
      detail: `in the registry ${registry}, ${describe(instance)} ${event}`,
    });
    const isSame = ({ service }: Instance): boolean => service === instance.service;
    const isHeard = [site, origin, ...relaysBetween(model, site, origin)].every(
      (one) => isHealthy(one) && one.recent.outage !== true,
    );
    if (listed.has(instance.endpoint)) {
      // The last release offers every copy.
      const mustGo = !site.isReleased && isFallback(model, instance, registry) === 'yes';
      const better = mustGo ? best.find(isSame) : undefined;
      return better ? finding('fallback', `is registered beside ${describe(better)}`) : [];
    }
    if (!isHeard && !hasReceived(registry, instance)) return [];
    const isDead = (one: Instance): boolean =>
      listed.get(one.endpoint)!.address === one.endpoint && !isReachable(model, one, site);
    const instead = offered.filter(isSame);
    // A syncer cannot tell which of two silent sites still has its line, unless it may probe them.
    const isKnownToWork = works(instance) && isFallback(model, instance, registry) === 'no';
    if (isKnownToWork && instead.length > 0 && instead.every(isDead))
      return finding('only-dead', 'works, but callers only get addresses that do not');
    return mayBeHidden(model, offer, instance)
      ? []
      : finding('hidden', 'is hidden without a reason');
  });
}

function worksAt(model: Model, { site, registry }: Offer, instance: Instance): boolean {
  if (instance.state !== 'running' || instance.status !== 'UP') return false;
  if (instance.registry === registry) return true;
  const { requested, working } = callsOf(model, instance, registry);
  return requested === 'no' ? isReachable(model, instance, site) : working === 'yes';
}

function isFallback(model: Model, instance: Instance, registry: string): Answer {
  return any(Object.values(fallbackOf(model, instance, registry, 'now')));
}

const nameOf = ({ service }: Instance): string => `default/${service}`;
