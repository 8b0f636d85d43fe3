// Consul's calls that the driver uses (consul.md), with parsed answers. An answer that the token may not see
// completely is an error, because what is missing may exist.

import type { IncomingHttpHeaders } from 'node:http';
import type { StringMap } from '../../../model/service.ts';
import type { HttpRequest } from '../../http/client.ts';
import { decoded, decodedCall, listIn, objectOf, stringAt, stringsIn } from '../../http/json.ts';
import type { Result, RegistryError } from '../../result.ts';
import { readAsText, isFiltered, type Client } from './client.ts';
import type { ConsulSettings } from './options.ts';
import {
  decodeTransactionErrors,
  decodeTransactionIndex,
  encodeOperation,
  encodeTransaction,
  type EncodedOperation,
  type Operation,
} from './transaction-wire.ts';
import {
  decodeAgent,
  decodeChecks,
  decodeInstances,
  decodeNames,
  decodeNodeMeta,
  decodeEmptyNode,
  type EmptyNode,
  decodeServers,
  decodeSummaries,
  isPlain,
  type ConsulCheck,
  type ConsulInstance,
  type InstanceSummary,
} from './wire.ts';

/** An answer, with Consul's index of its content. */
export interface Indexed<T> {
  readonly index: number;
  readonly value: T;
}

/** Waits until the index differs from this one. */
export interface Blocking {
  readonly index: number;
  readonly signal: AbortSignal;
}

/**
 * All operations were applied, or none. `errors` has Consul's messages by the index of the operation.
 */
export type Transacted =
  /** `index` is the highest of the entries in the answer. Deletions have none. */
  | { readonly done: true; readonly index?: number }
  | { readonly done: false; readonly errors: ReadonlyMap<number, string> };

const listPaths = {
  /** The agent's own comes first. */
  datacenters: '/v1/catalog/datacenters',
  partitions: '/v1/partitions',
  namespaces: '/v1/namespaces',
  sessions: '/v1/session/list',
  queries: '/v1/query',
  /** Proxies and gateways. Only this list of services has their kinds. */
  mesh: '/v1/internal/ui/services',
};

export interface ConsulApi {
  /** Returns the names of all services, each with its tags as one string. */
  names(blocking?: Blocking): Promise<Result<Indexed<ReadonlyMap<string, string>>>>;
  /** Returns the same, read from the leader. */
  consistentNames(): Promise<Result<Indexed<ReadonlyMap<string, string>>>>;
  /** Returns the checks that do not pass, of all services and nodes. */
  failingChecks(blocking?: Blocking): Promise<Result<Indexed<readonly ConsulCheck[]>>>;
  /**
   * Returns only the index of all nodes. It changes with the address of a node, which changes no
   * service.
   */
  nodes(blocking: Blocking): Promise<Result<Indexed<void>>>;
  /**
   * Returns all instances of a service, or those that match `filter`. An unknown service has none.
   * Consul's lookups ignore case, so a query for `Orders` also finds `ORDERS`, which is left out. If
   * nobody can ask for a service of this name, there are none.
   */
  service(
    name: string,
    how?: {
      readonly filter?: string;
      readonly consistent?: boolean;
      readonly signal?: AbortSignal;
    },
  ): Promise<Result<Indexed<readonly ConsulInstance[]>>>;
  /** Returns the index of a service. It grows only when one of its instances changes. */
  serviceIndex(name: string): Promise<Result<number>>;
  /** Waits until that index changes. */
  serviceChange(name: string, blocking: Blocking): Promise<Result<Indexed<void>>>;
  /**
   * Returns a summary of all instances in one answer, from the call that Consul's own page of nodes
   * uses. That call is undocumented, so it may only decide what to read.
   */
  summaries(): Promise<Result<Indexed<readonly InstanceSummary[]>>>;
  /** Returns the leader, if the server answers and has one. */
  alive(): Promise<Result<string>>;
  /** Returns the index of the catalog, for which this agent has to ask the leader. */
  catalogIndex(address: string): Promise<Result<number>>;
  /** Returns the servers of the Consul behind this address, as `host:port`. */
  servers(address: string): Promise<Result<readonly string[]>>;
  agent(): Promise<Result<{ readonly version: string; readonly datacenter: string }>>;
  /** Returns `off` if this Consul has no access control. An unknown token is an error. */
  token(): Promise<Result<'valid' | 'off'>>;
  /** Returns the metadata of a node, or `undefined` if there is no node of this name. */
  nodeMeta(node: string, signal: AbortSignal): Promise<Result<StringMap | undefined>>;
  emptyNode(node: string, signal: AbortSignal): Promise<Result<EmptyNode | undefined>>;
  /** Returns the keys of the key/value store with this prefix; without one, its top level. Needs no permission if there are none. */
  keys(prefix: string, signal: AbortSignal): Promise<Result<readonly string[]>>;
  /** Returns the name, or else the id, of each. Only Consul Enterprise has namespaces and partitions. */
  listNames(what: keyof typeof listPaths, signal: AbortSignal): Promise<Result<readonly string[]>>;
  /** Returns an operation in the format for `transact`. */
  readonly encode: (operation: Operation) => EncodedOperation;
  /** Applies all of the operations, or none. */
  transact(
    operations: readonly EncodedOperation[],
    signal: AbortSignal,
  ): Promise<Result<Transacted>>;
}

/** Services to read at the same time, which leaves the server's capacity to others. */
export const readConcurrency = 6;

/** Matches no instance, for calls that only need the index in the headers. */
const nothing = 'ServiceID == ""';

export function createApi(
  http: Client,
  settings: Pick<
    ConsulSettings,
    'credentials' | 'datacenter' | 'namespace' | 'partition' | 'waitMs'
  >,
): ConsulApi {
  const { datacenter, namespace, partition, waitMs } = settings;
  const scope = {
    ...(datacenter === undefined ? {} : { dc: datacenter }),
    ...(namespace === undefined ? {} : { ns: namespace }),
    ...(partition === undefined ? {} : { partition }),
  };
  const url = (path: string, query: StringMap = {}): string => {
    const text = new URLSearchParams({ ...scope, ...query }).toString();
    return text === '' ? path : `${path}?${text}`;
  };
  /**
   * For lists. With `discovery_max_stale`, an agent lets any server answer. That server may not know
   * a change yet that another one has just reported, and it would be missed.
   */
  const listUrl = (path: string, query: StringMap = {}): string =>
    url(path, { leader: '', ...query });
  const ownToken: ConsulApi['token'] = async () => {
    const answer = await http.call({
      method: 'GET',
      // A token may be known only in its own datacenter.
      path: url('/v1/acl/token/self'),
    });
    if (answer.kind === 'ok') return { ok: true, value: 'valid' };
    const off = answer.kind === 'refused' && /ACL support disabled/i.test(answer.message);
    return off ? { ok: true, value: 'off' } : { ok: false, error: answer };
  };
  const read = async <T>(
    call: Omit<HttpRequest, 'method'>,
    decode: (body: unknown, translates: boolean) => T,
  ): Promise<Result<Indexed<T>>> => {
    const answer = await decodedCall(
      (check) => http.call({ method: 'GET', ...call, check }),
      (body, { headers }) => {
        // Other datacenters call instances at their WAN addresses (`translate_wan_addrs`).
        const translates = headers['x-consul-translate-addresses'] === 'true';
        return { headers, value: decode(body, translates) };
      },
      call.path,
    );
    if (!answer.ok) return answer;
    const { headers, value } = answer.value;
    const error = incompleteness(headers);
    if (error !== undefined) return { ok: false, error };
    if (settings.credentials === undefined && headers['x-consul-default-acl-policy'] === 'deny') {
      // The default policy is in the configuration even if access control is off.
      const token = await ownToken();
      if (!token.ok || token.value !== 'off') return { ok: false, error: tokenRequired };
    }
    return { ok: true, value: { index: indexIn(headers), value } };
  };
  const watch = (path: string, query: StringMap, blocking: Blocking | undefined) =>
    blocking === undefined
      ? { path: listUrl(path, query) }
      : {
          path: listUrl(path, {
            ...query,
            index: String(blocking.index),
            // Consul waits up to a sixteenth longer, and a proxy may allow just `waitMs`: nginx's default is ours.
            wait: `${Math.ceil(waitMs * (7 / 8))}ms`,
          }),
          use: 'watch' as const,
          signal: blocking.signal,
          waitMs,
        };
  const readIndex = (name: string, blocking?: Blocking) =>
    read(
      watch(`/v1/catalog/service/${encodeURIComponent(name)}`, { filter: nothing }, blocking),
      () => undefined,
    );

  return {
    names: (blocking) => read(watch('/v1/catalog/services', {}, blocking), decodeNames),

    consistentNames: () =>
      read({ path: url('/v1/catalog/services', { consistent: '' }), use: 'write' }, decodeNames),

    failingChecks: (blocking) =>
      read(
        watch('/v1/health/state/any', { filter: 'Status != "passing"' }, blocking),
        decodeChecks,
      ),

    nodes: (blocking) =>
      read(watch('/v1/catalog/nodes', { filter: 'Node == ""' }, blocking), () => undefined),

    async service(name, { filter, consistent = false, signal } = {}) {
      const answer = await read(
        {
          path: listUrl(`/v1/health/service/${encodeURIComponent(name)}`, {
            ...(filter === undefined ? {} : { filter }),
            ...(consistent ? { consistent: '' } : {}),
          }),
          // Only the sink passes a signal.
          ...(signal === undefined ? {} : { use: 'write', signal }),
        },
        (body, translates) =>
          decodeInstances(body, translates).filter((instance) => instance.name === name),
      );
      const isHidden = !answer.ok && isUnaddressable(name, answer.error);
      return isHidden ? { ok: true, value: { index: 0, value: [] } } : answer;
    },

    async serviceIndex(name) {
      const answer = await readIndex(name);
      return answer.ok ? { ok: true, value: answer.value.index } : answer;
    },

    serviceChange: readIndex,

    summaries: () => read({ path: url('/v1/internal/ui/nodes') }, decodeSummaries),

    async alive() {
      const answer = await http.call({
        method: 'GET',
        path: url('/v1/status/leader'),
      });
      if (answer.kind !== 'ok') return { ok: false, error: answer };
      return typeof answer.body === 'string' && answer.body !== ''
        ? { ok: true, value: answer.body }
        : { ok: false, error: noLeader };
    },

    async catalogIndex(address) {
      // No node has this metadata, so the list is empty.
      const path = listUrl('/v1/catalog/services', { 'node-meta': 'syncer-health-check:1' });
      const answer = await read({ path, address, use: 'check' }, decodeNames);
      return answer.ok ? { ok: true, value: answer.value.index } : answer;
    },

    servers(address) {
      const path = url('/v1/status/peers');
      return decodedCall(
        (check) => http.call({ method: 'GET', path, address, check }),
        decodeServers,
        path,
      );
    },

    agent() {
      const path = '/v1/agent/self';
      return decodedCall((check) => http.call({ method: 'GET', path, check }), decodeAgent, path);
    },

    token: ownToken,

    async nodeMeta(node, signal) {
      const path = url('/v1/catalog/nodes', {
        filter: `Node == ${quoted(node)}`,
        consistent: '',
      });
      const answer = await read({ path, signal }, (body) => decodeNodeMeta(body, node));
      return answer.ok ? { ok: true, value: answer.value.value } : answer;
    },

    async emptyNode(node, signal) {
      const path = url(`/v1/catalog/node-services/${encodeURIComponent(node)}`, { consistent: '' });
      const answer = await read({ path, signal }, decodeEmptyNode);
      return answer.ok ? { ok: true, value: answer.value.value } : answer;
    },

    async keys(prefix, signal) {
      const path = url(`/v1/kv/${prefix}`, { keys: '', ...(prefix === '' && { separator: '/' }) });
      const listed = await read({ path, signal }, (body) => stringsIn(body, 'keys'));
      if (listed.ok) return { ok: true, value: listed.value.value };
      return isNotFound(listed.error) ? { ok: true, value: [] } : listed;
    },

    async listNames(what, signal) {
      const listed = await read({ path: url(listPaths[what]), signal }, (body) =>
        listIn(body, what).flatMap((each) => {
          if (typeof each === 'string') return each;
          const entry = objectOf(each, what);
          if (what === 'mesh' && isPlain({ kind: stringAt(entry, 'Kind') })) return [];
          return stringAt(entry, 'Name') || stringAt(entry, 'ID');
        }),
      );
      if (listed.ok) return { ok: true, value: listed.value.value };
      return isNotFound(listed.error) ? { ok: true, value: [] } : listed;
    },

    encode: (operation) => encodeOperation(operation, settings),

    async transact(operations, signal) {
      const written = await decodedCall(
        (check) =>
          http.call({
            method: 'PUT',
            path: url('/v1/txn'),
            body: encodeTransaction(operations),
            read: readAsText,
            signal,
            check,
          }),
        (body) => ({ done: true, index: decodeTransactionIndex(String(body)) }) as const,
        '/v1/txn',
      );
      if (written.ok) return written;
      const answer = written.error;
      if (answer.kind === 'failed' || answer.status !== 409) return { ok: false, error: answer };
      return decoded(
        () => ({ done: false, errors: decodeTransactionErrors(answer.message) }),
        '/v1/txn',
      );
    },
  };
}

/** Quotes a string for a filter expression. */
export function quoted(text: string): string {
  return JSON.stringify(text);
}

/** Consul rejects paths with other characters. */
export const printable = /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]*$/u;

/**
 * Returns true if Consul rejected a path because of this name. Its catalog accepts any name, but then
 * no consumer can ask for it, nor can we.
 */
function isUnaddressable(name: string, error: RegistryError): boolean {
  if (error.kind !== 'refused') return false;
  if (error.status === 400) return !printable.test(name);
  // It redirects to a path without empty parts and dots. Before 1.19, escaping does not help.
  return [301, 307].includes(error.status) && /(^|\/)\.{0,2}(\/|$)/.test(name);
}

function isNotFound(error: RegistryError): boolean {
  return error.kind === 'refused' && error.status === 404;
}

const noLeader: RegistryError = {
  kind: 'refused',
  status: 500,
  code: '',
  message: 'No cluster leader',
};

function indexIn(headers: IncomingHttpHeaders): number {
  const index = Number(headers['x-consul-index'] ?? 0);
  return Number.isSafeInteger(index) && index > 0 ? index : 0;
}

/** Returns why an answer may be incomplete or outdated. */
function incompleteness(headers: IncomingHttpHeaders): RegistryError | undefined {
  if (isFiltered(headers)) {
    return permissionError('the answer is filtered: the token may not read every service and node');
  }
  return headers['x-consul-knownleader'] === 'false' ? noLeader : undefined;
}

/** Returns the error for a token that may not see everything. */
export function permissionError(message: string): RegistryError {
  return { kind: 'refused', status: 403, code: '', message };
}

const tokenRequired = permissionError(
  'without a token, nobody can tell whether this Consul shows everything: set registry.credentials.token',
);
