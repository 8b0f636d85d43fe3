// Queries between the syncers of one site. Gossip does not prove who sends, so they go over RPC: with mutual TLS in a closed
// pool, and otherwise only from admitted addresses.

import { status, type handleUnaryCall } from '@grpc/grpc-js';
import { Buffer } from 'node:buffer';
import { toServiceError } from '../../proto/control/error-transport.ts';
import {
  PoolServiceService,
  type QueryReplicaRequest,
  type QueryResponse,
} from '../../proto/gen/syncer/pool/v1/pool.ts';
import { hostPort } from '../support/address.ts';
import type { Directory } from './directory/directory.ts';
import type { Syncer } from './directory/types.ts';
import type { GossipPool, QueryResult } from './gossip/pool.ts';
import type { Transport } from './transport/transport.ts';
import { callPool } from './trust/call.ts';
import type { Roster } from './trust/roster.ts';

export interface ReplicaQueries extends Pick<GossipPool, 'answer'> {
  query(
    name: string,
    payload: Uint8Array,
    options: { readonly filterNodes: readonly string[]; readonly timeoutMs?: number },
  ): Promise<Pick<QueryResult, 'responses'>>;
}

interface ReplicaQueriesOptions {
  readonly gossip: Pick<GossipPool, 'query' | 'answer'>;
  readonly directory: Pick<Directory, 'site' | 'node' | 'syncers'>;
  readonly transport: Pick<Transport, 'serve' | 'callerAt' | 'credentials'>;
  /** Missing in an open pool. */
  readonly roster: Pick<Roster, 'isClosed'> | undefined;
}

const defaultTimeoutMs = 5_000;

export function createReplicaQueries(options: ReplicaQueriesOptions): ReplicaQueries {
  const { gossip, directory, transport, roster } = options;
  const { site } = directory;
  const handlers = new Map<string, Parameters<GossipPool['answer']>[1]>();

  const isClosed = (): boolean => roster?.isClosed === true;
  const replicaNamed = (node: string): Syncer | undefined =>
    directory.syncers().find(({ name, info }) => name === node && info.cluster === site);
  /** During an upgrade: outside a closed pool, 0.5.0 asks and answers only by gossip. */
  const usesGossip = (node: string): boolean =>
    !isClosed() && replicaNamed(node)?.info.version?.startsWith('0.5.') === true;

  const queryReplica: handleUnaryCall<QueryReplicaRequest, QueryResponse> = (call, callback) => {
    const isReplica = isClosed()
      ? transport.callerAt(call.getPeer()).identity?.site === site
      : replicaNamed(call.request.from) !== undefined;
    if (!isReplica) {
      callback({ code: status.PERMISSION_DENIED, details: 'not of this site' });
      return;
    }
    Promise.resolve(call.request)
      .then((asked) => handlers.get(asked.name)?.(asked))
      .then(
        (payload) => callback(null, { payload: payload && Buffer.from(payload) }),
        (error: unknown) => callback(toServiceError(error)),
      );
  };
  const method = { queryReplica: PoolServiceService.queryReplica };
  transport.serve({ members: (server) => server.addService(method, { queryReplica }) });

  const call = async (
    node: string,
    name: string,
    payload: Uint8Array,
    timeoutMs = defaultTimeoutMs,
  ): Promise<Uint8Array | undefined> => {
    const syncer = replicaNamed(node);
    if (syncer === undefined) return undefined;
    const request = { name, payload: Buffer.from(payload), from: directory.node };
    const address = hostPort(syncer.address, syncer.info.rpcPort);
    const credentials = transport.credentials(syncer.address, syncer.info.tls, site);
    try {
      return (await callPool('queryReplica', request, { address, credentials, timeoutMs })).payload;
    } catch {
      return undefined;
    }
  };

  return {
    answer(name, handler) {
      handlers.set(name, handler);
      gossip.answer(name, (query) => (usesGossip(query.from) ? handler(query) : undefined));
    },

    async query(name, payload, wishes) {
      const answers = wishes.filterNodes.map(async (from) => {
        if (usesGossip(from))
          return (await gossip.query(name, payload, { ...wishes, filterNodes: [from] })).responses;
        const answer = await call(from, name, payload, wishes.timeoutMs);
        return answer === undefined ? [] : [{ from, payload: answer }];
      });
      return { responses: (await Promise.all(answers)).flat() };
    },
  };
}
