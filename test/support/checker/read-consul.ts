// Reads the contents of a Consul in the format of the checker. It shares no code with the
// product. daemon/registry/fields.md documents the keys.

import { placeIn } from './common-words.ts';
import { addService, serviceSaidBy } from './implied-services.ts';
import {
  getJson,
  type FoundInstance,
  type FoundService,
  type RegistryContent,
} from './read-registry.ts';

type Json = Record<string, any>;
type Texts = Readonly<Record<string, string>>;

/** Keys of the syncer that are not properties of the instance. The keys of the stamp are properties. */
const ownKeys = new Set(
  [
    ...['model', 'endpoints', 'host', 'status', 'health', 'data-center', 'service-content', 'more'],
    ...['app', 'service', 'version', 'environment', 'domain', 'project', 'tagged'],
  ].map((key) => `syncer-${key}`),
);

/** Reads all services whose names begin with `prefix`, except Consul's own. */
export async function readConsul(url: string, prefix = ''): Promise<RegistryContent> {
  const names = await getJson(`${url}/v1/catalog/services?consistent`, {});
  const services = new Map<string, FoundService>();
  const instances: FoundInstance[] = [];
  const found = new Map<string, Json[]>();
  const left = Object.keys(names)
    .filter((each) => each !== 'consul' && each.startsWith(prefix))
    .values();
  // On a busy machine, one call after the other would take longer than the delays that are looked for.
  await Promise.all(
    Array.from({ length: 16 }, async () => {
      for (const name of left) {
        const path = `/v1/health/service/${encodeURIComponent(name)}?consistent`;
        found.set(name, (await getJson(url + path, {})) as unknown as Json[]);
      }
    }),
  );
  for (const name of Object.keys(names)) {
    for (const raw of found.get(name) ?? []) {
      const meta: Texts = raw.Service.Meta ?? {};
      const content = whole(meta, 'syncer-service-content');
      const service = serviceSaidBy(meta, { name, usualName: name, content });
      addService(services, service);
      instances.push(instanceOf(raw, meta, service.serviceId));
    }
  }
  return { services, instances, isConsul: true };
}

function instanceOf(
  { Node, Service, Checks }: Json,
  meta: Texts,
  serviceId: string,
): FoundInstance {
  const isWritten = meta['syncer-model'] !== undefined;
  const endpoints = whole(meta, 'syncer-endpoints');
  const host: string = Service.Address === '' ? Node.Address : Service.Address;
  const tls = meta.secure === 'true' ? '?sslEnabled=true' : '';
  const bad = (Checks as Json[]).filter(({ Status }) => Status === 'critical');
  const maintained = bad.some(({ CheckID }) => /^_(node|service)_maintenance/.test(CheckID));
  const nativeStatus = maintained ? 'OUTOFSERVICE' : 'DOWN';
  const { Passing = 1, Warning = 1 } = Service.Weights ?? {};
  const tags: string[] = Service.Tags ?? [];
  const fields: Texts = {
    ...(tags.length === 0 ? {} : { 'consul-tags': JSON.stringify(tags) }),
    ...(Passing === 1 && Warning === 1 ? {} : { 'consul-weights': `${Passing}/${Warning}` }),
  };
  return {
    serviceId,
    instanceId: isWritten
      ? (Service.ID as string).slice(serviceId.length + 1)
      : `${Service.ID}@${Node.Node}`,
    endpoints:
      endpoints !== undefined
        ? (JSON.parse(endpoints) as string[])
        : Service.Port > 0
          ? [`rest://${host}:${Service.Port}${tls}`]
          : [],
    hostName: whole(meta, 'syncer-host') ?? Node.Node,
    status: bad.length === 0 ? 'UP' : (meta['syncer-status'] ?? nativeStatus),
    properties: isWritten
      ? {
          ...Object.fromEntries(Object.entries(meta).filter(([key]) => !isOwn(key))),
          ...(JSON.parse(whole(meta, 'syncer-more') ?? '{}') as Texts),
        }
      : { ...fields, ...meta },
    healthCheck: {},
    dataCenterInfo: isWritten
      ? placeIn(whole(meta, 'syncer-data-center'))
      : { name: Node.Datacenter, region: Node.Datacenter, availableZone: Node.Datacenter },
    revision: String(Service.ModifyIndex),
  };
}

/** Returns a text, which is stored in numbered pieces if it is long. */
function whole(meta: Texts, key: string): string | undefined {
  let text = meta[key];
  for (let piece = 1; text !== undefined; piece += 1) {
    const next = meta[`${key}-${piece}`];
    if (next === undefined) break;
    text += next;
  }
  return text;
}

function isOwn(key: string): boolean {
  return ownKeys.has(key) || key === 'secure' || ownKeys.has(key.replace(/-\d{1,2}$/, ''));
}
