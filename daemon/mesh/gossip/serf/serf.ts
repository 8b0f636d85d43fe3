// A member of a serf pool: its life cycle and its public operations (serf.md §8). It runs a
// memberlist, and connects it to the protocol state of state.ts.

import { sleep } from '../../../support/clock.ts';
import type { TransmitLimitedQueue } from '../memberlist/broadcast-queue.ts';
import type { MemberlistPort } from '../memberlist/memberlist.ts';
import { formatAddress, socketAddress } from '../memberlist/node.ts';
import type {
  GossipPool,
  JoinResult,
  PlaintextPolicy,
  PoolMember,
  QueryOptions,
  QueryResult,
} from '../pool.ts';
import type { Address } from '../transport/transport.ts';
import { announceJoin, announceLeave } from './announce.ts';
import { startBackground } from './background.ts';
import { KeyManager } from './key-manager.ts';
import { readKeyringFile } from './keyring-file.ts';
import type { Member } from './members.ts';
import type { SerfOptions } from './options.ts';
import type { QueryHandler } from './query.ts';
import { rejoin } from './rejoin.ts';
import { SerfState } from './state.ts';
import { encodeTags, type Tags } from './tags.ts';

/** How long to wait until a leave, a force-leave or new tags were sent often enough. */
const broadcastTimeoutMs = 5000;
/** How long the others have to pass on our leave before we stop. */
const leavePropagateDelayMs = 1000;
const pingTimeoutMs = 2000;

/** The member does not exist, or this node is not in the state that the call needs. */
class SerfStateError extends Error {
  override readonly name = 'SerfStateError';
}

type Phase = 'new' | 'running' | 'leaving' | 'ended';

export class Serf {
  readonly #options: SerfOptions;
  readonly #name: string;
  readonly #state: SerfState;
  #phase: Phase = 'new';
  #joining = 0;
  #memberlist: MemberlistPort | undefined;
  #keys: KeyManager | undefined;
  #stopBackground: (() => void) | undefined;

  constructor(options: SerfOptions) {
    this.#options = options;
    this.#name = options.memberlist.name;
    this.#state = new SerfState(options, {
      isRunning: () => this.#phase === 'running',
      isJoining: () => this.#joining > 0,
      localNode: () => this.#requireRunning().localNode(),
      poolSize: () => this.#memberlist?.numMembers() ?? 1,
      gossipSoon: () => this.#memberlist?.gossipSoon(),
      send: (to, bytes) => {
        if (this.#phase !== 'ended') this.#memberlist?.sendUser(to, bytes);
      },
      answersPing: async (name, at) => {
        if (this.#phase !== 'running') return false;
        const { udp, tcp } = await this.ping(name, at, pingTimeoutMs);
        return udp || tcp;
      },
      evict: (detail) => void this.#evict(detail),
    });
  }

  /**
   * Starts the member and returns its advertised address. Rejects with the reason, such as a port
   * in use, or an unusable keyring file or snapshot (`KeyringFileError`, `SnapshotError`).
   */
  async start(): Promise<Address> {
    const options = this.#options;
    const keys = (await readKeyringFile(options.keyringFile)) ?? options.memberlist.keys;
    const alive = await this.#state.restore();
    const memberlist = options.createMemberlist({
      config: { ...options.memberlist, keys },
      openTransport: options.openTransport,
      clock: options.clock,
      random: options.random,
      ...this.#state.delegates(),
    });
    this.#memberlist = memberlist;
    memberlist.keyring.plain = options.plain ?? 'refused';
    memberlist.keyring.isManaged = options.plain !== undefined;
    this.#keys = new KeyManager({
      keyring: memberlist.keyring,
      keyringFile: options.keyringFile,
      queries: this.#state.queries,
    });
    this.#phase = 'running';
    try {
      const address = await memberlist.start();
      this.#stopBackground = startBackground({
        clock: options.clock,
        random: options.random,
        members: this.#state.members,
        queues: Object.values(this.#state.queues) as TransmitLimitedQueue[],
        reconnect: (member) => void this.#reconnect(member),
        count: (counter, amount) => this.#state.counters.add(counter, amount),
      });
      void rejoin(alive, {
        self: this.#name,
        ownAddress: formatAddress(address),
        random: options.random,
        logger: options.logger,
        join: (addresses) => this.join(addresses),
        isRunning: () => this.#phase === 'running',
      });
      return address;
    } catch (error) {
      await this.shutdown();
      throw error;
    }
  }

  /** Replaces the keys of this member only. */
  setKeys(keys: readonly Uint8Array[], plain: PlaintextPolicy): void {
    const { keyring } = this.#requireRunning();
    keyring.replace(keys);
    keyring.plain = plain;
  }

  /** All known members, including this one. */
  members(): PoolMember[] {
    return this.#state.describeMembers();
  }

  /** Tries every address once. Events from before the join are not delivered. */
  async join(addresses: readonly string[]): Promise<JoinResult> {
    const memberlist = this.#requireRunning();
    this.#joining += 1;
    try {
      const result = await memberlist.join(addresses);
      if (result.joined > 0) announceJoin(this.#state.announcer);
      return result;
    } finally {
      this.#joining -= 1;
    }
  }

  /** Announces the departure, waits until it has spread, and shuts down. */
  async leave(): Promise<void> {
    if (this.#phase !== 'running') return this.shutdown();
    const memberlist = this.#requireRunning();
    this.#phase = 'leaving';
    this.#state.snapshot?.leave();
    await announceLeave(this.#state.announcer, this.#name, false, broadcastTimeoutMs);
    await memberlist.leave(broadcastTimeoutMs);
    if (this.#state.members.hasOthers()) await sleep(this.#options.clock, leavePropagateDelayMs);
    await this.shutdown();
  }

  /** Stops without announcing it. May be called again. */
  async shutdown(): Promise<void> {
    if (this.#phase === 'ended') return;
    this.#phase = 'ended';
    this.#stopBackground?.();
    this.#state.stop();
    await this.#memberlist?.shutdown();
    await this.#state.snapshot?.close();
  }

  readonly ping: GossipPool['ping'] = async (...args) => this.#requireRunning().ping(...args);

  /**
   * Makes all members treat a failed one as left, and with `prune` remove it at once. A live member
   * refutes this. Rejects with `SerfStateError` for an unknown name, except with `prune`: the others
   * may still list a member that failed before we joined.
   */
  async forceLeave(node: string, prune: boolean): Promise<void> {
    this.#requireRunning();
    if (!prune && this.#state.members.get(node) === undefined) {
      throw new SerfStateError(
        `no member is named "${node}"; the names are those that \`members\` lists`,
      );
    }
    await announceLeave(this.#state.announcer, node, prune, broadcastTimeoutMs);
  }

  /** Replaces the tags of this member. Throws `TagsTooLargeError` above 512 bytes. */
  async setTags(tags: Tags): Promise<void> {
    const memberlist = this.#requireRunning();
    encodeTags(tags);
    this.#state.tags = tags;
    await memberlist.updateNode(broadcastTimeoutMs);
  }

  /** Advertises another address from now on. */
  advertise(host: string): void {
    this.#requireRunning().advertise(host);
  }

  /** Sends an event to all members, including this one. Throws `EventTooLargeError`. */
  userEvent(name: string, payload: Uint8Array, coalesce: boolean): void {
    this.#requireRunning();
    this.#state.sendEvent(name, payload, coalesce);
  }

  /** Asks all members, or those that the options select. Rejects like `QueryEngine.ask`. */
  async query(name: string, payload: Uint8Array, options: QueryOptions): Promise<QueryResult> {
    this.#requireRunning();
    return this.#state.queries.ask(name, payload, options);
  }

  /** Sets the answer to queries of this name. */
  answer(name: string, handler: QueryHandler): void {
    this.#state.queries.answer(name, handler);
  }

  /** The keys of the pool. Throws `SerfStateError` before the start. */
  get keys(): KeyManager {
    if (this.#keys === undefined) throw new SerfStateError('the member has not been started');
    return this.#keys;
  }

  stats(): Readonly<Record<string, number>> {
    return { ...this.#memberlist?.stats(), ...this.#state.stats() };
  }

  async #reconnect(member: Member): Promise<void> {
    if (this.#phase !== 'running') return;
    this.#state.counters.add('reconnects');
    const address = formatAddress(socketAddress(member));
    await this.#memberlist?.join([address]).catch(() => undefined);
  }

  async #evict(detail: string): Promise<void> {
    if (this.#phase !== 'running') return;
    await this.shutdown();
    this.#options.onEvent({ type: 'evicted', detail });
  }

  #requireRunning(): MemberlistPort {
    if (this.#memberlist === undefined || this.#phase === 'new') {
      throw new SerfStateError('the member has not been started');
    }
    if (this.#phase === 'ended') throw new SerfStateError('the member has shut down');
    return this.#memberlist;
  }
}
