// What the daemon and its gateway ask of each other.

import type { ProxyResolver } from '../../../proto/system/system-proxy.ts';
import type { Hop, Identity, UncheckedTls } from '../../mesh/transport/types.ts';
import type {
  CallDestination,
  CallGateway,
  CallPath,
  CallResult,
  CallTraffic,
  CallTrial,
  GrantTable,
  PortTable,
} from '../../model/calls.ts';

/** The ALPN name of a connection between two gateways. */
export const callsProtocol = 'syncer-calls/1';

/** The argument of the process. */
export interface GatewayOptions {
  readonly site: string;
  /** `calls.maxConnections`. */
  readonly maxConnections: number;
  /** Where the gateway of the next daemon finds this one. */
  readonly handoverPath: string;
  readonly hasSystemProxy: boolean;
}

/** What is missing stays as it is. */
export interface GatewaySettings {
  readonly ports?: PortTable;
  readonly grants?: GrantTable;
  /** The roots of the pool's members, and `peers.relayCalls`. */
  readonly pool?: { readonly roots: readonly string[]; readonly mayRelay: boolean };
  /** For each site in the port table, a text that changes with its routes. */
  readonly routes?: readonly (readonly [site: string, version: string])[];
}

export interface GatewayApi extends Pick<CallGateway, 'probe'> {
  /** Resolves after the effect was reported. */
  configure(settings: GatewaySettings): Promise<void>;
  /** Connects to a member that has asked for it. `self` is our own id on the links. */
  dial(hop: Hop, self: string): Promise<void>;
  try(destination: CallDestination): Promise<CallTrial>;
  /** Resets all calls, and ends the process. */
  stop(): void;
}

export type PortState = 'open' | 'taken' | 'failed';

/** The equal calls from another site within one second. */
export interface LoggedCalls {
  readonly site: string;
  /** The service with its address, or else what the caller has named. */
  readonly called: string;
  readonly result: CallResult;
  readonly count: number;
}

/** A call over an open session needs none of these. */
export interface DaemonQueries {
  tls(): Promise<UncheckedTls>;
  /** `certificate` is in PEM. */
  identify(certificate: string): Promise<Identity>;
  hopsTo(site: string): Promise<readonly Hop[]>;
  askToDial(member: string): Promise<boolean>;
  readonly systemProxy: ProxyResolver;
}

/** What has changed. */
export interface GatewayReport {
  readonly ports?: readonly (readonly [port: number, state: PortState])[];
  readonly paths?: readonly (readonly [site: string, path: CallPath])[];
  readonly traffic?: readonly CallTraffic[];
  readonly log?: readonly LoggedCalls[];
}

export interface DaemonApi extends DaemonQueries {
  report(report: GatewayReport): void;
}
