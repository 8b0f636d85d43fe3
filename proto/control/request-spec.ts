// What a row of requests.ts declares.

import type * as z from 'zod';
import type { Role } from './roles.ts';

/** One method of the HTTP API. Without `toRequest` and `toResponse`, body and answer are the messages of the RPC. */
export interface Route<Body = unknown, Request = unknown, Response = unknown> {
  readonly schema: z.ZodType<Body>;
  /** `version` is that of the program that forwards the request. */
  toRequest?(body: Body, version: string): Request;
  toResponse?(response: Response): unknown;
}

export interface RequestSpec<Request = unknown, Response = unknown> {
  /**
   * A viewer can read everything but secrets. An operator can pause synchronisation and make decisions. An administrator
   * can change the configuration and the members, read keys, and make the daemon read files or connect to addresses.
   */
  readonly role: Role;
  readonly allowsManagers: boolean;
  /** It changes nothing, and needs more than a viewer because of what it reads. */
  readonly onlyReads?: true;
  /** Repeats the .proto for the page, which cannot load gRPC. The compiler checks that both agree. */
  readonly stream?: boolean;
  /**
   * Set if it reads about the site and not about one machine. Only these requests may be sent from one replica to another.
   * `leader`: a follower forwards it. `merged`: its handler joins the answers of several replicas.
   */
  readonly replicas?: 'leader' | 'merged';
  /** By their names in the HTTP API. */
  readonly routes?: Readonly<
    Record<string, Route<Request, Request, Response> | MappedRoute<Request, Response>>
  >;
}

export type MappedRoute<Request, Response> = Route<unknown, Request, Response> &
  Required<Pick<Route<unknown, Request>, 'toRequest'>>;

export function changesSomething({
  role,
  onlyReads,
}: Pick<RequestSpec, 'role' | 'onlyReads'>): boolean {
  return role !== 'viewer' && onlyReads !== true;
}

/** For a request that a manager may send too. */
export const managed = (role: Role) => ({ role, allowsManagers: true });

/** For a request that would give a manager a secret, rights on the machine or a third site, or would cut it off for good. */
export const local = (role: Role) => ({ role, allowsManagers: false });
