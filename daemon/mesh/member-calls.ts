// Queries, pings and commands to the members of the pool: by gossip, and over the transport where gossip does not reach.

import { status, type handleUnaryCall } from '@grpc/grpc-js';
import { Buffer } from 'node:buffer';
import { toServiceError } from '../../proto/control/error-transport.ts';
import {
  PoolServiceService,
  type QueryRequest,
  type QueryResponse,
} from '../../proto/gen/syncer/pool/v1/pool.ts';
import type { Directory } from './directory/directory.ts';
import { announcesWorkstation, rpcAddressOf } from './directory/tags.ts';
import type { GossipPool } from './gossip/pool.ts';
import type { Links } from './links/links.ts';
import type { Transport } from './transport/transport.ts';
import { callPool } from './trust/call.ts';
import type { ClosedPool } from './trust/closed-pool.ts';

export type { IncomingQuery, KeyOperation, PingResult } from './gossip/pool.ts';

export type MemberCalls = Pick<GossipPool, 'query' | 'answer' | 'ping' | 'forceLeave' | 'keys'>;

interface MemberCallsOptions {
  readonly gossip: GossipPool;
  readonly directory: Directory;
  readonly transport: Transport;
  readonly closedPool: ClosedPool | undefined;
  readonly links: Pick<Links, 'ping'> | undefined;
}

const defaultTimeoutMs = 5_000;

export function createMemberCalls(options: MemberCallsOptions): MemberCalls {
  const { gossip, directory, transport, closedPool, links } = options;
  const handlers = new Map<string, Parameters<MemberCalls['answer']>[1]>();

  const query: handleUnaryCall<QueryRequest, QueryResponse> = (call, callback) => {
    const { root = '' } = transport.callerAt(call.getPeer()).identity ?? {};
    const from = closedPool?.roster.admissionOf(root)?.node;
    if (from === undefined) {
      callback({
        code: status.PERMISSION_DENIED,
        details: 'no certificate of this pool was shown',
      });
      return;
    }
    Promise.resolve({ ...call.request, from })
      .then((asked) => handlers.get(asked.name)?.(asked))
      .then(
        (payload) => callback(null, { payload: payload && Buffer.from(payload) }),
        (error: unknown) => callback(toServiceError(error)),
      );
  };
  if (links !== undefined) {
    transport.serve({
      members: (server) => server.addService({ query: PoolServiceService.query }, { query }),
    });
  }

  /** Returns the running members of other sites that gossip may not reach. */
  const apart = () => {
    const heard = new Set(
      gossip.members().flatMap((one) => (one.status === 'alive' ? one.name : [])),
    );
    return directory.syncers().flatMap((syncer) => {
      const { name: node, info } = syncer;
      if (syncer.status !== 'alive' || info.cluster === directory.site) return [];
      if (announcesWorkstation(syncer)) return [];
      const to = { site: info.cluster, address: rpcAddressOf(syncer, info), tls: true };
      const isGossiped = heard.has(node);
      return isGossiped && transport.paths.isDirect(to) ? [] : { node, to, isGossiped };
    });
  };

  return {
    keys: (operation, key) => gossip.keys(operation, key),

    ping: (node, address, timeoutMs) =>
      links?.ping(node, address, timeoutMs) ?? gossip.ping(node, address, timeoutMs),

    async forceLeave(node, prune) {
      const isNamed = ({ name }: { readonly name: string }): boolean => name === node;
      const isOnlyLinked = directory.members().some(isNamed) && !gossip.members().some(isNamed);
      directory.reportGone(node, prune);
      if (!isOnlyLinked) await gossip.forceLeave(node, prune);
    },

    answer(name, handler) {
      handlers.set(name, handler);
      gossip.answer(name, handler);
    },

    /** `filterTags` selects no member outside gossip. */
    async query(name, payload, wishes) {
      const { filterNodes, filterTags, timeoutMs = defaultTimeoutMs } = wishes;
      const isSelected = (node: string): boolean =>
        filterTags === undefined && filterNodes?.includes(node) !== false;
      const called = apart().filter(({ node }) => isSelected(node));
      const request = { name, payload: Buffer.from(payload) };
      const calls = called.map(async ({ node: from, to }) => ({
        from,
        ...(await transport.channel(to, (channel) =>
          callPool('query', request, { ...channel, timeoutMs }),
        )),
      }));
      const [gossiped, settled] = await Promise.all([
        gossip.query(name, payload, wishes),
        Promise.allSettled(calls),
      ]);
      const answers = settled.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
      const acks = wishes.wantAck === true ? answers.map(({ from }) => from) : [];
      const responses = answers.flatMap(({ from, payload: answer }) =>
        answer === undefined || gossiped.responses.some((one) => one.from === from)
          ? []
          : { from, payload: answer },
      );
      const workstations = gossip
        .members()
        .filter(
          (one) => one.status === 'alive' && announcesWorkstation(one) && isSelected(one.name),
        );
      return {
        acks: [...new Set([...gossiped.acks, ...acks])],
        responses: [...gossiped.responses, ...responses],
        asked:
          gossiped.asked -
          workstations.length +
          called.filter(({ isGossiped }) => !isGossiped).length,
      };
    },
  };
}
