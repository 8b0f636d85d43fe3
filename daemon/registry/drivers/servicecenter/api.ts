// The calls of ServiceCenter's v4 API that the driver uses (servicecenter.md §3 to §8). They
// contain no decisions.

import type { Instance, Schema, StringMap } from '../../../model/service.ts';
import type { Consumer } from '../../driver.ts';
import type { Answer } from '../../http/answer.ts';
import { AnswerError, decodedCall, listIn, objectOf, stringAt } from '../../http/json.ts';
import type { Result, RegistryError } from '../../result.ts';
import { createSharedRead } from '../../../support/single-flight.ts';
import { findBodies, noRevision, type AskedName } from './find-bodies.ts';
import { isUnscoped, unchanged, type Call, type Client } from './client.ts';
import type { Tenant } from './options.ts';
import { isAddressable } from './service-id.ts';
import {
  decodeAccessRule,
  decodeInstance,
  decodeInstances,
  decodeSchemas,
  decodeService,
  decodeServices,
  decodeTags,
  type ListedService,
} from './wire.ts';

/** The result of a batch find for one name. */
export type FoundItem =
  | { readonly kind: 'same' }
  | { readonly kind: 'updated'; readonly rev: string; readonly instances: readonly unknown[] }
  | { readonly kind: 'unknown-name' }
  | { readonly kind: 'error'; readonly detail: string };

/** Error codes that decisions depend on (servicecenter.md §2). */
export const codes = {
  invalid: '400001',
  serviceConflict: '400010',
  serviceGone: '400012',
  hasInstances: '400013',
  schemaFixed: '400015',
  schemaMissing: '400016',
  instanceGone: '400017',
  hasConsumers: '400023',
  versionGone: '400026',
  quota: '400100',
  noPermission: '403205',
} as const;

export interface ServiceCenterApi {
  /** The address in use. */
  readonly address: string;
  version(address?: string): Promise<Result<unknown>>;
  /** Returns the server's Prometheus metrics as text. A failure at a given address does not count as one of the registry. */
  metrics(address?: string): Promise<Result<string>>;
  /** Asks a 2.x about the servers that it replicates to. It asks each of them before it answers. */
  replicationHealth(signal: AbortSignal): Promise<Answer>;
  /** Bypasses the cache, because properties and schema ids may be damaged there (§10). */
  listServices(tenant: Tenant, address?: string): Promise<Result<readonly ListedService[]>>;
  /**
   * The same for repeated lists. With `isKnown`, returns `undefined` if the list is the same as the
   * last one.
   */
  listAgain(
    tenant: Tenant,
    isKnown: boolean,
  ): Promise<Result<readonly ListedService[] | undefined>>;
  service(
    tenant: Tenant,
    serviceId: string,
    noCache: boolean,
    signal?: AbortSignal,
    use?: Call['use'],
  ): Promise<Result<ListedService | undefined>>;
  /**
   * Returns the items in the order of `names`. With `rev: '0'`, the server returns everything and
   * bypasses its cache (§7).
   */
  batchFind(
    tenant: Tenant,
    names: readonly AskedName[],
    noCache: boolean,
  ): Promise<Result<readonly FoundItem[]>>;
  /**
   * Returns the instances of one service, bypassing the cache, or `undefined` if the service does
   * not exist.
   */
  instances(
    tenant: Tenant,
    serviceId: string,
    signal?: AbortSignal,
    use?: Call['use'],
    address?: string,
  ): Promise<Result<Instance[] | undefined>>;
  /** Returns the instance with exactly this id, bypassing the cache. */
  instance(
    tenant: Tenant,
    serviceId: string,
    instanceId: string,
    signal?: AbortSignal,
    use?: Call['use'],
  ): Promise<Result<Instance | undefined>>;
  /** Returns the services that have ever asked for this one with their own id, also those without instances. */
  consumers(
    tenant: Tenant,
    serviceId: string,
    signal: AbortSignal,
  ): Promise<Result<readonly Consumer[]>>;
  tags(tenant: Tenant, serviceId: string, signal?: AbortSignal): Promise<Result<StringMap>>;
  /** Returns the blacklist or whitelist. Later versions of 2.x do not have this route. */
  accessRules(
    tenant: Tenant,
    serviceId: string,
    signal?: AbortSignal,
  ): Promise<Result<readonly ReturnType<typeof decodeAccessRule>[]>>;
  schemas(
    tenant: Tenant,
    serviceId: string,
    ids: readonly string[],
    signal?: AbortSignal,
  ): Promise<Result<Schema[]>>;
  /** Returns the registry's own totals of this tenant. This call is harmless (§10). */
  statistics(
    tenant: Tenant,
    address?: string,
  ): Promise<Result<{ readonly services: number; readonly instances: number }>>;
  /** Returns the instance ids under which the registry's servers have registered themselves. */
  serverIds(address: string): Promise<Result<readonly string[]>>;
  /** Returns the `cache` part of the dump, with all domains and projects. */
  dump(signal?: AbortSignal): Promise<Result<Readonly<Record<string, unknown>>>>;
  /** Sends any call below `/v4/{project}`. `path` begins with `/`. */
  raw(
    tenant: Tenant,
    method: Call['method'],
    path: string,
    body?: string,
    signal?: AbortSignal,
    check?: Call['check'],
  ): Promise<Answer>;
}

export function createApi(http: Client): ServiceCenterApi {
  /** By tenant. Callers that need the list at the same time share one request. */
  const lists = new Map<string, () => Promise<Result<readonly ListedService[]>>>();
  const listNow = ({ domain, project }: Tenant): Promise<Result<readonly ListedService[]>> => {
    const key = JSON.stringify([domain, project]);
    const read = lists.get(key) ?? createSharedRead(() => api.listServices({ domain, project }));
    lists.set(key, read);
    return read();
  };

  /** Sends a call below `/v4/{project}`. */
  const send = async (tenant: Tenant, call: Omit<Call, 'domain'>): Promise<Answer> => {
    const path = `/v4/${encodeURIComponent(tenant.project)}${call.path}`;
    const [, id] = /^\/registry\/microservices\/([^/?]+)/.exec(call.path) ?? [];
    // Such a call would reach another route, or another service.
    if (id !== undefined && !isAddressable(decodeURIComponent(id))) {
      const message = `the id '${decodeURIComponent(id)}' cannot be used in a URL`;
      return { kind: 'refused', status: 400, code: codes.invalid, message };
    }
    const answer = await http.call({ domain: tenant.domain, ...call, path });
    if (!isUnscoped(answer) || id === undefined) return answer;
    // The server says the same if it could not look, so the list decides.
    const list = await listNow(tenant);
    if (!list.ok) return list.error;
    return list.value.some(({ serviceId }) => serviceId === decodeURIComponent(id))
      ? { ...answer, status: 500 }
      : { ...answer, status: 400, code: codes.serviceGone };
  };

  const ask = <T>(
    tenant: Tenant,
    call: Omit<Call, 'domain'>,
    decode: (body: unknown) => T,
  ): Promise<Result<T>> =>
    decodedCall(
      (check) => send(tenant, { ...call, check }),
      (body) => decode(body),
    );
  const get = <T>(
    tenant: Tenant,
    path: string,
    more: Partial<Pick<Call, 'large' | 'repeats' | 'signal' | 'address' | 'anonymous' | 'use'>>,
    decode: (body: unknown) => T,
  ): Promise<Result<T>> => ask(tenant, { method: 'GET', path, use: 'read', ...more }, decode);
  const serviceAt = (serviceId: string): string =>
    `/registry/microservices/${encodeURIComponent(serviceId)}`;
  const listPath = '/registry/microservices?noCache=1';
  const bodyOf = findBodies();
  const home: Tenant = { domain: 'default', project: 'default' };
  const instances: ServiceCenterApi['instances'] = async (
    tenant,
    serviceId,
    signal,
    use = 'read',
    address,
  ) => {
    const path = `${serviceAt(serviceId)}/instances?noCache=1`;
    const found = await get(tenant, path, { use, signal, address }, (body) =>
      decodeInstances(objectOf(body ?? {}, 'instances').instances),
    );
    return isRefused(found, codes.serviceGone) ? { ok: true, value: undefined } : found;
  };

  const api: ServiceCenterApi = {
    get address() {
      return http.address;
    },
    async version(address) {
      const path = '/registry/version';
      // The token comes first, so that a login that fails is the error.
      const decode = (body: unknown) => objectOf(body, 'version');
      const version = await get(home, path, { address }, decode);
      if (!isRefused(version, codes.noPermission)) return version;
      return get(home, path, { address, anonymous: true }, decode);
    },
    metrics(address) {
      const call = { path: '/metrics', domain: home.domain, address, anonymous: true, text: true };
      return decodedCall(() => http.call({ method: 'GET', use: 'read', ...call }), String);
    },
    replicationHealth: (signal) =>
      http.call({
        method: 'GET',
        path: '/v1/syncer/health',
        domain: home.domain,
        use: 'read',
        anonymous: true,
        signal,
      }),
    listServices: (tenant, address) =>
      get(tenant, listPath, { large: true, address }, (body) => decodeServices(body, tenant)),
    listAgain: (tenant, isKnown) =>
      get(tenant, listPath, { large: true, repeats: isKnown ? 'again' : 'anew' }, (body) =>
        body === unchanged ? undefined : decodeServices(body, tenant),
      ),
    async service(tenant, serviceId, noCache, signal, use = 'read') {
      const path = `${serviceAt(serviceId)}${noCache ? '?noCache=1' : ''}`;
      const found = await get(tenant, path, { use, signal }, (body) =>
        decodeService(objectOf(body, 'service answer').service, tenant),
      );
      return isRefused(found, codes.serviceGone) ? { ok: true, value: undefined } : found;
    },
    batchFind(tenant, names, noCache) {
      const call = {
        method: 'POST',
        path: `/registry/instances/action?type=query${noCache ? '&noCache=1' : ''}`,
        body: bodyOf(names),
        use: 'read',
        // With revisions, only changed names have content. Packing that costs both sides more than it saves.
        large: names.length > 1 && names[0]?.rev === noRevision,
      } as const;
      return ask(tenant, call, (body) => decodeFound(body, names.length));
    },
    instances,
    async instance(tenant, serviceId, instanceId, signal, use = 'read') {
      const path = `${serviceAt(serviceId)}/instances/${encodeURIComponent(instanceId)}?noCache=1`;
      const one = await get(tenant, path, { use, signal }, (body) =>
        decodeInstance(objectOf(body, 'instance answer').instance),
      );
      if (isRefused(one, codes.instanceGone) || isRefused(one, codes.serviceGone)) {
        return { ok: true, value: undefined };
      }
      if (!one.ok || one.value.instanceId === instanceId) return one;
      // The server returned another instance, whose id begins with this one (§5). So search the
      // list.
      const all = await instances(tenant, serviceId, signal);
      if (!all.ok) return all;
      return { ok: true, value: all.value?.find((found) => found.instanceId === instanceId) };
    },
    consumers: (tenant, serviceId, signal) =>
      get(tenant, `${serviceAt(serviceId)}/consumers`, { signal }, decodeConsumers),
    tags: (tenant, serviceId, signal) =>
      get(tenant, `${serviceAt(serviceId)}/tags?noCache=1`, { signal }, decodeTags),
    accessRules: (tenant, serviceId, signal) =>
      get(tenant, `${serviceAt(serviceId)}/rules?noCache=1`, { signal }, (body) =>
        listIn(objectOf(body ?? {}, 'rules').rules, 'rules').map(decodeAccessRule),
      ),
    schemas(tenant, serviceId, ids, signal) {
      const path = `${serviceAt(serviceId)}/schemas?withSchema=1&noCache=1`;
      return get(tenant, path, { large: true, signal }, (body) => decodeSchemas(body, ids));
    },
    statistics: (tenant, address) =>
      get(tenant, '/govern/microservices?options=statistics', { address }, decodeStatistics),
    serverIds: (address) =>
      get(home, '/registry/health', { address }, (body) =>
        listIn(objectOf(body, 'health').instances, 'instances').map((each) =>
          String(objectOf(each, 'instance').instanceId),
        ),
      ),
    dump: (signal) =>
      get(home, '/admin/dump', { large: true, signal }, (body) =>
        objectOf(objectOf(body, 'dump').cache, 'dump.cache'),
      ),
    raw: (tenant, method, path, body, signal, check) =>
      send(tenant, { method, path, use: 'write', body, signal, check }),
  };
  return api;
}

/** Returns whether the registry refused the call with this code. */
export function isRefusal(answer: Answer | RegistryError, code: string): boolean {
  return answer.kind === 'refused' && answer.code === code;
}

export function isRefused(result: Result<unknown>, code: string): boolean {
  return !result.ok && isRefusal(result.error, code);
}

function decodeFound(body: unknown, count: number): readonly FoundItem[] {
  const services = objectOf(objectOf(body, 'batch find').services, 'batch find services');
  const items = new Array<FoundItem | undefined>(count);
  const place = (index: unknown, item: FoundItem): void => {
    if (typeof index !== 'number' || !Number.isInteger(index) || index < 0 || index >= count) {
      throw new AnswerError(`batch find names item ${String(index)} of ${count}`);
    }
    items[index] = item;
  };
  for (const index of listIn(services.notModified, 'notModified')) place(index, { kind: 'same' });
  for (const entry of listIn(services.updated, 'updated')) {
    const { index, rev, instances } = objectOf(entry, 'updated');
    if (typeof rev !== 'string' || rev === '') throw new AnswerError('batch find without rev');
    place(index, { kind: 'updated', rev, instances: listIn(instances, 'instances') });
  }
  for (const entry of listIn(services.failed, 'failed')) {
    const { indexes, error } = objectOf(entry, 'failed');
    const { errorCode, errorMessage } = objectOf(error, 'failed.error');
    const gone = errorCode === codes.serviceGone || errorCode === codes.versionGone;
    const item: FoundItem = gone
      ? { kind: 'unknown-name' }
      : { kind: 'error', detail: `${String(errorCode)} ${String(errorMessage)}` };
    for (const index of listIn(indexes, 'indexes')) place(index, item);
  }
  return Array.from(items, (item) => item ?? { kind: 'error', detail: 'left out of a batch find' });
}

function decodeConsumers(body: unknown): readonly Consumer[] {
  return listIn(objectOf(body ?? {}, 'consumers answer').consumers, 'consumers').map((each) => {
    const consumer = objectOf(each, 'consumer');
    return { name: stringAt(consumer, 'serviceName'), serviceId: stringAt(consumer, 'serviceId') };
  });
}

function decodeStatistics(body: unknown): { services: number; instances: number } {
  const statistics = objectOf(objectOf(body, 'statistics answer').statistics, 'statistics');
  const count = (part: string): number => {
    const value = objectOf(statistics[part] ?? {}, part).count ?? 0;
    if (typeof value !== 'number') throw new AnswerError(`statistics.${part}.count is no number`);
    return value;
  };
  return { services: count('services'), instances: count('instances') };
}
