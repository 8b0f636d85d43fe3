// How a connection gets to another member: directly, or in a tunnel, which mesh/links provides in a closed pool.

import { tunnelLimits, type ReplicationLimits } from './limits.ts';

export interface Tunnel {
  /** The RPC address of the member at the other end. */
  readonly address: string;
  /** The sites that pass it on, the nearest first. Empty if it only runs over a link of ours. */
  readonly relays: readonly string[];
}

export interface Path {
  /** What to dial: the member's address, or the local end of the tunnel. */
  readonly address: string;
  readonly tunnel?: Tunnel;
  /** Aborts, with a text as its reason, once another path is better. */
  readonly superseded?: AbortSignal;
  /** Returns why the tunnel has broken, which the connection in it cannot tell. */
  failure?(): string | undefined;
}

export interface Paths {
  /** Calls `run` with the best path to the member of a site at an address. Rejects at once if there is none. */
  use<Result>(site: string, address: string, run: (path: Path) => Promise<Result>): Promise<Result>;
  /** Whether `use` would dial the member directly. */
  isDirect(site: string, address: string): boolean;
  /** Reports that a direct connection does not work, so that a tunnel is used until one does. */
  directFailed(site: string, address: string): void;
  /** Returns the tunnel through which the caller at this `host:port` has come, if any. */
  tunnelOf(caller: string): Tunnel | undefined;
}

/** How a stream runs that has no direct connection of its own. */
export interface Detour {
  readonly limits: ReplicationLimits;
  readonly relay: string | undefined;
  /** False inside the stream with a site of `peers.through`. */
  readonly isTunnelled: boolean;
}

export function detourOf(
  tunnel: Tunnel | undefined,
  limits: ReplicationLimits,
): Detour | undefined {
  return tunnel && { limits: tunnelLimits(limits), relay: tunnel.relays[0], isTunnelled: true };
}

export const directPaths: Paths = {
  use: (_site, address, run) => run({ address }),
  isDirect: () => true,
  directFailed: () => undefined,
  tunnelOf: () => undefined,
};
