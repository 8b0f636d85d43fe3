// Servers of a Nacos cluster, which treat instances written over HTTP as the source of Nacos does.
// The server that is responsible for an address informs the others, and removes silent instances.
// Any other server keeps what it receives to itself. Calls of `/v1` are forwarded to the
// responsible server, those of `/v3/client` are not.

import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';

export interface Registered {
  readonly namespace: string;
  readonly group: string;
  readonly name: string;
  readonly ip: string;
  readonly port: number;
  readonly cluster: string;
  readonly weight: number;
  readonly enabled: boolean;
  readonly metadata: Readonly<Record<string, string>>;
}

interface FakeRequest {
  readonly method: string;
  readonly path: string;
  readonly form: URLSearchParams;
}

export interface FakeClusterOptions {
  readonly servers?: number;
  /** This server accepts connections, but never answers. */
  readonly frozen?: number;
  /** All servers have the same address, and answer in turn. */
  readonly balanced?: boolean;
  /** How long it takes until the other servers know an instance of an application. */
  readonly lagMs?: number;
  /** 2 has no `/v3`, 3 has `/v1` only for applications, 3.2 has no `/v1`. */
  readonly version?: 2 | 3 | 3.2;
  /** The version that the servers report. */
  readonly release?: string;
  /** The modules of the first server that are not ready. */
  readonly unready?: string;
  /** The names of the persistent services. Only 2.x tells them. */
  readonly persistent?: readonly string[];
  /** Removals are accepted, but have no effect. */
  readonly keepsRemoved?: boolean;
  /** Registrations take effect, but lists miss them until the next write without this option. */
  readonly missesWrites?: boolean;
  readonly contextPath?: string;
  /** Ids by name. */
  readonly namespaces?: Readonly<Record<string, string>>;
  /** Returns the HTTP status of a rejection, or `undefined` to answer normally. */
  refuse?: (call: FakeRequest) => number | undefined;
}

export interface FakeCluster {
  readonly urls: readonly string[];
  readonly calls: FakeRequest[];
  options: FakeClusterOptions;
  /** Returns the instances of a service that a consumer with an SDK sees at this server. */
  consumed(server: number, name: string): readonly Registered[];
  /**
   * Registers an application over gRPC, so its connection is the client. Returns a function that
   * removes it.
   */
  connect(instance: Partial<Registered> & Pick<Registered, 'name' | 'ip'>): () => void;
  /**
   * Registers an application over HTTP at a server that is not responsible for it, and so tells no other. Returns a
   * function that removes it.
   */
  keepAt(
    server: number,
    instance: Partial<Registered> & Pick<Registered, 'name' | 'ip'>,
  ): () => void;
  /**
   * An operator saves this instance in the console, which fixes its metadata, its weight and whether
   * it is enabled for its address and cluster.
   */
  edit(instance: Registered): void;
  /** Removes all instances that were registered over HTTP and not renewed since the last call. */
  forgetSilent(): void;
  /**
   * Restarts a server without its data. Returns a function that copies everything from the first
   * server to it.
   */
  restart(server: number): () => void;
  /** From now on, this server refuses connections. */
  stop(server: number): void;
  close(): void;
}

/** By client, then by service, because a client has one instance in a service. */
type Store = Map<string, Map<string, Registered>>;

const defaults = {
  namespace: 'public',
  group: 'DEFAULT_GROUP',
  port: 80,
  cluster: 'DEFAULT',
  weight: 1,
  enabled: true,
  metadata: {},
};
const missing = Symbol('no such call');

export async function startFakeCluster(given: FakeClusterOptions = {}): Promise<FakeCluster> {
  const count = given.servers ?? 1;
  const stores: Store[] = Array.from({ length: count }, (): Store => new Map());
  const calls: FakeRequest[] = [];
  const renewed = new Set<string>();
  const unlisted = new Set<string>();
  const edited = new Map<string, Registered>();
  const servers: Server[] = [];
  let connections = 0;
  const editedAt = ({ ip, port, cluster: named }: Registered): Registered | undefined =>
    edited.get(`${ip}:${port}:${named}`);

  /** Distributes addresses among the servers, roughly like Nacos. */
  const responsible = (client: string): number =>
    Buffer.from(client).reduce((sum, byte) => sum + byte, 0) % count;
  const put = (store: Store, client: string, service: string, instance?: Registered): void => {
    const own = store.get(client) ?? new Map<string, Registered>();
    if (instance === undefined) own.delete(service);
    else own.set(service, instance);
    if (own.size === 0) store.delete(client);
    else store.set(client, own);
  };
  const write = (at: number, client: string, service: string, instance?: Registered): void => {
    if (cluster.options.missesWrites === true) unlisted.add(client);
    else unlisted.clear();
    const replicates = at === responsible(client);
    for (const [index, store] of stores.entries()) {
      if (index === at || replicates) put(store, client, service, instance);
    }
  };

  const listedAt = (server: number): readonly Registered[] =>
    [...(stores[server] ?? [])].flatMap(([client, own]) =>
      unlisted.has(client) ? [] : [...own.values()],
    );

  const answer = (here: number, call: FakeRequest): unknown => {
    const { method, path, form } = call;
    const { version = 3, release, namespaces = {} } = cluster.options;
    const [, api = ''] = path.split('/');
    if (api === 'v3' && version === 2) return missing;
    if (api !== 'v3' && version === 3.2) return 501;
    const text = (key: string, or = ''): string => form.get(key) ?? or;
    const namespace = text('namespaceId', 'public');
    const data = (value: unknown) => (api === 'v3' ? { code: 0, data: value } : value);
    if (path === '/v3/admin/core/state') {
      const mode = count > 1 ? 'cluster' : 'standalone';
      return data({ version: release ?? `${version}.0`, startup_mode: mode });
    }
    if (path === '/v3/admin/core/state/readiness') {
      const unready = here === 0 ? cluster.options.unready : undefined;
      return unready ? { code: 30_000, message: `${unready} not in readiness` } : data('ok');
    }
    if (path === '/v1/console/server/state' && release !== undefined) return { version: release };
    const isFirst = release?.startsWith('1.') === true;
    if (path === '/v1/ns/operator/metrics' && isFirst) return { raftNotifyTaskCount: 0 };
    if (path === '/v3/admin/core/namespace/list' || path === '/v1/console/namespaces') {
      const list = Object.entries({ public: 'public', ...namespaces }).map(([name, id]) => ({
        namespace: id,
        namespaceShowName: name,
      }));
      return { code: 0, data: list };
    }
    if (path === '/v3/admin/ns/service/list' || path === '/v1/ns/catalog/services') {
      if (api === 'v1' && version !== 2) return 410;
      const items = listing(listedAt(here), namespace, form, editedAt);
      if (api === 'v3') {
        return data({ totalCount: items.length, pagesAvailable: 1, pageItems: items });
      }
      const complete = text('withInstances') === 'true';
      return complete ? items : { count: items.length, serviceList: items };
    }
    if (path === `/v${api === 'v3' ? '3/admin' : '1'}/ns/instance/metadata/batch`) {
      if (api === 'v1' && version !== 2) return 410;
      const [{ ip, port, clusterName }] = JSON.parse(text('instances')) as [
        Registered & { readonly clusterName: string },
      ];
      const key = `${ip}:${port}:${clusterName}`;
      const saved = edited.get(key);
      if (saved !== undefined) edited.set(key, { ...saved, metadata: {} });
      return data({ updated: [] });
    }
    const ephemeral = cluster.options.persistent?.includes(text('serviceName')) !== true;
    if (path === '/v2/ns/service') return { code: 0, data: { ephemeral } };
    if (!/^\/v(1|3\/client)\/ns\/instance(\/beat)?$/.test(path)) return missing;
    if (!ephemeral && text('ephemeral') === 'true') {
      return method === 'PUT' && !form.has('beat') ? { code: 20_404 } : 400;
    }
    const client = `${text('ip')}:${text('port')}`;
    const at = api === 'v1' || release === '3.2.2' ? responsible(client) : here;
    const beat = text('beat');
    const { cluster: named = text('clusterName', 'DEFAULT') } = JSON.parse(beat || '{}') as {
      readonly cluster?: string;
    };
    // 1.x keeps a registration for each cluster.
    const service = [
      namespace,
      text('groupName'),
      text('serviceName'),
      ...(isFirst ? [named] : []),
    ].join('\n');
    const there = stores[at]?.get(client)?.get(service);
    renewed.add(client);
    const ok = api === 'v1' ? 'ok' : data('ok');
    if (method === 'DELETE') {
      if (cluster.options.keepsRemoved !== true) write(at, client, service);
      return ok;
    }
    const result = (from: Readonly<Record<string, unknown>>): Registered => ({
      namespace,
      group: text('groupName'),
      name: text('serviceName'),
      ip: text('ip'),
      port: Number(text('port')),
      enabled: text('enabled') !== 'false',
      cluster: String(from.clusterName ?? from.cluster),
      weight: Number(from.weight),
      metadata: (typeof from.metadata === 'string'
        ? JSON.parse(from.metadata)
        : from.metadata) as Registered['metadata'],
    });
    if (method === 'POST' && text('heartBeat') !== 'true') {
      write(at, client, service, result(Object.fromEntries(form)));
      return ok;
    }
    if (api === 'v3') return there === undefined ? { code: 21_003, data: null } : ok;
    if (there === undefined && beat !== '') {
      write(at, client, service, result(JSON.parse(beat) as Record<string, unknown>));
    }
    const now = stores[at]?.get(client)?.get(service);
    const metadata = { ...now?.metadata, ...edited.get(`${client}:${named}`)?.metadata };
    const interval = metadata['preserved.heart.beat.interval'] ?? 5_000;
    return { code: now === undefined ? 20_404 : 10_200, clientBeatInterval: Number(interval) };
  };

  const cluster: FakeCluster = {
    urls: [],
    calls,
    options: given,
    consumed: (server, name) =>
      listedAt(server).filter((each) => {
        const { enabled, weight } = editedAt(each) ?? each;
        return each.name === name && enabled && weight > 0;
      }),
    connect(instance) {
      connections += 1;
      const client = `connection-${connections}`;
      const complete = { ...defaults, ...instance };
      const service = [complete.namespace, complete.group, complete.name].join('\n');
      const replicate = (value?: Registered): void => {
        const [first, ...others] = stores;
        if (first !== undefined) put(first, client, service, value);
        const replicateToOthers = (): void =>
          others.forEach((store) => put(store, client, service, value));
        const { lagMs } = cluster.options;
        if (lagMs === undefined) replicateToOthers();
        else setTimeout(replicateToOthers, lagMs).unref();
      };
      replicate(complete);
      return () => replicate();
    },
    keepAt(server, instance) {
      const complete = { ...defaults, ...instance };
      const service = [complete.namespace, complete.group, complete.name].join('\n');
      const keep = (kept?: Registered): void =>
        put(
          stores[server] ?? new Map<string, Map<string, Registered>>(),
          `${complete.ip}:${complete.port}`,
          service,
          kept,
        );
      keep(complete);
      return () => keep();
    },
    restart(server) {
      stores[server]?.clear();
      return () => {
        for (const [client, own] of stores[0] ?? []) stores[server]?.set(client, new Map(own));
      };
    },
    edit(instance) {
      edited.set(`${instance.ip}:${instance.port}:${instance.cluster}`, instance);
    },
    forgetSilent() {
      for (const store of stores) {
        for (const client of store.keys()) {
          if (!renewed.has(client) && !client.startsWith('connection')) store.delete(client);
        }
      }
      renewed.clear();
    },
    stop: (server) => servers[server]?.close().closeAllConnections(),
    close() {
      for (const server of servers) {
        server.closeAllConnections();
        server.close();
      }
    },
  };
  let turn = 0;
  for (let index = 0; index < (given.balanced === true ? 1 : count); index += 1) {
    const server = createServer((request, response) => {
      if (index === cluster.options.frozen) return;
      void readRequest(request).then((call) => {
        const { contextPath = '/nacos', refuse } = cluster.options;
        const inside = call.path.startsWith(`${contextPath}/v`);
        const own = { ...call, path: call.path.slice(contextPath.length) };
        calls.push(own);
        const result = inside
          ? (refuse?.(own) ?? answer(given.balanced === true ? turn++ % count : index, own))
          : missing;
        response.statusCode = result === missing ? 404 : typeof result === 'number' ? result : 200;
        response.end(typeof result === 'string' ? result : JSON.stringify(result));
      });
    }).listen(0, '127.0.0.1');
    servers.push(server);
    await once(server, 'listening');
    const address = server.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    (cluster.urls as string[]).push(`http://127.0.0.1:${port}`);
  }
  return cluster;
}

function listing(
  all: readonly Registered[],
  namespace: string,
  form: URLSearchParams,
  editedAt: (instance: Registered) => Registered | undefined,
): readonly object[] {
  const services = Map.groupBy(
    all.filter((each) => each.namespace === namespace),
    ({ group, name }) => `${group}\n${name}`,
  );
  const pattern = new RegExp(form.get('serviceNameParam') ?? '');
  return [...services.values()]
    .filter(([first]) => pattern.test(first?.name ?? ''))
    .map((instances) => {
      const [{ group, name } = defaults as never] = instances;
      const ipCount = instances.length;
      if (form.get('withInstances') !== 'true') {
        return { groupName: group, name, ipCount, healthyInstanceCount: ipCount };
      }
      const hosts = instances.map((each) => {
        const { enabled, weight, metadata } = editedAt(each) ?? each;
        return {
          ...each,
          clusterName: each.cluster,
          enabled,
          weight,
          metadata: { ...each.metadata, ...metadata },
        };
      });
      return { groupName: group, serviceName: name, clusterMap: { DEFAULT: { hosts } } };
    });
}

async function readRequest(request: IncomingMessage): Promise<FakeRequest> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  const url = new URL(request.url ?? '', 'http://nacos');
  const body = Buffer.concat(chunks).toString();
  return {
    method: request.method ?? '',
    path: url.pathname,
    form: body === '' ? url.searchParams : new URLSearchParams(body),
  };
}
