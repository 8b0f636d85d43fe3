// A small API server that answers like a real one (1.34): lists in pages, watches with bookmarks,
// conflicts and rejections. Objects are in memory. Tests disturb it with its methods.

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { setTimeout as wait } from 'node:timers/promises';

interface KubeObject {
  metadata: {
    name: string;
    namespace?: string;
    uid?: string;
    resourceVersion?: string;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
  };
  [field: string]: unknown;
}
interface Event {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly kind: string;
  readonly object: KubeObject;
  readonly version: number;
}
interface Watcher {
  readonly response: ServerResponse;
  readonly kind: string;
  readonly namespace: string | undefined;
}

/**
 * Matches `/api/v1/namespaces/shop/services/orders`. The namespace and the last part are optional.
 */
const pathPattern =
  /^\/apis?\/(?:[a-z0-9.-]+\/)?v1(?:alpha1)?(?:\/namespaces\/([^/]+))?\/([a-z]+)(?:\/([^/]+))?$/;

export class FakeApiServer {
  /** Method and path of each call. */
  readonly asked: string[] = [];
  /** Verbs and kinds that the caller may not use, for example `list nodes`. */
  readonly forbidden = new Set<string>();
  /** Kinds of which a quota allows no more objects. */
  readonly full = new Set<string>();
  /** The number of calls that the server still rejects because it is overloaded. */
  busy = 0;
  /** How long each call waits before it is answered. Watches that are open are not slowed. */
  latencyMs = 0;
  /** Whether the Multi-Cluster Services API is installed. */
  multiCluster = false;
  /** The address families of the cluster. */
  families = ['IPv4'];
  token = 'secret';
  port = 0;
  /** The oldest version from which a watch can continue. */
  #oldest = 0;
  #version = 100;
  #events: Event[] = [];
  readonly #objects = new Map<string, KubeObject>();
  readonly #watchers = new Set<Watcher>();
  readonly #server = createServer((request, response) => void this.#answer(request, response));

  async open(): Promise<void> {
    this.#server.listen(this.port, '127.0.0.1');
    await once(this.#server, 'listening');
    const address = this.#server.address();
    this.port = typeof address === 'object' && address !== null ? address.port : 0;
  }
  /** Closes all connections, and refuses new ones. */
  async shut(): Promise<void> {
    if (!this.#server.listening) return;
    this.#watchers.clear();
    const closed = once(this.#server, 'close');
    this.#server.close();
    this.#server.closeAllConnections();
    await closed;
  }

  /** Returns an object. `place` is `namespace/name`. */
  get(kind: string, place: string): KubeObject | undefined {
    return this.#objects.get(`${kind} ${place}`);
  }
  all(kind: string): readonly KubeObject[] {
    return [...this.#objects].filter(([key]) => key.startsWith(`${kind} `)).map(([, one]) => one);
  }
  /** Writes an object as another client would. */
  put(kind: string, object: KubeObject): void {
    const { namespace = '', name } = object.metadata;
    const there = this.get(kind, `${namespace}/${name}`);
    this.#store(kind, {
      ...object,
      metadata: { uid: randomUUID(), ...there?.metadata, ...object.metadata },
    });
  }
  remove(kind: string, place: string): void {
    const there = this.get(kind, place);
    if (there === undefined) return;
    this.#objects.delete(`${kind} ${place}`);
    this.#tell('DELETED', kind, there);
  }
  /** Deletes the history, so that no earlier watch can continue. */
  compact(): void {
    this.#oldest = this.#version;
    this.#events = [];
  }
  /** Ends all watches normally, as after `timeoutSeconds`. */
  endWatches(): void {
    for (const { response } of this.#watchers) response.end();
    this.#watchers.clear();
  }
  /** Closes the connections of all watches, as load balancers do if nothing happens. */
  cutWatches(): void {
    for (const { response } of this.#watchers) response.destroy();
    this.#watchers.clear();
  }
  /** Ends all watches with the error that their version is too old. */
  expireWatches(): void {
    const object = statusOf(410, 'Expired', 'too old resource version');
    for (const { response } of this.#watchers) {
      response.end(`${JSON.stringify({ type: 'ERROR', object })}\n`);
    }
    this.#watchers.clear();
  }

  #store(kind: string, object: KubeObject): KubeObject {
    const { namespace = '', name } = object.metadata;
    const key = `${kind} ${namespace}/${name}`;
    const type = this.#objects.has(key) ? 'MODIFIED' : 'ADDED';
    const stored = structuredClone(object);
    this.#objects.set(key, stored);
    this.#tell(type, kind, stored);
    return stored;
  }
  #tell(type: Event['type'], kind: string, object: KubeObject): void {
    this.#version += 1;
    object.metadata.resourceVersion = String(this.#version);
    const event = { type, kind, object: structuredClone(object), version: this.#version };
    this.#events.push(event);
    for (const watcher of this.#watchers) send(watcher, event);
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url ?? '/', 'http://localhost');
    const method = request.method ?? 'GET';
    this.asked.push(`${method} ${url.pathname}${url.search}`);
    if (this.latencyMs > 0) await wait(this.latencyMs);
    const parts: Buffer[] = [];
    for await (const part of request) parts.push(part as Buffer);
    const body = JSON.parse(Buffer.concat(parts).toString() || '{}') as KubeObject;
    const give = (status: number, content: object): void => {
      response.writeHead(status, { 'content-type': 'application/json' });
      response.end(JSON.stringify(content));
    };
    const refuse = (status: number, reason: string, message: string): void =>
      give(status, statusOf(status, reason, message));

    if (request.headers.authorization !== `Bearer ${this.token}`) {
      refuse(401, 'Unauthorized', 'Unauthorized');
      return;
    }
    if (this.busy > 0) {
      this.busy -= 1;
      response.setHeader('retry-after', '0');
      refuse(429, 'TooManyRequests', 'Too many requests, please try again later.');
      return;
    }
    if (url.pathname === '/version') {
      give(200, { gitVersion: 'v1.34.2' });
      return;
    }
    if (url.pathname === '/apis/multicluster.x-k8s.io' && this.multiCluster) {
      give(200, { kind: 'APIGroup', preferredVersion: { version: 'v1alpha1' } });
      return;
    }
    const [, namespace, kind = '', name] = pathPattern.exec(url.pathname) ?? [];
    const watching = url.searchParams.get('watch') !== null;
    const verb =
      method === 'GET'
        ? name !== undefined
          ? 'get'
          : watching
            ? 'watch'
            : 'list'
        : ({ POST: 'create', PUT: 'update', DELETE: 'delete' }[method] ?? method);
    if (this.forbidden.has(`${verb} ${kind}`)) {
      refuse(
        403,
        'Forbidden',
        `${kind} is forbidden: User "syncer" cannot ${verb} resource "${kind}"`,
      );
      return;
    }
    // A GET has no body.
    const sent = body.metadata as KubeObject['metadata'] | undefined;
    const key = `${kind} ${namespace ?? ''}/${name ?? sent?.name}`;
    const there = this.#objects.get(key);
    const exact = `${kind} "${name ?? sent?.name}"`;
    switch (verb) {
      case 'watch':
        this.#watch(response, kind, namespace, Number(url.searchParams.get('resourceVersion')));
        return;
      case 'list':
        this.#list(url.searchParams, kind, namespace, give, refuse);
        return;
      case 'create':
        if (url.searchParams.has('dryRun')) {
          const spec = { ipFamilies: this.families };
          give(201, { metadata: { name: 'trial' }, spec });
        } else if (there !== undefined) refuse(409, 'AlreadyExists', `${exact} already exists`);
        else if (this.full.has(kind))
          refuse(403, 'Forbidden', `${exact} is forbidden: exceeded quota`);
        else if (isWrong(kind, body)) refuse(422, 'Invalid', `${exact} is invalid`);
        else {
          const metadata = { ...body.metadata, namespace: namespace ?? '', uid: randomUUID() };
          give(201, this.#store(kind, { ...body, metadata }));
        }
        return;
    }
    if (there === undefined) {
      refuse(404, 'NotFound', `${exact} not found`);
      return;
    }
    if (verb === 'get') {
      give(200, there);
      return;
    }
    const given = verb === 'delete' ? (body.preconditions as typeof sent) : sent;
    const isOther = (['uid', 'resourceVersion'] as const).some(
      (field) => given?.[field] !== undefined && given[field] !== there.metadata[field],
    );
    if (isOther) refuse(409, 'Conflict', `${exact}: the object has been modified`);
    else if (verb === 'delete') {
      this.remove(kind, `${namespace}/${name}`);
      give(200, { kind: 'Status', status: 'Success', details: { uid: there.metadata.uid } });
    } else if (isWrong(kind, body)) refuse(422, 'Invalid', `${exact} is invalid`);
    else {
      give(200, this.#store(kind, { ...body, metadata: { ...there.metadata, ...body.metadata } }));
    }
  }

  #list(
    query: URLSearchParams,
    kind: string,
    namespace: string | undefined,
    give: (status: number, content: object) => void,
    refuse: (status: number, reason: string, message: string) => void,
  ): void {
    const [version = this.#version, from = 0] = (query.get('continue') ?? '')
      .split(' ')
      .map(Number);
    const isNext = query.get('continue') !== null;
    if (isNext && version < this.#oldest) {
      refuse(410, 'Expired', 'The provided continue parameter is too old');
      return;
    }
    const [label, value] = (query.get('labelSelector') ?? '').split('=');
    const items = this.all(kind).filter(
      ({ metadata }) =>
        (namespace === undefined || metadata.namespace === namespace) &&
        (label === undefined || label === '' || metadata.labels?.[label] === value),
    );
    const limit = Number(query.get('limit') ?? items.length);
    const end = from + limit;
    const at = isNext ? version : this.#version;
    const more = end < items.length ? { continue: `${at} ${end}` } : {};
    give(200, {
      metadata: { resourceVersion: String(at), ...more },
      items: items.slice(from, end),
    });
  }

  #watch(
    response: ServerResponse,
    kind: string,
    namespace: string | undefined,
    from: number,
  ): void {
    const watcher = { response, kind, namespace };
    response.writeHead(200, { 'content-type': 'application/json' });
    response.flushHeaders();
    if (from < this.#oldest) {
      const object = statusOf(
        410,
        'Expired',
        `too old resource version: ${from} (${this.#oldest})`,
      );
      response.end(`${JSON.stringify({ type: 'ERROR', object })}\n`);
      return;
    }
    for (const event of this.#events) if (event.version > from) send(watcher, event);
    this.#watchers.add(watcher);
    response.on('close', () => this.#watchers.delete(watcher));
  }
}

function send({ response, kind, namespace }: Watcher, { type, object, kind: what }: Event): void {
  if (what !== kind) return;
  if (namespace !== undefined && namespace !== object.metadata.namespace) return;
  response.write(`${JSON.stringify({ type, object })}\n`);
}

function statusOf(code: number, reason: string, message: string): object {
  return { kind: 'Status', status: 'Failure', code, reason, message };
}

/** Returns whether a real server would refuse an object. Checks only what this driver writes. */
function isWrong(kind: string, { metadata, endpoints }: KubeObject): boolean {
  const size = Object.entries(metadata.annotations ?? {}).join('').length;
  if (size > 262_144) return true;
  if (kind === 'services') return !/^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/.test(metadata.name);
  const addresses = ((endpoints ?? []) as { addresses: string[] }[]).flatMap(
    (one) => one.addresses,
  );
  return addresses.length > 1_000 || addresses.some((one) => /^(127\.|169\.254\.|::1$)/.test(one));
}
