// Read requests of the control API between the replicas of a site, over their RPC ports.

import { hash, timingSafeEqual } from 'node:crypto';
import { callOn, type UnaryMethod } from '../../proto/control/client.ts';
import type { RequestOf, ResponseOf } from '../../proto/control/requests.ts';
import { grpcTransport } from '../../proto/control/socket-transport.ts';
import { timeoutMsOf } from '../../proto/control/timeouts.ts';
import type { Transport as Connection } from '../../proto/control/transport.ts';
import { asSyncerError, SyncerError } from '../../proto/errors.ts';
import { clientOptions } from '../mesh/transport/grpc-client.ts';
import type { Services } from '../mesh/transport/grpc-servers.ts';
import type { Transport } from '../mesh/transport/transport.ts';
import { hostPort } from '../support/address.ts';
import type { ReplicaPeers } from './replica-peers.ts';

export interface ReplicaCalls {
  /** Returns the leader, if that is another replica and etcd confirms it. */
  otherLeader(): string | undefined;
  /**
   * Returns what that replica itself knows. Rejects with a `SyncerError`. By default it leaves half of
   * the client's timeout for an answer from here.
   */
  call<Name extends UnaryMethod>(
    node: string,
    name: Name,
    request: RequestOf<Name>,
    timeoutMs?: number,
  ): Promise<ResponseOf<Name>>;
  serve(services: Services): void;
  /** Whether a request with this token comes from a replica of this site. */
  admits(token: string): boolean;
}

interface ReplicaCallsOptions extends Pick<ReplicaCalls, 'otherLeader'> {
  readonly site: string;
  readonly transport: Pick<Transport, 'credentials' | 'serve'>;
  readonly peers: Pick<ReplicaPeers, 'rpcOf'>;
  /** `undefined` until this replica has registered in etcd. */
  readonly secret: () => string | undefined;
}

/** Its connections stay open until `signal` aborts, because a page asks every second. */
export function createReplicaCalls(
  options: ReplicaCallsOptions,
  signal: AbortSignal,
): ReplicaCalls {
  const { site, transport, peers, secret, otherLeader } = options;
  const connections = new Map<string, Connection>();
  signal.addEventListener('abort', () => connections.forEach((connection) => connection.close()));

  const connect = (node: string): Connection | undefined => {
    const rpc = peers.rpcOf(node);
    if (rpc === undefined || signal.aborted) return undefined;
    const target = hostPort(rpc.host, rpc.port);
    const credentials = transport.credentials(rpc.host, rpc.tls, site);
    const connection = grpcTransport({ target, credentials, options: clientOptions }, target);
    connections.set(node, connection);
    return connection;
  };

  return {
    otherLeader,
    serve: (services) => transport.serve(services),

    admits(token) {
      const own = secret();
      return own !== undefined && timingSafeEqual(digest(token), digest(own));
    },

    async call(node, name, request, timeoutMs = timeoutMsOf(name, request) / 2) {
      const token = secret();
      const connection = connections.get(node) ?? connect(node);
      if (token === undefined || connection === undefined) {
        throw new SyncerError('cluster.no-answer', { node });
      }
      try {
        return await callOn(connection, { token })(name, request, timeoutMs);
      } catch (error) {
        // A new connection has the present address and certificates, and does not wait for gRPC's back-off.
        if (isBroken(error) && connections.get(node) === connection) {
          connections.delete(node);
          connection.close();
        }
        throw error;
      }
    },
  };
}

function isBroken(error: unknown): boolean {
  return ['control.not-running', 'control.no-answer'].includes(asSyncerError(error).code);
}

function digest(text: string): Buffer {
  return hash('sha256', text, 'buffer');
}
