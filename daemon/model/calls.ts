// Calls through the pool: what the engine tells the gateway, and what it learns from it. daemon/calls implements it.

import type { DialPolicy } from './dial-policy.ts';

/** Returns the name of one endpoint of an exported instance. `endpoint` is its number, or the metadata key that has its port. */
export function callTarget(
  serviceId: string,
  instanceId: string,
  endpoint: number | string,
): string {
  return JSON.stringify([serviceId, instanceId, endpoint]);
}

/** Returns the ids in a `callTarget`. */
export function readCallTarget(target: string): readonly [serviceId: string, instanceId: string] {
  const [serviceId, instanceId] = JSON.parse(target) as [string, string];
  return [serviceId, instanceId];
}

export interface CallDestination {
  readonly site: string;
  /** `callTarget`. */
  readonly target: string;
}

/** The ports of the copies at this site. */
export interface PortTable {
  /** The local addresses to bind. */
  readonly hosts: readonly string[];
  /** The networks of the consumers that may connect. Empty: private addresses, and this machine. */
  readonly from: readonly string[];
  /** A port without `to` stays bound, so that no other program gets its callers, and resets each connection. */
  readonly ports: readonly {
    readonly port: number;
    readonly to?: CallDestination | undefined;
    /** Where a freed port has led. Its open calls may finish. */
    readonly formerSite?: string | undefined;
  }[];
  /** The sites that allow some of these calls. One that has just done so has a gateway now, so its path is tried again. */
  readonly allowedBy?: readonly string[];
  /**
   * A hash of the rules behind the table, equal across restarts. When it changes, open calls end unless the table still
   * allows them. Other changes only affect new calls, so that an instance that has deregistered can finish its work.
   * Missing while the table may be incomplete, as after a start.
   */
  readonly rulesHash?: number | undefined;
}

/** One endpoint here that other sites may call. */
export interface Grant {
  /** `callTarget`. */
  readonly target: string;
  /** Exact names. */
  readonly sites: readonly string[];
  /** As it is registered: an address or a name. */
  readonly host: string;
  readonly port: number;
  /** For the log. */
  readonly service: string;
}

export interface GrantTable extends Pick<PortTable, 'rulesHash'> {
  readonly grants: readonly Grant[];
  /** Who may call each service. That decides on the open calls of instances that have deregistered. */
  readonly callers?: readonly (readonly [serviceId: string, sites: readonly string[]])[];
  /** The gateway applies it to the resolved address of each call. */
  readonly policy: DialPolicy;
}

/**
 * - `no-route`: no connection to the next site could be made, or it has broken.
 * - `no-gateway`: a site runs no gateway. It has not allowed any calls, or is starting.
 * - `no-relay`: a site between the two lacks `peers.relayCalls`.
 * - `not-allowed`: no rule lets this site call that instance now, or the consumer is outside `calls.from`.
 * - `not-listed`: its address is outside `calls.serve`.
 * - `forbidden`: its address is never dialled.
 * - `limit`: `calls.maxConnections` is reached.
 * - `unresolved`, `refused`, `silent`: the instance's name is unknown, its port is closed, or it does not answer.
 */
export const callFailures = [
  'no-route',
  'no-gateway',
  'no-relay',
  'not-allowed',
  'not-listed',
  'forbidden',
  'limit',
  'unresolved',
  'refused',
  'silent',
] as const;
export type CallFailureCode = (typeof callFailures)[number];
export type CallResult = 'connected' | CallFailureCode;

export interface CallFailure {
  readonly code: CallFailureCode;
  /** The site that has refused, or could not be reached. It may be this one. */
  readonly site: string;
  /** In English, from the system; may be empty. */
  readonly detail: string;
}

/** The way to the gateway of another site. */
export type CallPath =
  | { readonly state: 'unknown' }
  /** The last attempt has worked, and the links still lead there. `relays`: the nearest first. */
  | { readonly state: 'up'; readonly relays: readonly string[]; readonly roundTripMs: number }
  /** `sinceMs`: milliseconds since 1970. */
  | { readonly state: 'down'; readonly sinceMs: number; readonly failure: CallFailure };

export interface CallTrial {
  /** Empty also if there is no path. */
  readonly relays: readonly string[];
  /** Missing if the instance has accepted a connection from its gateway. */
  readonly failure?: CallFailure | undefined;
}

/** `own`: the connection has arrived at this gateway. `open`: something else has accepted it, which may pass it on. */
export type PortProbe = 'own' | 'open' | 'refused' | 'silent';

/** The connections with one site in one direction, counted since the gateway has started. */
export interface CallTraffic {
  readonly site: string;
  /** `out`: consumers here call that site. `in`: it calls instances here. `relayed`: its sessions with third sites. */
  readonly direction: 'out' | 'in' | 'relayed';
  readonly open: number;
  readonly results: Readonly<Partial<Record<CallResult, number>>>;
  /** To that site, and from it. */
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** The time that all `connected` ones together took to connect. */
  readonly connectMs: number;
  /** Set if the latest connections have all failed: how many, when the last one did, and why. */
  readonly failing?:
    | { readonly count: number; readonly atMs: number; readonly code: CallFailureCode }
    | undefined;
}

/** Its process only runs while a table has entries, or this site relays calls. A restarted one gets the tables again. */
export interface CallGateway {
  /** Replaces the table. Resolves once `portState` is current, or the process has failed. Never rejects. */
  listen(table: PortTable): Promise<void>;
  /**
   * `taken`: another program has the port. `failed`: the address is not of this machine, or descriptors have run out.
   * Both are tried again every few seconds. `undefined`: it is not in the table, or the process has not answered yet.
   */
  portState(port: number): 'open' | 'taken' | 'failed' | undefined;
  /** Replaces the table. */
  serve(table: GrantTable): void;
  /** Known for the sites in the port table. A path that is down is tried again until it works. */
  pathTo(site: string): CallPath;
  /** Lets the other site connect to the instance now, without sending anything. Ends within 20 s, and never rejects. */
  try(destination: CallDestination): Promise<CallTrial>;
  /** Connects to the address of a copy, as a consumer on this machine does. Never rejects. */
  probe(address: { readonly host: string; readonly port: number }): Promise<PortProbe>;
  /** At most a second old. */
  readonly traffic: readonly CallTraffic[];
  /** Reports changes of `portState` and `pathTo`. */
  onChange(listener: () => void): () => void;
}
