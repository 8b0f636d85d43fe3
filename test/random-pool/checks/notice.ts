// How long the manual gives a site to notice that it is no longer in sync with another one.

import {
  hasFault,
  hasReplicas,
  isEdge,
  relaysBetween,
  type Model,
  type Site,
} from '../model/model.ts';

/** From the references on the network, on replicas and on calls. */
const limitsMs = {
  silence: 5_000,
  killedEdge: 10_000,
  silentEdge: 40_000,
  /** After a start, or for a site that has been away. */
  unheard: 30_000,
  failover: 6_000,
  calls: 10_000,
  /** The registry lists a crashed instance for one lease. */
  crash: 16_000,
};

export function noticeLimitMs(model: Model, site: Site, origin: Site): number {
  const involved = [site, origin, ...relaysBetween(model, site, origin)];
  return (
    Math.max(...involved.map((one) => limitOf(one, involved.some(isEdge)))) +
    (involved.some(hasReplicas) ? limitsMs.failover : 0) +
    (site.hasUsedCalls ? limitsMs.calls : 0) +
    (origin.recent.crash === true ? limitsMs.crash : 0)
  );
}

function limitOf(site: Site, withEdge: boolean): number {
  const { machines, recent } = site;
  if (!hasFault(site) && (recent.outage ?? recent.absence) !== true) return limitsMs.silence;
  if (!withEdge) return hasFault(site) ? limitsMs.silence : limitsMs.unheard;
  const hasClosedSockets =
    site.splitFrom.length === 0 &&
    machines.every(({ state, faults }) => state === 'stopped' && !faults.includes('cut'));
  return hasClosedSockets ? limitsMs.killedEdge : limitsMs.silentEdge;
}
