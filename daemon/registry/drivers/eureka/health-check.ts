// The health check of one server. Eureka has no revision, and its lists are cached. So a server is stale if it has
// missed the latest registration or deregistration in another server's delta, by a lookup past the cache.

import type { HealthCheck } from '../../servers/health-checks.ts';
import { createApi, isUnreachableId, type EurekaApi } from './api.ts';
import type { EurekaClient } from './client.ts';
import { isCopy } from './codec.ts';
import type { EurekaAddress, EurekaSettings } from './options.ts';
import { keyOf, type EurekaInstance, type Listing } from './wire.ts';

/** The latest changes of applications at one server. They are kept when its delta has dropped them. */
interface Latest {
  readonly came?: EurekaInstance | undefined;
  readonly left?: EurekaInstance | undefined;
  /** By `keyOf`. */
  readonly removed: ReadonlySet<string>;
}

export function createHealthCheck(
  client: Pick<EurekaClient, 'call'>,
  settings: EurekaSettings,
): HealthCheck<EurekaAddress> {
  const latest = new Map<EurekaAddress, Latest>();
  const apiAt = (address: EurekaAddress): EurekaApi =>
    createApi(
      { address, call: (call) => client.call({ ...call, address, use: 'check' }) },
      settings,
    );

  /** Notes what a server has seen last, as far as that still holds there. */
  const update = async (address: EurekaAddress, entries: Listing['entries']): Promise<Latest> => {
    const natives = entries.filter(
      ({ instance }) => !isCopy(instance) && !isUnreachableId(instance.id),
    );
    const gone = natives
      .filter(({ action }) => action === 'DELETED')
      .map(({ instance }) => instance);
    const there = natives
      .filter(({ action }) => action !== 'DELETED')
      .map(({ instance }) => instance);
    const before = latest.get(address);
    const came = newestOf(there) ?? before?.came;
    const left = newestOf(gone.filter(({ cancelled }) => cancelled === true)) ?? before?.left;
    const next = {
      came: (await has(apiAt(address), came)) === true ? came : undefined,
      left: (await has(apiAt(address), left)) === false ? left : undefined,
      removed: new Set([...gone, ...(left ? [left] : [])].map(keyOf)),
    };
    latest.set(address, next);
    return next;
  };

  return async (address) => {
    // Those of the round before have had time to arrive.
    const others = [...latest].filter(([each]) => each !== address);
    const api = apiAt(address);
    const delta = await api.delta(true);
    // A server without deltas may be starting, and then refuses its lists too.
    const answer = delta.ok && !delta.value ? await api.application('SYNCER-HEALTH-CHECK') : delta;
    if (!answer.ok) {
      latest.delete(address);
      return answer;
    }
    const { removed } = await update(address, (delta.ok ? delta.value?.entries : undefined) ?? []);
    for (const [other, { came, left }] of others) {
      // The other server is asked again, because the application may have restarted since.
      const lacksArrival =
        came !== undefined &&
        !removed.has(keyOf(came)) &&
        (await has(api, came)) === false &&
        (await has(apiAt(other), came)) === true;
      const lacksDeparture =
        (await has(api, left, true)) === true && (await has(apiAt(other), left)) === false;
      if (lacksArrival || lacksDeparture) return { ok: true, value: { isBehind: true } };
    }
    return { ok: true, value: {} };
  };
}

/** Returns `undefined` if that is unknown. With `isExact`, a later registration with the same id does not count. */
async function has(
  api: EurekaApi,
  instance: EurekaInstance | undefined,
  isExact = false,
): Promise<boolean | undefined> {
  if (instance === undefined) return undefined;
  const found = await api.instance(instance.app, instance.id);
  if (!found.ok) return undefined;
  return found.value !== undefined && (!isExact || found.value.lastDirty <= instance.lastDirty);
}

function newestOf([first, ...rest]: readonly EurekaInstance[]): EurekaInstance | undefined {
  return rest.reduce((a, b) => ((b.registeredMs ?? 0) > (a?.registeredMs ?? 0) ? b : a), first);
}
