// What the gate passes on to the links of this member. `mesh/links` provides it.

import type { TLSSocket } from 'node:tls';
import type { IncomingQuery } from '../gossip/pool.ts';
import type { Caller } from './caller.ts';

/** The ALPN name of a link. */
export const linkProtocol = 'syncer-link/1';

export interface LinkService {
  /** Takes over a connection that has asked for a link, also to refuse it. */
  accept(socket: TLSSocket, caller: Caller): void;
  /** Whether the caller at this `host:port` is the local end of a tunnel. */
  isTunnel(caller: string): boolean;
  /** Whether gossip has a syncer of a version without links. */
  seesOlder(): boolean;
  answer(query: IncomingQuery): Promise<Uint8Array | undefined>;
}
