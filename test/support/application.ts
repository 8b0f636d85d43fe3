// Plays the applications of one registry. Like those with an SDK, they register, renew their leases, change and
// leave, and know nothing about syncers. The registry must hold exactly what they registered.

import { every, systemClock, type Clock } from '../../daemon/support/clock.ts';
import { sortedJson, type FoundInstance, type RegistryContent } from './checker/read-registry.ts';
import { nativesOf } from './checker/compare.ts';
import { httpCall } from './checker/http-call.ts';

/** The client name of these applications in the history of a lab. */
export const applicationAgent = 'application';

export interface InstanceWish {
  readonly instanceId?: string;
  readonly endpoints?: readonly string[];
  readonly hostName?: string;
  readonly status?: string;
  readonly properties?: Readonly<Record<string, string>>;
  readonly healthCheck?: object;
  readonly dataCenterInfo?: object;
}

export interface ServiceWish {
  readonly serviceName: string;
  readonly appId?: string;
  readonly version?: string;
  readonly environment?: string;
  readonly alias?: string;
  readonly description?: string;
  readonly level?: string;
  readonly properties?: Readonly<Record<string, string>>;
  readonly tags?: Readonly<Record<string, string>>;
  readonly framework?: object;
  readonly registerBy?: string;
  readonly paths?: readonly object[];
  readonly schemas?: readonly { schemaId: string; summary: string; schema: string }[];
}

interface LedgerEntry {
  readonly serviceId: string;
  readonly instanceId: string;
  wish: InstanceWish;
}

export interface Applications {
  readonly url: string;
  /** Registers a service with its schemas and tags, and returns its id. */
  service(wish: ServiceWish): Promise<string>;
  /** Registers an instance, keeps renewing its lease, and returns its id. */
  instance(serviceId: string, wish?: InstanceWish): Promise<string>;
  setStatus(serviceId: string, instanceId: string, status: string): Promise<void>;
  setProperties(
    serviceId: string,
    instanceId: string,
    properties: Record<string, string>,
  ): Promise<void>;
  remove(serviceId: string, instanceId: string): Promise<void>;
  /** Renews all leases now. Never rejects. */
  renew(): Promise<void>;
  /** Stops renewing the lease, so that it expires. */
  abandon(serviceId: string, instanceId: string): void;
  /** Returns the ids (`serviceId/instanceId`) of the running instances. */
  ids(): readonly string[];
  /** Returns the differences between the registry and what they registered. */
  differences(content: RegistryContent): readonly string[];
  /** Registers again what the registry has lost, as SDKs do after a refused renewal. By default, all instances. */
  reviveLost(instanceIds?: readonly string[]): Promise<void>;
  stop(): void;
}

/** Returns an empty set of applications for the registry at `url`. Their leases are renewed every `renewMs`. */
export function startApplications(
  url: string,
  renewMs = 5_000,
  clock: Clock = systemClock,
): Applications {
  const base = `${url}/v4/default/registry`;
  const ledger = new Map<string, LedgerEntry>();
  const wishes = new Map<string, ServiceWish>();

  const renew = async (): Promise<void> => {
    const instances = [...ledger.values()].map(({ serviceId, instanceId }) => ({
      serviceId,
      instanceId,
    }));
    if (instances.length === 0) return;
    // Tests stop registries and make them lose data, so a failed renewal is no error here.
    await call('PUT', `${base}/heartbeats`, { instances }).catch(() => undefined);
  };
  const timer = every(clock, renewMs, () => void renew());

  const post = async (entry: LedgerEntry): Promise<string> => {
    const { serviceId, instanceId, wish } = entry;
    const answer = await call('POST', `${base}/microservices/${serviceId}/instances`, {
      instance: {
        hostName: 'host',
        endpoints: ['rest://10.1.2.3:8080'],
        healthCheck: { mode: 'push', interval: 30, times: 3 },
        ...wish,
        ...(instanceId === '' ? {} : { instanceId }),
      },
    });
    return (answer as { instanceId: string }).instanceId;
  };
  const registerService = async (wish: ServiceWish): Promise<string> => {
    const { schemas, tags, ...service } = wish;
    const answer = await call('POST', `${base}/microservices`, {
      service: {
        appId: 'default',
        version: '1.0.0',
        ...service,
        schemas: schemas?.map(({ schemaId }) => schemaId),
      },
      ...(tags === undefined ? {} : { tags }),
    });
    const { serviceId } = answer as { serviceId: string };
    if (schemas !== undefined)
      await call('POST', `${base}/microservices/${serviceId}/schemas`, { schemas });
    return serviceId;
  };
  const at = (serviceId: string, instanceId: string): string =>
    `${base}/microservices/${serviceId}/instances/${instanceId}`;
  const change = (serviceId: string, instanceId: string, wish: InstanceWish): void => {
    const entry = ledger.get(`${serviceId}/${instanceId}`);
    if (entry !== undefined) entry.wish = { ...entry.wish, ...wish };
  };

  return {
    url,
    async service(wish) {
      const serviceId = await registerService(wish);
      wishes.set(serviceId, wish);
      return serviceId;
    },
    async instance(serviceId, wish = {}) {
      const instanceId = await post({ serviceId, instanceId: wish.instanceId ?? '', wish });
      ledger.set(`${serviceId}/${instanceId}`, { serviceId, instanceId, wish });
      return instanceId;
    },
    async setStatus(serviceId, instanceId, status) {
      await call('PUT', `${at(serviceId, instanceId)}/status?value=${status}`);
      change(serviceId, instanceId, { status });
    },
    async setProperties(serviceId, instanceId, properties) {
      await call('PUT', `${at(serviceId, instanceId)}/properties`, { properties });
      change(serviceId, instanceId, { properties });
    },
    async remove(serviceId, instanceId) {
      ledger.delete(`${serviceId}/${instanceId}`);
      await call('DELETE', at(serviceId, instanceId));
    },
    renew,
    abandon: (serviceId, instanceId) => void ledger.delete(`${serviceId}/${instanceId}`),
    ids: () => [...ledger.keys()],
    differences(content) {
      const found = new Map<string, FoundInstance>(
        nativesOf(content).map((one) => [`${one.serviceId}/${one.instanceId}`, one]),
      );
      const differences: string[] = [];
      for (const [id, { wish }] of ledger) {
        const native = found.get(id);
        found.delete(id);
        if (native === undefined) differences.push(`${id} is gone`);
        else differences.push(...wishDifferences(id, wish, native));
      }
      return [...differences, ...[...found.keys()].map((id) => `no application registered ${id}`)];
    },
    async reviveLost(instanceIds) {
      const ids = new Map<string, string>();
      for (const [serviceId, wish] of wishes) ids.set(serviceId, await registerService(wish));
      for (const [id, entry] of [...ledger]) {
        if (instanceIds?.includes(entry.instanceId) === false) continue;
        const serviceId = ids.get(entry.serviceId) ?? entry.serviceId;
        await post({ ...entry, serviceId });
        if (serviceId === entry.serviceId) continue;
        ledger.delete(id);
        ledger.set(`${serviceId}/${entry.instanceId}`, { ...entry, serviceId });
      }
    },
    stop: () => timer.cancel(),
  };
}

function wishDifferences(id: string, wish: InstanceWish, native: FoundInstance): readonly string[] {
  const said: Record<string, unknown> = { properties: {}, status: 'UP', ...wish };
  const held: Record<string, unknown> = { ...native };
  if (isRaised(said.healthCheck, held.healthCheck)) said.healthCheck = held.healthCheck;
  return Object.keys(said)
    .filter(
      (field) => field !== 'instanceId' && sortedJson(said[field]) !== sortedJson(held[field]),
    )
    .map(
      (field) => `${id}: ${field} is ${sortedJson(held[field])}, not ${sortedJson(said[field])}`,
    );
}

/** ServiceCenter 2.x raises health checks to its minimum (5 s, 3 times), even those of native instances. */
function isRaised(said: unknown, held: unknown): boolean {
  type Check = Readonly<Record<'interval' | 'times', number>>;
  const [wished, has] = [said, held] as [Check | undefined, Check | undefined];
  return (
    wished !== undefined &&
    has !== undefined &&
    (wished.interval < 5 || wished.times < 3) &&
    has.interval === Math.max(5, wished.interval) &&
    has.times === Math.max(3, wished.times)
  );
}

async function call(method: string, url: string, body?: object): Promise<unknown> {
  const { status, text } = await httpCall(method, url, {
    headers: {
      'content-type': 'application/json',
      'x-domain-name': 'default',
      'x-lab-client': applicationAgent,
    },
    // Very long, because a thousand concurrent calls take a while on a busy machine.
    limitMs: 60_000,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  if (status !== 200) throw new Error(`${method} ${url}: ${status} ${text}`);
  return text === '' ? {} : JSON.parse(text);
}
