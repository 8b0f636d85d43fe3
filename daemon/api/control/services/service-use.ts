// Who calls a service here, and under which name consumers find it at each site. Only a site knows its own names,
// because its import rules and its kind of registry decide them.

import type { ServiceUse, SiteNames } from '../../../../proto/gen/syncer/control/v1/service.ts';
import type {
  ConsumerNames,
  ConsumerNamesRequest,
} from '../../../../proto/gen/syncer/replication/v1/replication.ts';
import { serviceKeyText, versionlessKey, type ServiceKey } from '../../../model/service.ts';
import type { OriginCounts, Presence } from '../../../model/service-presence.ts';
import { isOfferedTo } from '../../../sync/rules/rules.ts';
import type { SyncEngine } from '../../../sync/types.ts';
import { askCallers, callersAmong } from '../callers.ts';
import type { ControlBackend } from '../ports.ts';

interface UseSources extends Pick<ControlBackend, 'consumersOf' | 'consumerNames'> {
  readonly engine: Pick<SyncEngine, 'presence' | 'services' | 'siteServices'>;
}

const timeoutMs = 3_000;
/** Each costs a connection. The names at further sites stay unknown. */
const maxAskedSites = 32;

export async function serviceUse(
  sources: UseSources,
  id: string,
  signal: AbortSignal,
): Promise<ServiceUse> {
  const isMeant = (key: ServiceKey): boolean => versionlessKey(key) === id;
  const presence = sources.engine.presence(isMeant);
  const { site: own, peers, current, services } = presence;
  const versions = services.filter(({ key }) => isMeant(key));
  const origins = versions.flatMap((version) => version.origins);
  const namesAt = async (site: string): Promise<SiteNames> => {
    if (site === own)
      return { site, ...consumerNames(sources.engine, own, requestOf(own, origins)) };
    // Even the id of a service that is withheld from a site must not get there.
    const offered = origins.filter((origin) => isKnownAt(site, origin, presence));
    if (offered.length === 0) return { site, names: [] };
    const answer = sources.consumerNames(site, requestOf(own, offered), timeoutMs);
    return { site, ...(await answer.catch(() => ({ names: [] }))) };
  };
  const refs = versions
    .filter(({ serviceId }) => serviceId !== '' && current.has(own))
    .map(({ key: { domain, project }, serviceId }) => ({ domain, project, serviceId }));
  const asked = [own, ...peers.filter((peer) => current.has(peer)).slice(0, maxAskedSites)];
  const [consumers, names] = await Promise.all([
    askCallers(sources, refs, timeoutMs, signal),
    Promise.all(asked.map(namesAt)),
  ]);
  return {
    callers: callersAmong(
      consumers,
      refs.map(({ serviceId }) => serviceId),
    ),
    names: names.filter((each) => each.names.length > 0),
  };
}

function isKnownAt(site: string, origin: OriginCounts, presence: Presence): boolean {
  if (origin.site === presence.site) {
    return origin.leftOut < origin.registered && isOfferedTo(site, origin.offeredTo);
  }
  return origin.site === site || !presence.limited.has(origin.site);
}

function requestOf(site: string, origins: readonly OriginCounts[]): ConsumerNamesRequest {
  return {
    site,
    origins: origins.map((each) => ({ site: each.site, serviceIds: [...each.serviceIds] })),
  };
}

/** Answers for the site `own`. Another site does not learn a name that an export rule replaces. */
export function consumerNames(
  engine: Pick<SyncEngine, 'siteServices'>,
  own: string,
  { site: asker, origins }: ConsumerNamesRequest,
): ConsumerNames {
  const names = new Set<string>();
  for (const [origin, parts] of Map.groupBy(origins, ({ site }) => site)) {
    const ids = new Set(parts.flatMap(({ serviceIds }) => serviceIds));
    for (const service of engine.siteServices(origin)) {
      if (!ids.has(service.serviceId)) continue;
      const isReplaced =
        origin === own && serviceKeyText(service.here) !== serviceKeyText(service.exported);
      if (asker !== own && (isReplaced || service.isVisibleTo?.(asker) !== true)) continue;
      const name = service.consumerName?.() ?? (origin === own ? service.here.name : '');
      if (name !== '') names.add(name);
    }
  }
  return { names: [...names].sort() };
}
