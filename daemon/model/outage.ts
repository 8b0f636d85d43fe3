// A service of which consumers here find no instance that is UP, although it has or had some.

import { versionlessKey, type ServiceKey } from './service.ts';
import type { OriginCounts, Presence, ServicePresence } from './service-presence.ts';

/** What one site had of a service shortly before its last instance went. */
export interface FormerHome {
  readonly site: string;
  readonly instances: number;
  /** Of the first few. */
  readonly addresses: readonly string[];
  readonly untilMs: number;
}

export interface Outage {
  /** `withoutVersion` of its key, because all versions count as one service. */
  readonly id: string;
  readonly key: ServiceKey;
  /** 0 if it has lost them all. */
  readonly instances: number;
  /** Where the last of them was registered, if it has lost them all. */
  readonly site: string;
  /** Known if it has lost them all, and a syncer of this site saw them go. */
  readonly formerHomes?: readonly FormerHome[] | undefined;
  readonly sinceMs: number;
  /** The registry no longer lists the service. */
  readonly isForgotten?: boolean;
}

/** Returns `shop/orders`, with the environment and tenant if it has its own. */
export function titleOf({ domain, project, environment, app, name }: ServiceKey): string {
  const scopes = [domain, project, environment].filter((one) => one !== '' && one !== 'default');
  return `${app}/${name}${scopes.length === 0 ? '' : ` (${scopes.join(', ')})`}`;
}

/** Marks the services that have lost all instances, and adds those that the registry has forgotten with them. */
export function withLostServices(presence: Presence, outages: readonly Outage[]): Presence {
  const lost = new Map(outages.flatMap((one) => (one.instances === 0 ? [[one.id, one]] : [])));
  if (lost.size === 0) return presence;
  const names = new Set(outages.map(({ key }) => key.name));
  const services = presence.services.map((service): ServicePresence => {
    if (!names.has(service.key.name)) return service;
    const outage = lost.get(versionlessKey(service.key));
    if (outage === undefined) return service;
    lost.delete(outage.id);
    return { ...service, origins: [...service.origins, lastOrigin(outage)] };
  });
  for (const outage of lost.values()) {
    services.push({ key: outage.key, serviceId: '', origins: [lastOrigin(outage)] });
  }
  return { ...presence, services };
}

function lastOrigin({ site }: Outage): OriginCounts {
  return {
    site,
    isLost: true,
    serviceIds: [],
    registered: 0,
    registeredUp: 0,
    found: 0,
    foundUp: 0,
    outdated: 0,
    unreachable: 0,
    leftOut: 0,
    rule: '',
  };
}
