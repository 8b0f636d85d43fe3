// Looks up instances that are no longer listed, at every server that answers. registry/informer/view-removals.ts
// decides whether they are gone. This file allows for the delay with which the servers of a cluster
// learn of a write.

import type { Clock } from '../../../support/clock.ts';
import { askAllBehind } from '../../http/load-balancer.ts';
import { eachLimited } from '../../each-limited.ts';
import { instanceKey } from '../../codec/instance-fields.ts';
import type { Look } from '../../informer/view-removals.ts';
import type { Result, RegistryError } from '../../result.ts';
import type { InstanceRef } from '../../driver.ts';
import type { NacosApi } from './api.ts';
import { idOf } from './codec.ts';
import { withoutShadowed, type Entry } from './mirror.ts';
import type { NacosAddress } from './options.ts';
import { replicationLagMs } from './cluster-reader.ts';
import type { NacosInstance, ServiceLocation } from './wire.ts';

/** Services that are looked up in parallel. */
const parallel = 6;
/** If all answers have contained an instance for this long, the servers agree on it again. */
const agreedAfterMs = 60_000;

export interface SecondLook {
  readonly look: Look<Entry>;
  /**
   * Whether a decision waits for another server to learn of a change, so that the next round should
   * start soon.
   */
  readonly isLagging: boolean;
  /** Notes new or changed instances, because other servers may not know them yet. */
  noteNews(instances: readonly Pick<InstanceRef, 'serviceId' | 'instanceId'>[]): void;
}

export interface SecondLookParts {
  readonly api: Pick<NacosApi, 'service'>;
  readonly clock: Clock;
  /** Returns the servers that are not in use. */
  others(): readonly NacosAddress[];
  /** Whether the address in use may be that of several servers. */
  isCommonAddress(): boolean;
  /** Called with instances that exist but are not listed. */
  found(instances: readonly NacosInstance[]): void;
}

export function createSecondLook(parts: SecondLookParts): SecondLook {
  const { api, clock } = parts;
  /** Since when instances have been listed only by another server, by key. */
  let elsewhereSince: ReadonlyMap<string, number> = new Map();
  /** When an instance was first and last in only some answers from a common address, by key. */
  const patchyTimes = new Map<string, { readonly sinceMs: number; readonly lastMs: number }>();
  /** When instances were last reported as new or changed, by `instanceKey`. */
  const news = new Map<string, number>();
  let isLagging = false;

  const list = async (
    location: ServiceLocation,
    how: { readonly address?: NacosAddress } = {},
  ): Promise<Result<ReadonlyMap<string, NacosInstance>>> => {
    const listed = await api.service(location, how);
    if (!listed.ok) return listed;
    const own = withoutShadowed(listed.value).map((each) => [idOf(each), each] as const);
    return { ok: true, value: new Map(own) };
  };

  /** Asks every server for the services of `entries`, each service once. */
  const ask = async (entries: readonly Entry[]) => {
    const absent: Entry[] = [];
    const elsewhere: Entry[] = [];
    const patchy: Entry[] = [];
    const present: NacosInstance[] = [];
    let trouble: RegistryError | undefined;
    const services = Map.groupBy(entries, ({ location }) => JSON.stringify(location));
    await eachLimited([...services.values()], parallel, async (members) => {
      const location = members[0]?.location;
      if (location === undefined) return;
      const here = await list(location);
      if (!here.ok) {
        trouble = here.error;
        return;
      }
      const missing = members.filter(({ instanceId }) => {
        const there = here.value.get(instanceId);
        if (there !== undefined) present.push(there);
        return there === undefined;
      });
      if (missing.length === 0) return;
      const there = new Set<string>();
      for (const address of parts.others()) {
        const other = await list(location, { address });
        if (other.ok) for (const id of other.value.keys()) there.add(id);
      }
      // Copies are written so that every server learns of them.
      const sought = missing.filter(({ from }) => from === undefined && parts.isCommonAddress());
      const lists = await askAllBehind(
        () => list(location),
        (all) => sought.every(({ instanceId }) => all.some((each) => each.has(instanceId))),
      );
      if (!lists.ok) {
        trouble = lists.error;
        return;
      }
      for (const entry of missing) {
        const [behind] = lists.value.flatMap((each) => each.get(entry.instanceId) ?? []);
        if (behind === undefined) (there.has(entry.instanceId) ? elsewhere : absent).push(entry);
        else {
          present.push(behind);
          patchy.push(entry);
        }
      }
    });
    parts.found(present);
    for (const { key } of absent) patchyTimes.delete(key);
    return { absent, elsewhere, patchy, trouble };
  };

  return {
    get isLagging() {
      return isLagging;
    },

    async look(entries, isNoted) {
      const nowMs = clock.monotonicMs();
      const asked = await ask(entries);
      if (isNoted === undefined) return asked;
      const isOld = (entry: Entry): boolean =>
        nowMs - (news.get(instanceKey(entry)) ?? -Infinity) >= replicationLagMs;
      const absent = asked.absent.filter(isOld);
      for (const [key, { lastMs }] of patchyTimes) {
        if (nowMs - lastMs > agreedAfterMs) patchyTimes.delete(key);
      }
      // At first, this may be a removal that has not reached every server.
      const leaving = asked.patchy.filter((entry) => {
        const sinceMs = patchyTimes.get(entry.key)?.sinceMs ?? nowMs;
        if (isOld(entry)) patchyTimes.set(entry.key, { sinceMs, lastMs: nowMs });
        return nowMs - sinceMs < replicationLagMs;
      });
      const sinceMs = ({ key }: Entry): number => elsewhereSince.get(key) ?? nowMs;
      const lagging = asked.elsewhere.filter(
        (entry) => !isNoted(entry) && nowMs - sinceMs(entry) < replicationLagMs,
      );
      elsewhereSince = new Map(lagging.map((entry) => [entry.key, sinceMs(entry)]));
      isLagging = lagging.length + leaving.length > 0 || absent.length < asked.absent.length;
      const elsewhere = asked.elsewhere.filter((entry) => !elsewhereSince.has(entry.key));
      return { ...asked, absent, elsewhere };
    },

    noteNews(instances) {
      const nowMs = clock.monotonicMs();
      for (const [ids, atMs] of news) {
        if (nowMs - atMs < replicationLagMs) break;
        news.delete(ids);
      }
      for (const instance of instances) {
        news.delete(instanceKey(instance));
        news.set(instanceKey(instance), nowMs);
      }
    },
  };
}
