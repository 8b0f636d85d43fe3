// The services that applications have registered at one site, for the report of a move. Rules hide none of them.

import type { CopiedService, Provider, SiteService } from '../../model/move.ts';
import type { EndpointRewrite } from '../../model/rules.ts';
import {
  serviceKeyText,
  serviceTitle,
  type Instance,
  type Service,
  type ServiceKey,
} from '../../model/service.ts';
import { isAlias } from '../../model/stamp.ts';
import { qualifiedName } from '../../registry/codec/consumer-view.ts';
import { dubboServiceKey } from '../../registry/codec/dubbo/metadata.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { lowersCase } from '../plan/lookup-names.ts';
import type { SyncState } from '../plan/state.ts';
import { providerOf } from '../plan/twins.ts';
import { nameText } from '../rules/former-names.ts';
import { rewriteEndpoints } from '../rules/rewrites.ts';
import { isUncallable } from '../rules/routed-copy.ts';
import { isOfferedTo } from '../rules/rules.ts';
import { payloadOf } from './rows.ts';

/** Yields the services of this site, or those that a peer exports. Services without instances are left out. */
export function siteServices(state: SyncState, site: string): Iterable<SiteService> {
  return site === state.cluster ? ownServices(state) : peerServices(state, site);
}

/** Returns the services that have copies here, except those of closed sites. */
export function copiedServices({ view, peers }: SyncState): readonly CopiedService[] {
  return [...view.services()].flatMap(({ service: here, copies }) => {
    const open = [...copies.values()].flatMap(({ instance, stamp }) => {
      const peer = peers.originOf(stamp.originCluster);
      if (isAlias(instance) || peer?.isClosed !== false) return [];
      return { site: peer.cluster, serviceId: stamp.originService, instance };
    });
    const byOrigin = Map.groupBy(open, ({ site, serviceId }) => `${site}\n${serviceId}`);
    return [...byOrigin.values()].flatMap((group) => {
      const { 0: first, length } = group;
      if (first === undefined) return [];
      const uncallable = group.filter(({ instance }) => isUncallable(instance)).length;
      return { site: first.site, serviceId: first.serviceId, here, copies: length, uncallable };
    });
  });
}

function* ownServices({ view, rules, driver }: SyncState): Iterable<SiteService> {
  const { former } = rules;
  const own = [...view.services()].filter(({ natives }) => natives.size > 0);
  const known = own.map(({ service }) => former.known(service));
  const provided = new Set(known.flatMap((key) => [nameText(key), serviceKeyText(key)]));
  for (const [index, { service, natives }] of own.entries()) {
    const verdict = rules.exportVerdict(service);
    const { rename, endpoints, included, offeredTo } = verdict;
    const name = known[index] ?? service;
    const isMissing = (other: ServiceKey): boolean =>
      !provided.has(nameText(other) === nameText(name) ? serviceKeyText(other) : nameText(other));
    yield {
      serviceId: service.serviceId,
      here: service,
      exported: rename?.(service, '') ?? service,
      instances: natives.size,
      isRestricted: !included || offeredTo !== undefined,
      isVisibleTo: (site) => included && isOfferedTo(site, offeredTo),
      withheldBy: (site) =>
        [...natives.values()].flatMap((native) => {
          const choice = verdict.choose?.(native, service) ?? verdict;
          if (!choice.included) return choice.ruleName;
          return isOfferedTo(site, offeredTo) ? [] : verdict.ruleName;
        }),
      // At a Kubernetes, the view of the driver has the namespace of the copies.
      consumerName: () =>
        lowersCase(driver.kind) ? undefined : consumerName(driver, service, natives.values()),
      alternatives: former.alternativesOf(service).filter(isMissing).map(serviceTitle),
      // Copies of Dubbo are in the default group, whatever their app.
      hasOtherApp:
        former.versionsOf(service).length > 0 &&
        service.app !== (dubboServiceKey in name.properties ? defaultKey.app : name.app),
      *providers() {
        for (const native of natives.values()) yield providerUnder(endpoints, native);
      },
    };
  }
}

function* peerServices(
  { peers, desired, view, driver }: SyncState,
  siteName: string,
): Iterable<SiteService> {
  for (const source of peers.all.get(siteName)?.services() ?? []) {
    const contribution = desired.contributionOf(source);
    const { serviceId, instances } = source;
    if (contribution === undefined || instances.size === 0) continue;
    const { service: here, exported, verdict, keyText, spelling } = contribution;
    yield {
      serviceId,
      here,
      exported,
      instances: instances.size,
      isVisibleTo: (site) => site === siteName || contribution.peer.health.limited !== true,
      consumerName() {
        const copies = Array.from(
          view.byKey(keyText)?.copies.values() ?? [],
          ({ instance }) => instance,
        );
        return consumerName(
          driver,
          spelling?.toLowerCase() === here.name ? { ...here, name: spelling } : here,
          copies,
        );
      },
      *providers() {
        for (const each of instances.values()) {
          yield providerUnder(verdict.endpoints, payloadOf(each, serviceId));
        }
      },
    };
  }
}

function consumerName(
  driver: SyncState['driver'],
  service: Service,
  [instance]: Iterable<Instance>,
): string | undefined {
  return instance && (driver.consumerView?.(instance, service).name ?? qualifiedName(service));
}

function providerUnder(rewrites: readonly EndpointRewrite[], instance: Instance): Provider {
  return providerOf(instance, rewriteEndpoints(instance, rewrites).endpoints);
}
