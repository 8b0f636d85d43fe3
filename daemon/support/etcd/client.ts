// The etcd client of the cluster, based on the npm package etcd3: every call has a deadline, nothing is retried
// silently, and a watch reports its end instead of hiding it.

import { AlarmAction, EtcdPermissionDeniedError } from 'etcd3';
import type { ICompare, IEvent, IKeyValue, IOptions, IRequestOp } from 'etcd3';
import type { EtcdChange, EtcdEntry, EtcdGuard, EtcdKv, EtcdWatch, EtcdWrite } from './kv.ts';
import type { Clock } from '../clock.ts';
import { DnsWatch } from '../dns-watch.ts';
import { trustSystemCas } from '../system-ca.ts';
import type { TlsTexts } from '../renewed-certificates.ts';
import { EtcdConnection } from './connection.ts';

/** How to reach etcd. */
export interface EtcdAccess {
  /** `http://host:port`, or https with `tls`. */
  readonly endpoints: readonly string[];
  readonly user?: string;
  readonly password?: string;
  readonly tls?: TlsTexts;
  /** The name in etcd's certificate, if it is not the host of the endpoints. */
  readonly serverName?: string;
}

export interface EtcdMemberEntry {
  readonly id: string;
  /** Empty if it was added but never started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
}

export interface EtcdClient extends EtcdKv {
  /** Returns the id of a new lease. */
  grant(ttlSeconds: number): Promise<string>;
  /** Returns the remaining seconds of the lease, or 0 if it is gone. */
  keepAlive(lease: string): Promise<number>;
  /**
   * Returns for at least how long a lease has not been renewed, in milliseconds but only exact to a second;
   * `undefined` if it is gone.
   */
  unheardMs(lease: string): Promise<number | undefined>;
  /** Ends a lease and deletes its keys. The lease may already be gone. */
  revoke(lease: string): Promise<void>;
  members(): Promise<readonly EtcdMemberEntry[]>;
  addMember(peerUrl: string): Promise<readonly EtcdMemberEntry[]>;
  updateMember(id: string, peerUrl: string): Promise<void>;
  removeMember(id: string): Promise<void>;
  /** The status of the member that answers. */
  status(): Promise<{
    /** Empty if unknown: some versions report it only to root. */
    readonly version: string;
    /** Size of its file, and how much of it is in use. */
    readonly dbBytes: number;
    readonly usedBytes: number;
    /** Which member it is, and which one leads them. */
    readonly memberId: string;
    readonly leaderId: string;
  }>;
  /** Makes another member the leader. Must be sent to the present one. */
  moveLeader(toId: string): Promise<void>;
  defragment(): Promise<void>;
  /** Whether etcd rejects writes because its file has reached the quota. */
  isFull(): Promise<boolean>;
  /** Allows writes again, which etcd never does by itself, however much room there is. */
  endFull(): Promise<void>;
  close(): void;
}

/** The longest wait for an answer. */
const callMs = 2_000;
/** A login needs a connection of its own, and etcd checks the password with bcrypt: seconds on a busy machine. */
const loginMs = 10_000;
/** Reading everything and defragmenting take longer with more data. */
const longCallMs = 30_000;
const pageSize = 5_000;
/**
 * A connection that is silent for `keepaliveMs` is checked, and has `keepaliveTimeoutMs` to answer. etcd refuses checks
 * more often than every 5 s.
 */
const keepaliveMs = 10_000;
const keepaliveTimeoutMs = 3_000;

/** etcd3's own retries would hide how long a call takes. We decide ourselves. */
const once = {
  execute: async <T>(run: (context: { signal: AbortSignal }) => PromiseLike<T> | T): Promise<T> =>
    run({ signal: new AbortController().signal }),
  onSuccess: () => ({ dispose: () => undefined }),
  onFailure: () => ({ dispose: () => undefined }),
};

/** Returns the client; it connects when it is first asked. */
export function createEtcdClient(access: EtcdAccess, clock?: Clock): EtcdClient {
  const { endpoints, user, password, tls, serverName } = access;
  const within = (ms = callMs): { deadline: Date } => ({ deadline: new Date(Date.now() + ms) });
  const isSecure = tls?.ca !== undefined || endpoints.some((one) => one.startsWith('https:'));
  if (isSecure && tls?.ca === undefined) trustSystemCas();
  keepFromProxy(endpoints);
  const options: IOptions = {
    hosts: [...endpoints],
    ...(user === undefined
      ? {}
      : { auth: { username: user, password: password ?? '', callOptions: () => within(loginMs) } }),
    // etcd3 asks for these after the login, which therefore does not use up the deadline of a call.
    defaultCallOptions: (call) => {
      if (call.isStream) return {};
      const isPage = call.method === 'range' && call.params.range_end !== undefined;
      return within(isPage ? longCallMs : callMs);
    },
    grpcOptions: {
      'grpc.initial_reconnect_backoff_ms': 100,
      'grpc.max_reconnect_backoff_ms': 1_000,
      'grpc.max_receive_message_length': -1,
      // If a machine disappears, its connections never end, and its watches would be silent for ever.
      'grpc.keepalive_time_ms': keepaliveMs,
      'grpc.keepalive_timeout_ms': keepaliveTimeoutMs,
      ...(serverName === undefined ? {} : { 'grpc.ssl_target_name_override': serverName }),
    },
    faultHandling: { host: () => once, global: once } as unknown as NonNullable<
      IOptions['faultHandling']
    >,
  };
  const client = new EtcdConnection(options, isSecure ? (tls ?? {}) : undefined);
  const watchEnds = new Set<(reason: string) => void>();
  const reconnect = (reason: string): void => {
    client.disconnect();
    for (const end of Array.from(watchEnds)) end(reason);
  };
  const names = endpoints.map((one) => new DnsWatch(new URL(one).hostname, reconnect, clock));
  const alarms = async () =>
    (await client.maintenance.alarm({ action: AlarmAction.Get }, within())).alarms;
  return {
    async get(key) {
      const { kvs, header } = await client.kv.range({ key: Buffer.from(key) });
      return { entry: kvs[0] && toEntry(kvs[0]), revision: Number(header.revision) };
    },

    async read(prefix, what, take) {
      const entries: EtcdEntry[] = [];
      const range = { range_end: prefixEnd(prefix), limit: pageSize, keys_only: what === 'keys' };
      let page = await client.kv.range({ ...range, key: Buffer.from(prefix) });
      const revision = Number(page.header.revision);
      for (;;) {
        for (const kv of page.kvs) entries.push(toEntry(kv));
        const last = page.kvs.at(-1);
        if (!page.more || last === undefined) return { entries, revision };
        const key = Buffer.concat([last.key, Buffer.from([0])]);
        // etcd prepares the next page meanwhile.
        const next = client.kv.range({ ...range, key, revision });
        [page] = await Promise.all([next, take?.(entries.splice(0))]);
      }
    },

    async commit(guards, writes) {
      const request = { compare: guards.map(toCompare), success: writes.map(toRequest) };
      const { succeeded, header } = await client.kv.txn(request);
      return { succeeded, revision: Number(header.revision) };
    },

    watch(prefix, fromRevision, listener): EtcdWatch {
      let ended = false;
      const isOver = (): boolean => ended;
      let cancel: () => void = () => undefined;
      const end = (reason: string, compacted = false): void => {
        if (ended) return;
        stop();
        listener.ended({ reason, compacted });
      };
      const stop = (): void => {
        ended = true;
        watchEnds.delete(end);
        cancel();
      };
      watchEnds.add(end);
      void (async () => {
        const stream = await client.watchClient.watch();
        cancel = () => {
          stream.cancel();
        };
        if (isOver()) cancel();
        stream.on('error', (error: Error) => end(error.message));
        stream.on('end', () => end('the stream has ended'));
        stream.on('data', (answer) => {
          if (answer.canceled) {
            end(answer.cancel_reason, Number(answer.compact_revision) > 0);
            return;
          }
          if (answer.created) listener.started?.();
          // If we are far behind, etcd sends a thousand revisions at once, under the newest revision of all. We have
          // then only received everything up to the last of these.
          const changes = answer.events.map(toChange);
          const last = changes.at(-1);
          if (last !== undefined) listener.changed(changes, last.changedRevision);
        });
        stream.write({
          create_request: {
            key: Buffer.from(prefix),
            range_end: prefixEnd(prefix),
            start_revision: fromRevision,
          },
        });
      })().catch((error: unknown) => end(String(error)));
      return { stop };
    },

    async grant(ttlSeconds) {
      return (await client.leaseClient.leaseGrant({ TTL: ttlSeconds }, within())).ID;
    },

    async keepAlive(lease) {
      const stream = await client.leaseClient.leaseKeepAlive(within());
      try {
        return await new Promise<number>((resolve, reject) => {
          stream.on('data', (answer) => resolve(Number(answer.TTL)));
          stream.on('error', reject);
          stream.on('end', () => reject(new Error('no answer to the keep-alive')));
          stream.write({ ID: lease });
        });
      } finally {
        stream.on('error', () => undefined);
        stream.cancel();
      }
    },

    async unheardMs(lease) {
      const answer = await client.leaseClient.leaseTimeToLive({ ID: lease }, within());
      return unheardMsOf(Number(answer.grantedTTL), Number(answer.TTL));
    },

    async revoke(lease) {
      try {
        await client.leaseClient.leaseRevoke({ ID: lease }, within());
      } catch (error) {
        if (!String(error).includes('requested lease not found')) throw error;
      }
    },

    async members() {
      return (await client.cluster.memberList({}, within())).members.map(memberOf);
    },

    async addMember(peerUrl) {
      const answer = await client.cluster.memberAdd({ peerURLs: [peerUrl] }, within(10_000));
      return answer.members.map(memberOf);
    },

    async updateMember(id, peerUrl) {
      await client.cluster.memberUpdate({ ID: id, peerURLs: [peerUrl] }, within());
    },

    async removeMember(id) {
      await client.cluster.memberRemove({ ID: id }, within(10_000));
    },

    async status() {
      const answer = await ifPermitted(client.maintenance.status(within()));
      return {
        version: answer?.version ?? '',
        dbBytes: Number(answer?.dbSize ?? 0),
        usedBytes: Number(answer?.dbSizeInUse ?? 0),
        memberId: answer?.header.member_id ?? '',
        leaderId: answer?.leader ?? '',
      };
    },

    async moveLeader(toId) {
      await client.maintenance.moveLeader({ targetID: toId }, within());
    },

    async isFull() {
      // A question for the alarms goes through etcd's log, so every member writes it to its disk. The status does not.
      const status = await ifPermitted(client.maintenance.status(within()));
      if (status !== undefined) return status.errors.some((one) => one.includes('NOSPACE'));
      // Without these rights either, the first rejected write will show it.
      return (await ifPermitted(alarms()))?.some(isNoSpace) === true;
    },

    async endFull() {
      // Every member has its own alarm.
      for (const { memberID, alarm } of (await alarms()).filter(isNoSpace)) {
        await client.maintenance.alarm(
          { action: AlarmAction.Deactivate, memberID, alarm },
          within(),
        );
      }
    },

    async defragment() {
      await client.maintenance.defragment(within(longCallMs));
    },

    close() {
      for (const name of names) name.stop();
      client.close();
    },
  };
}

/** Returns `undefined` if etcd's user lacks the permission for the call. */
async function ifPermitted<Answer>(call: Promise<Answer>): Promise<Answer | undefined> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof EtcdPermissionDeniedError) return undefined;
    throw error;
  }
}

/**
 * Keeps the connections from a company's proxy (http_proxy), which would be used even for 127.0.0.1 and cannot reach a
 * local etcd. This sets a variable, because etcd3 requests its token over a connection that takes no options.
 */
function keepFromProxy(endpoints: readonly string[]): void {
  const { no_grpc_proxy: own, no_proxy: general = '' } = process.env;
  const hosts = endpoints.map((endpoint) => new URL(endpoint).hostname.replace(/^\[|\]$/g, ''));
  const known = (own ?? general).split(',').filter((host) => host !== '');
  process.env.no_grpc_proxy = [...new Set([...known, ...hosts])].join(',');
}

/**
 * Returns for at least how long a lease has not been renewed. The remaining seconds are rounded down, and negative if
 * the lease is gone.
 */
export function unheardMsOf(grantedSeconds: number, leftSeconds: number): number | undefined {
  return leftSeconds < 0 ? undefined : Math.max(0, grantedSeconds - leftSeconds - 1) * 1_000;
}

function toEntry(kv: IKeyValue): EtcdEntry {
  return {
    key: kv.key.toString(),
    value: kv.value,
    createdRevision: Number(kv.create_revision),
    changedRevision: Number(kv.mod_revision),
    lease: kv.lease,
  };
}

function toChange({ type, kv }: IEvent): EtcdChange {
  return type === 'Put'
    ? { type: 'put', ...toEntry(kv) }
    : { type: 'delete', key: kv.key.toString(), changedRevision: Number(kv.mod_revision) };
}

function toCompare({ key, createdRevision = 0, changedRevision }: EtcdGuard): ICompare {
  return changedRevision === undefined
    ? { key: Buffer.from(key), result: 'Equal', target: 'Create', create_revision: createdRevision }
    : { key: Buffer.from(key), result: 'Equal', target: 'Mod', mod_revision: changedRevision };
}

function toRequest(write: EtcdWrite): IRequestOp {
  const key = Buffer.from(write.key);
  return write.type === 'put'
    ? { request_put: { key, value: Buffer.from(write.value), lease: write.lease ?? 0 } }
    : { request_delete_range: { key } };
}

function isNoSpace({ alarm }: { readonly alarm: unknown }): boolean {
  return String(alarm).toUpperCase() === 'NOSPACE';
}

function memberOf(raw: {
  readonly ID: string;
  readonly name: string;
  readonly peerURLs: string[];
}): EtcdMemberEntry {
  return { id: raw.ID, name: raw.name, peerUrls: raw.peerURLs };
}

/** Returns the first key after all that begin with `prefix`. */
function prefixEnd(prefix: string): Buffer {
  const end = Buffer.from(prefix);
  end[end.length - 1] = (end.at(-1) ?? 0) + 1;
  return end;
}
