// The parsed form of an API call, and helpers for route handlers.

import type { ServiceKey, Tenant } from './content.ts';
import type { Reply } from './http.ts';
import { json } from './http.ts';
import type { Registry } from './registry.ts';
import type { ServerFacts } from './server-facts.ts';

/** A parsed API call. */
export interface Call {
  readonly registry: Registry;
  readonly facts: ServerFacts;
  readonly tenant: Tenant;
  /** Values of the `:` parameters of the path, in order. */
  readonly names: readonly string[];
  readonly query: URLSearchParams;
  readonly body: string;
  readonly consumerId: string;
  /** The caller, as shown in the history. */
  readonly who: string;
}

export interface Route {
  readonly method: string;
  /** `:` marks a parameter. In every `/v4/` path the first one is the project. */
  readonly path: string;
  readonly handle: (call: Call) => Reply;
  readonly bodyLimit?: number;
}

export const root = '/v4/:/registry';
/** The path of one service. */
export const one = `${root}/microservices/:`;

/** The error detail for a body that is not JSON or has the wrong shape. */
export const unmarshal = 'Unmarshal error';

/** Returns the service key from a query. */
export function queryKey(query: URLSearchParams): ServiceKey {
  return {
    environment: query.get('env') ?? '',
    appId: query.get('appId') ?? '',
    serviceName: query.get('serviceName') ?? '',
    version: query.get('version') ?? '',
  };
}

/** Returns an answer with the list under `name`. Like a real server, it omits an empty list. */
export function listOf(name: string, list: readonly unknown[] | undefined): Reply {
  return json(list === undefined || list.length === 0 ? {} : { [name]: list });
}
