// Lasting gRPC connections between the members of a closed pool, by the name of their site.

import { Channel, ChannelCredentials, Client, connectivityState } from '@grpc/grpc-js';
import { errorMessage } from '../../proto/error-message.ts';
import { grpcReason } from '../support/grpc-reason.ts';
import type { Directory } from './directory/directory.ts';
import { rpcAddressOf } from './directory/tags.ts';
import { clientOptions } from './transport/grpc-client.ts';
import { pingOptions, type Services } from './transport/grpc-servers.ts';
import type { Transport } from './transport/transport.ts';
import type { Endpoint } from './transport/types.ts';
import type { ClosedPool } from './trust/closed-pool.ts';
import type { Roster } from './trust/roster.ts';

export interface SyncerEndpoint extends Endpoint {
  readonly node: string;
  readonly isAlive: boolean;
  /** Missing if it is too old to announce it. */
  readonly version: string | undefined;
}

export interface MemberChannel {
  readonly channel: Channel;
  /** Aborts when the connection has broken or another path is better. Running calls may still end well. */
  readonly outdated: AbortSignal;
  close(): void;
}

export interface MemberChannels {
  readonly roster: Pick<
    Roster,
    | 'has'
    | 'identities'
    | 'lineageOf'
    | 'namesOf'
    | 'isNamesake'
    | 'pastUses'
    | 'recoveryKeysOf'
    | 'rootIds'
    | 'siteNames'
    | 'siteOf'
    | 'untrustedBy'
    | 'workstations'
  >;
  syncers(): readonly SyncerEndpoint[];
  /** Returns the name under which the machine of a site runs, after a rename or a finished move. */
  presentName(site: string): string;
  /** Resolves once the syncer has proven its site, so a rejection means that nothing was sent. */
  connect(to: Endpoint): Promise<MemberChannel>;
  serve(services: Services): void;
  /** Returns the proven root of who has made a call, given its `getPeer()`; empty if there is none. */
  rootAt(address: string): string;
  /** Reports changes of the roster and of the syncers. */
  onChange(listener: () => void): () => void;
}

/** After this time, a tunnel is tried instead of a direct connection. */
const firstTimeoutMs = 3_000;
/** For a handshake or a ping. An overloaded machine is slow, but not away. */
const patienceMs = 15_000;
const largestAnswerBytes = 16 * 1024 * 1024;

export function memberChannels(
  pool: ClosedPool,
  directory: Directory,
  transport: Transport,
): MemberChannels {
  return {
    get roster() {
      return pool.roster;
    },
    syncers: () =>
      directory.syncers().map((syncer) => ({
        site: syncer.info.cluster,
        node: syncer.name,
        address: rpcAddressOf(syncer, syncer.info),
        isAlive: syncer.status === 'alive',
        version: syncer.info.version,
      })),
    presentName(site) {
      const { roster } = pool;
      const successions = [...roster.successions()].filter(([, former]) => former.includes(site));
      if (successions.length === 0) return site;
      const running = directory.syncers().filter(({ status }) => status === 'alive');
      if (running.some(({ info }) => info.cluster === site)) return site;
      // Until a move is finished, the successor runs under a node name of its own.
      const heir = running.find(
        ({ name, info }) =>
          successions.some(([next]) => next === info.cluster) &&
          (roster.isFormerName(site) || roster.hasNode(site, name)),
      );
      return heir?.info.cluster ?? site;
    },
    async connect(to) {
      if (!pool.roster.isClosed) throw new Error('the pool is not closed yet');
      const wasDirect = transport.paths.isDirect(to);
      try {
        return await open(transport, to, wasDirect ? firstTimeoutMs : patienceMs);
      } catch (error) {
        if (!wasDirect) throw error;
        transport.paths.directFailed(to);
        return open(transport, to, patienceMs);
      }
    },
    serve: (services) => transport.serve(services),
    rootAt(address) {
      const { site, root = '' } = transport.callerAt(address).identity ?? {};
      return site === undefined ? '' : root;
    },
    onChange(listener) {
      const stops = [directory.onEvent(listener), directory.onAdmissions(listener)];
      return () => stops.forEach((stop) => stop());
    },
  };
}

function open(transport: Transport, to: Endpoint, timeoutMs: number): Promise<MemberChannel> {
  const opened = Promise.withResolvers<MemberChannel>();
  const closed = Promise.withResolvers<undefined>();
  transport
    .channel({ ...to, tls: true }, async (path) => {
      const { address, target = address, credentials, tunnel, superseded } = path;
      const channel = new Channel(target, credentials, {
        ...clientOptions,
        // A tunnel closes when its other end is gone.
        ...(tunnel === undefined
          ? { ...pingOptions, 'grpc.keepalive_timeout_ms': patienceMs }
          : {}),
        'grpc.max_receive_message_length': largestAnswerBytes,
      });
      try {
        await untilReady(channel, timeoutMs).catch((error: unknown) => {
          throw new Error(path.failure?.() ?? errorMessage(error), { cause: error });
        });
        const outdated = new AbortController();
        channel.watchConnectivityState(connectivityState.READY, Infinity, () => outdated.abort());
        superseded?.addEventListener('abort', () => outdated.abort());
        opened.resolve({
          channel,
          outdated: outdated.signal,
          close: () => closed.resolve(undefined),
        });
        await closed.promise;
      } finally {
        channel.close();
      }
    })
    .catch(opened.reject);
  return opened.promise;
}

/** Unlike gRPC's `waitForReady`, it rejects at the first failure. */
async function untilReady(channel: Channel, timeoutMs: number): Promise<void> {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const state = channel.getConnectivityState(true);
    if (state === connectivityState.READY) return;
    if (state === connectivityState.TRANSIENT_FAILURE) throw new Error(await lastError(channel));
    const timeout = await new Promise<Error | undefined>((resolve) => {
      channel.watchConnectivityState(state, deadline, resolve);
    });
    if (timeout !== undefined) throw new Error(`no answer within ${timeoutMs / 1_000} s`);
  }
}

/** gRPC only tells a call why its channel has failed. That call ends at once, and sends nothing. */
function lastError(channel: Channel): Promise<string> {
  const client = new Client('', ChannelCredentials.createInsecure(), { channelOverride: channel });
  const same = (bytes: Buffer): Buffer => bytes;
  const options = { deadline: Date.now() + firstTimeoutMs };
  return new Promise((resolve) => {
    client.makeUnaryRequest('/', same, same, Buffer.alloc(0), options, (error) =>
      resolve(grpcReason(error)),
    );
  });
}
