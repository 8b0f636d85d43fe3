// The services that applications have registered at one site, for the report of a move. Rules hide none of them.

import type { Provider, SiteService } from '../../model/move.ts';
import type { EndpointRewrite } from '../../model/rules.ts';
import type { Instance } from '../../model/service.ts';
import type { SyncState } from '../plan/state.ts';
import { providerOf } from '../plan/twins.ts';
import { rewriteEndpoints } from '../rules/rewrites.ts';
import { payloadOf } from './rows.ts';

/** Yields the services of this site, or those that a peer exports. Services without instances are left out. */
export function siteServices(state: SyncState, cluster: string): Iterable<SiteService> {
  return cluster === state.cluster ? ownServices(state) : peerServices(state, cluster);
}

function* ownServices({ view, rules }: SyncState): Iterable<SiteService> {
  for (const { service, natives } of view.services()) {
    if (natives.size === 0) continue;
    const { rename, endpoints, included, offeredTo } = rules.exportVerdict(service);
    yield {
      serviceId: service.serviceId,
      here: service,
      exported: rename?.(service, '') ?? service,
      instances: natives.size,
      isRestricted: !included || offeredTo !== undefined,
      *providers() {
        for (const native of natives.values()) yield providerUnder(endpoints, native);
      },
    };
  }
}

function* peerServices({ peers, desired }: SyncState, cluster: string): Iterable<SiteService> {
  for (const source of peers.all.get(cluster)?.services() ?? []) {
    const contribution = desired.contributionOf(source);
    const { serviceId, instances } = source;
    if (contribution === undefined || instances.size === 0) continue;
    const { service: here, exported, verdict } = contribution;
    yield {
      serviceId,
      here,
      exported,
      instances: instances.size,
      *providers() {
        for (const each of instances.values()) {
          yield providerUnder(verdict.endpoints, payloadOf(each, serviceId));
        }
      },
    };
  }
}

function providerUnder(rewrites: readonly EndpointRewrite[], instance: Instance): Provider {
  return providerOf(instance, rewriteEndpoints(instance, rewrites).endpoints);
}
