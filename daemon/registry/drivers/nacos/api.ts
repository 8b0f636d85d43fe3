// The calls that the driver makes to a Nacos server, in the API of its version.

import type { Consumer } from '../../driver.ts';
import { decodedCall } from '../../http/json.ts';
import { badAnswer, type Result, type RegistryError } from '../../result.ts';
import type { ReadDialect, PageQuery, ApiRequest, ServerState } from './read-dialects.ts';
import type { Call, NacosClient } from './client.ts';
import { Dialects, type Generation } from './negotiation.ts';
import type { NacosAddress, NacosSettings } from './options.ts';
import { readServices } from './service-filter.ts';
import { withChassisVersion, withOwnGroup } from './service-id.ts';
import { ServiceTypes } from './service-types.ts';
import type {
  NacosInstance,
  Page,
  ServiceCount,
  ServiceLocation,
  ServiceSettings,
} from './wire.ts';
import type { Occupant, Target, WriteDialect } from './write-dialects.ts';

/** Options of a read. */
interface ReadOptions extends Pick<Call, 'signal' | 'address' | 'use'> {
  /** A write cannot rely on the remembered type of a service: another replica converts one between two lists. */
  readonly isForWrite?: boolean;
}

export interface NacosApi {
  generation(): Generation;
  /** Returns all instances in the namespace of a project. */
  all(project: string, options?: ReadOptions): Promise<Result<readonly NacosInstance[]>>;
  /**
   * Returns the number of instances of each service in the namespace of a project. This costs the
   * server little.
   */
  counts(project: string, options?: ReadOptions): Promise<Result<readonly ServiceCount[]>>;
  /** Returns the instances of one service as the server lists them, half a second late. */
  service(
    location: ServiceLocation,
    options?: ReadOptions,
  ): Promise<Result<readonly NacosInstance[]>>;
  /** The same for several services, with few requests. */
  services(
    locations: readonly ServiceLocation[],
    options?: ReadOptions,
  ): Promise<Result<readonly NacosInstance[]>>;
  /** Adds their types to instances that `read` has returned. */
  withTypes(
    listed: readonly NacosInstance[],
    signal: AbortSignal,
  ): Promise<Result<readonly NacosInstance[]>>;
  /** Returns the applications that subscribe to a service. Those that only ask over HTTP are not recorded. */
  subscribers(location: ServiceLocation, signal: AbortSignal): Promise<Result<readonly Consumer[]>>;
  /** Registers an instance, and replaces any other at its address. */
  register(instance: NacosInstance, signal: AbortSignal): Promise<Result<void>>;
  /** Registers an instance in place of our copy at its address. Returns false if somebody else has its cluster there. */
  replace(copy: NacosInstance, next: NacosInstance, signal: AbortSignal): Promise<Result<boolean>>;
  /** Registers an instance if its address is free. Returns what is registered there afterwards. */
  claim(instance: NacosInstance, signal: AbortSignal): Promise<Result<Occupant>>;
  /** Renews the registration at this address. Returns `undefined` if there is none. */
  renew(target: Target, signal: AbortSignal): Promise<Result<Occupant | undefined>>;
  /** Removes the registration at this address, whoever wrote it over HTTP. */
  deregister(target: NacosInstance, signal: AbortSignal): Promise<Result<void>>;
  /**
   * Returns whether an operator's overlay makes any occupant of this address look like the copy in all lists. This is
   * only meaningful if the copy itself is not registered there.
   */
  hasOverlay(copy: NacosInstance, signal: AbortSignal): Promise<boolean>;
  /** Removes the metadata of an operator's overlay at this address. */
  clearOverlay(edited: NacosInstance, signal: AbortSignal): Promise<Result<void>>;
  /** Returns what somebody has set at the service or its clusters. Its deletion would lose that. */
  settingsOf(location: ServiceLocation, options: ReadOptions): Promise<Result<ServiceSettings>>;
  /** Deletes an empty service, and with it its type. 1.x also deletes one that has instances. */
  deleteService(location: ServiceLocation, signal: AbortSignal): Promise<Result<void>>;
  /** Returns the interfaces that Dubbo has mapped to an application. This needs access to configurations. */
  interfacesOf(project: string, application: string): Promise<Result<readonly string[]>>;
  /** Returns what the server reports about itself, or `undefined` if it reports nothing. */
  state(): Promise<ServerState | undefined>;
  /** Fails if a 3.x server says that it is not ready. It answers lists all the same, which earlier versions refuse. */
  checkReadiness(options: ReadOptions): Promise<Result<void>>;
  /** Returns the servers of the cluster as `host:port`. This needs an administrator. */
  members(): Promise<Result<readonly string[]>>;
  /** Sends any read, in the version of the API that earlier calls have found. */
  read<T>(
    request: (dialect: ReadDialect) => ApiRequest<T>,
    signal: AbortSignal,
  ): Promise<Result<T>>;
}

/** How many times all pages are read, at most, until they match each other. */
const maxAttempts = 3;
/**
 * If servers do not forward writes, each write is sent to all of them. This is the timeout for
 * those that are not in use.
 */
const othersTimeoutMs = 2_000;

export function createApi(
  http: NacosClient,
  settings: Pick<NacosSettings, 'addresses' | 'namespace' | 'group' | 'pageSize'>,
): NacosApi {
  const namespaceOf = (project: string): string =>
    project === 'default' ? settings.namespace : project;

  const send = <T>(request: ApiRequest<T>, options: ReadOptions = {}): Promise<Result<T>> => {
    const { call } = request;
    return decodedCall(
      (check) => http.call({ ...call, ...options, check }),
      (body) => request.decode(body),
      `${call.method} ${call.path}`,
    );
  };

  const dialects = new Dialects(send);
  const ask = <T>(
    request: (dialect: ReadDialect) => ApiRequest<T>,
    options?: ReadOptions,
  ): Promise<Result<T>> => dialects.read((dialect) => send(request(dialect), options));

  const write = async <T>(
    { forwarded }: WriteDialect,
    request: ApiRequest<T>,
    signal: AbortSignal,
  ): Promise<Result<T>> => {
    if (forwarded) return send(request, { signal });
    const elsewhere = async (address: NacosAddress): Promise<void> => {
      const limited = AbortSignal.any([signal, AbortSignal.timeout(othersTimeoutMs)]);
      // Failures are ignored, because only the server in use determines the result.
      await send(request, { signal: limited, address }).catch(() => undefined);
    };
    const others = settings.addresses.filter((address) => address !== http.address);
    const [here] = await Promise.all([send(request, { signal }), ...others.map(elsewhere)]);
    return here;
  };

  const register: NacosApi['register'] = (instance, signal) =>
    dialects.write((dialect) =>
      write(dialect, dialect.register(instance, namespaceOf(instance.project)), signal),
    );
  const deregister: NacosApi['deregister'] = (target, signal) =>
    dialects.write((dialect) =>
      write(dialect, dialect.deregister(target, namespaceOf(target.project)), signal),
    );
  const renew: NacosApi['renew'] = (target, signal) =>
    dialects.write(async (dialect): Promise<Result<Occupant | undefined>> => {
      const namespace = namespaceOf(target.project);
      const atAddress = await write(dialect, dialect.renew(target, namespace), signal);
      if (!atAddress.ok || atAddress.value !== undefined || dialect.renewInCluster === undefined)
        return atAddress;
      const found = await write(dialect, dialect.renewInCluster(target, namespace), signal);
      return found.ok
        ? { ok: true, value: found.value && { ...found.value, isPerCluster: true } }
        : found;
    });
  /** Returns the mark of the registration in exactly this cluster, if the server keeps one for each cluster. */
  const markInCluster = async (
    target: Target,
    signal: AbortSignal,
  ): Promise<Result<number | undefined>> => {
    if (!dialects.generation.isOld) return { ok: true, value: undefined };
    const found = await renew(target, signal);
    if (!found.ok) return found;
    return {
      ok: true,
      value: found.value?.isPerCluster === true ? found.value.intervalMs : undefined,
    };
  };
  const replace: NacosApi['replace'] = async (copy, next, signal) => {
    const markAt = async (target: Target): ReturnType<typeof markInCluster> =>
      copy.cluster === next.cluster
        ? { ok: true, value: undefined }
        : markInCluster(target, signal);
    const ahead = await markAt(next);
    if (!ahead.ok) return ahead;
    if (![undefined, copy.intervalMs, next.intervalMs].includes(ahead.value))
      return { ok: true, value: false };
    const registered = await register(next, signal);
    if (!registered.ok) return registered;
    const behind = await markAt(copy);
    const left =
      behind.ok && behind.value === copy.intervalMs ? await deregister(copy, signal) : behind;
    return left.ok ? { ok: true, value: true } : left;
  };

  /** Reads all pages. If services were added or removed meanwhile, it reads all of them again. */
  const pages = async <T>(
    project: string,
    { name, group }: Pick<PageQuery, 'name' | 'group'>,
    request: (dialect: ReadDialect, query: PageQuery) => ApiRequest<Page<T>>,
    options?: ReadOptions,
  ): Promise<Result<readonly T[]>> => {
    const namespace = namespaceOf(project);
    let error: RegistryError = badAnswer('no page was read');
    for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
      const services = new Set<string>();
      const items: T[] = [];
      const totals = new Set<number>();
      let last = 1;
      for (let number = 1; number <= last; number += 1) {
        const query = { project, namespace, number, size: settings.pageSize, name, group };
        const read = await ask((dialect) => request(dialect, query), options);
        if (!read.ok) return read;
        last = read.value.pages;
        totals.add(read.value.total);
        for (const service of read.value.services) services.add(service);
        for (const item of read.value.items) items.push(item);
      }
      if (totals.size === 1 && totals.has(services.size)) return { ok: true, value: items };
      error = badAnswer(
        `the pages of namespace '${namespace}' do not fit together: ` +
          `${services.size} services, the server counts ${[...totals].join(', then ')}`,
      );
    }
    return { ok: false, error: error };
  };

  const types = new ServiceTypes();
  const withTypes = async (
    listed: readonly NacosInstance[],
    remembered: ServiceTypes,
    options?: ReadOptions,
  ): Promise<Result<readonly NacosInstance[]>> => {
    const { isEphemeral } = dialects.reads;
    if (isEphemeral === undefined) return { ok: true, value: listed };
    return remembered.addTo(listed, (at) =>
      send(isEphemeral(at, namespaceOf(at.project)), options),
    );
  };

  const instances = async (
    filter: Pick<PageQuery, 'project' | 'name' | 'group'>,
    options?: ReadOptions,
  ): Promise<Result<readonly NacosInstance[]>> => {
    const read = await pages(
      filter.project,
      filter,
      (dialect, query) => dialect.instances(query),
      options,
    );
    if (!read.ok) return read;
    const listed = read.value.map((each) => withOwnGroup(withChassisVersion(each), settings.group));
    return withTypes(listed, types, options);
  };
  const services: NacosApi['services'] = async (locations, options) => {
    if (options?.isForWrite === true) for (const location of locations) types.forget(location);
    const read = await readServices(locations, (filter) => instances(filter, options));
    if (read.ok) types.forgetEmpty(locations, read.value);
    return read;
  };

  const known = new Set(['public']);
  /**
   * Returns why an empty namespace is invalid. Returns `undefined` if it exists, or if the server
   * does not list its namespaces.
   */
  const namespaceProblem = async (id: string): Promise<string | undefined> => {
    if (known.has(id)) return undefined;
    const listed = await ask((dialect) => dialect.namespaces());
    if (!listed.ok) return undefined;
    // At a 2.x server, the id of `public` is an empty text.
    for (const each of listed.value) known.add(each.id || 'public');
    if (known.has(id)) return undefined;
    const meant = listed.value.find(({ name }) => name === id);
    if (meant !== undefined) {
      return `'${id}' is the name of a namespace; give its id, which is '${meant.id}'`;
    }
    const ids = [...known].sort().join(', ').slice(0, 500);
    return `no namespace has the id '${id}', and nothing is registered there; there are ${ids}`;
  };

  return {
    generation: () => dialects.generation,
    async all(project, options) {
      const read = await instances({ project, ...allServices }, options);
      if (!read.ok) return read;
      types.forgetEmpty(project, read.value);
      // Applications can use a namespace that nobody has created, or that the server has lost.
      if (read.value.length > 0) known.add(namespaceOf(project));
      const problem = await namespaceProblem(namespaceOf(project));
      return problem === undefined ? read : { ok: false, error: badAnswer(problem) };
    },
    counts: (project, options) =>
      pages(project, allServices, (dialect, query) => dialect.counts(query), options),
    services,
    service: (location, options) => services([location], options),
    withTypes: (listed, signal) => withTypes(listed, new ServiceTypes(), { signal }),

    subscribers: (location, signal) =>
      ask((dialect) => dialect.subscribers(location, namespaceOf(location.project)), { signal }),

    register,
    replace,
    renew,
    deregister,
    claim: (instance, signal) =>
      dialects.write(async (dialect): Promise<Result<Occupant>> => {
        const namespace = namespaceOf(instance.project);
        const claimed = dialect.claim(instance, namespace);
        const there = await write(dialect, claimed ?? dialect.renew(instance, namespace), signal);
        if (!there.ok) return there;
        if (there.value !== undefined) return { ok: true, value: there.value };
        const registered = await write(dialect, dialect.register(instance, namespace), signal);
        return registered.ok ? { ok: true, value: instance } : registered;
      }),

    async hasOverlay(copy, signal) {
      const value = await dialects.write(async (dialect): Promise<Result<boolean>> => {
        const request = dialect.hasOverlay(copy, namespaceOf(copy.project));
        return request === undefined ? { ok: true, value: false } : send(request, { signal });
      });
      return value.ok && value.value;
    },
    async clearOverlay(edited, signal) {
      // 1.x has no overlays, and would take the metadata from the registration itself.
      const mark = await markInCluster(edited, signal);
      if (!mark.ok) return mark;
      if (mark.value !== undefined) return { ok: true, value: undefined };
      return ask((dialect) => dialect.clearOverlay(edited, namespaceOf(edited.project)), {
        signal,
      });
    },

    // These use the dialect in use, because their 404 says nothing about the version of the server.
    settingsOf: (location, options) =>
      send(dialects.reads.settings(location, namespaceOf(location.project)), options),
    async deleteService(location, signal) {
      const request = dialects.reads.deleteService(location, namespaceOf(location.project));
      const deleted = await send(request, { signal });
      types.forget(location);
      return deleted;
    },
    async checkReadiness(options) {
      const request = dialects.reads.readiness?.();
      const ready = request && (await send(request, options));
      return ready?.ok === false && showsFault(ready.error)
        ? ready
        : { ok: true, value: undefined };
    },
    members: () => send(dialects.reads.members()),
    read: (request, signal) => send(request(dialects.reads), { signal }),
    async interfacesOf(project, application) {
      const namespace = namespaceOf(project);
      const listed = await send(dialects.reads.mappings(application, namespace));
      if (!listed.ok) return listed;
      const names: string[] = [];
      for (const { name, content } of listed.value) {
        const read: Result<string> =
          content === ''
            ? await send(dialects.reads.mapping(name, namespace))
            : { ok: true, value: content };
        if (!read.ok) return read;
        if (read.value.split(',').some((each) => each.trim() === application)) names.push(name);
      }
      return { ok: true, value: names.sort() };
    },

    async state() {
      const state = await dialects.state();
      return state.ok ? state.value : undefined;
    },
  };
}

/** A proxy may not pass the question for readiness on, and copies do not need the store of configurations. */
function showsFault(error: RegistryError): boolean {
  if (error.kind === 'refused' && error.status < 500) return false;
  const text = error.kind === 'refused' ? error.message : error.failure.detail;
  return text.includes('naming') || !text.includes('config');
}

const allServices = { name: '', group: '' } as const;
