// A 2.x that stores its data in a MongoDB (servicecenter.md §19). It keeps no instance for long without a heartbeat, may
// answer a registration before it has stored it, and stores an id twice if it is registered twice in that time.

import type { Instance } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import type { ServiceCenterApi } from './api.ts';
import { nobody, type Capabilities } from './capabilities.ts';
import type { Tenant } from './options.ts';

/** An index of the database removes instances after this time without a heartbeat, whatever their lease. */
const longestLeaseSeconds = 300;
/** Only in what the source reports. It makes the engine write the copy again. */
const duplicateMark = { 'syncer-stored-twice': 'true' };

export class MongoDb {
  /** Whether the last server that was asked uses one. */
  isUsed = false;
  readonly #api: Pick<ServiceCenterApi, 'raw'>;
  readonly #capabilities: () => Capabilities | undefined;
  #detection: { readonly server: Capabilities; readonly done: Promise<void> } | undefined;
  readonly #duplicates = new Set<string>();

  constructor(api: Pick<ServiceCenterApi, 'raw'>, capabilities: () => Capabilities | undefined) {
    this.#api = api;
    this.#capabilities = capabilities;
  }

  get longestLeaseSeconds(): number | undefined {
    return this.isUsed ? longestLeaseSeconds : undefined;
  }

  get findings(): Readonly<Record<string, string>> {
    const database = `MongoDB: copies end ${longestLeaseSeconds} s after the last renewal`;
    return this.isUsed ? { database } : {};
  }

  /**
   * Asks each 2.x once, with a heartbeat for an unknown instance, whose error names the database. The service must exist,
   * because a server with logins refuses the request otherwise.
   */
  detect(tenant: Tenant, serviceId: string, signal: AbortSignal): Promise<void> | undefined {
    const server = this.#capabilities();
    if (server?.batchHeartbeat === '1.x') this.isUsed = false;
    if (server?.batchHeartbeat !== '2.x') return undefined;
    if (this.#detection?.server === server) return this.#detection.done;
    const ask = async (): Promise<void> => {
      const instances = [{ serviceId, instanceId: nobody }];
      const body = JSON.stringify({ instances });
      const answer = await this.#api
        .raw(tenant, 'PUT', '/registry/heartbeats', body, signal)
        .catch(() => undefined);
      if (answer?.kind === 'ok')
        this.isUsed = JSON.stringify(answer.body ?? '').includes('mongo: ');
      else this.#detection = undefined;
    };
    this.#detection = { server, done: ask() };
    return this.#detection.done;
  }

  /**
   * Returns the instances of an answer, with `undefined` in place of each repeated id. Copies that are repeated are marked.
   * The first answers come before the database is known, so every 2.x is checked.
   */
  withoutDuplicates(instances: readonly Instance[]): readonly (Instance | undefined)[] {
    if (instances.length < 2 || this.#capabilities()?.batchHeartbeat !== '2.x') return instances;
    if (new Set(instances.map(({ instanceId }) => instanceId)).size === instances.length)
      return instances;
    const keyOf = ({ serviceId, instanceId }: Instance): string => `${serviceId}/${instanceId}`;
    const byId = Map.groupBy(instances, keyOf);
    return instances.map((instance) => {
      const [first, second] = byId.get(keyOf(instance)) ?? [];
      if (instance !== first) return undefined;
      if (second === undefined || readInstanceStamp(first.properties) === undefined) return first;
      this.#duplicates.add(first.instanceId);
      return { ...first, properties: { ...first.properties, ...duplicateMark } };
    });
  }

  /** Returns once whether a copy was seen twice. A change would reach only one entry, but a removal removes all. */
  takeDuplicate(copyId: string): boolean {
    return this.#duplicates.delete(copyId);
  }
}
