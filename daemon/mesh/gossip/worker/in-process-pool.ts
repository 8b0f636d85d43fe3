// A pool in the calling thread. The worker, tests and simulations use it.

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Random } from '../../../support/random.ts';
import { memberlistConfig } from '../memberlist/config.ts';
import { Memberlist } from '../memberlist/memberlist.ts';
import type { BlockingPool, GossipPool, PoolSettings } from '../pool.ts';
import { decodeKey } from '../serf/keyring-file.ts';
import { Serf } from '../serf/serf.ts';
import { blocking } from '../transport/blocking-transport.ts';
import type { Address, OpenTransport } from '../transport/transport.ts';
import { createPoolEvents, type PoolEvents } from './pool-events.ts';

export interface InProcessPoolOptions {
  readonly logger: Logger;
  readonly clock: Clock;
  readonly random: Random;
  readonly openTransport: OpenTransport;
}

/** A pool that does not watch the network. It advertises what its owner says, and loopback for a wildcard. */
export interface MovablePool extends BlockingPool {
  advertise(host: string): Promise<void>;
}

/**
 * Returns a pool in the calling thread, so that the member stalls together with the thread. Throws
 * `KeyringFileError` or `NodeNameError` for invalid settings.
 */
export function createInProcessPool(
  settings: PoolSettings,
  options: InProcessPoolOptions,
): MovablePool {
  return new InProcessPool(settings, options);
}

class InProcessPool implements MovablePool {
  readonly node: string;
  readonly #settings: PoolSettings;
  readonly #options: InProcessPoolOptions;
  readonly #events: PoolEvents;
  readonly #answers: Parameters<GossipPool['answer']>[] = [];
  #serf: Serf | undefined;
  #blocked: ReadonlySet<string>;

  constructor(settings: PoolSettings, options: InProcessPoolOptions) {
    this.node = settings.node;
    this.#settings = settings;
    this.#options = options;
    this.#blocked = new Set(settings.blockedHosts);
    this.#events = createPoolEvents(options.logger);
  }

  async start(): Promise<Address> {
    if (this.#serf !== undefined) throw new Error('the pool has been started already');
    const { bind, advertise } = this.#settings;
    const serf = this.#create(
      await literal(bind),
      advertise === undefined ? undefined : await literal(advertise),
    );
    this.#serf = serf;
    for (const [name, handler] of this.#answers) serf.answer(name, handler);
    try {
      return await serf.start();
    } catch (error) {
      this.#serf = undefined;
      throw error;
    }
  }

  members: GossipPool['members'] = () => this.#serf?.members() ?? [];

  join: GossipPool['join'] = async (addresses) => this.#started().join(addresses);

  async leave(): Promise<void> {
    await this.#serf?.leave();
  }

  async close(): Promise<void> {
    await this.#serf?.shutdown();
  }

  forceLeave: GossipPool['forceLeave'] = async (node, prune) =>
    this.#started().forceLeave(node, prune);

  ping: GossipPool['ping'] = async (...args) => this.#started().ping(...args);

  setTags: GossipPool['setTags'] = async (tags) => this.#started().setTags(tags);

  advertise: MovablePool['advertise'] = async (host) => this.#started().advertise(host);

  block: MovablePool['block'] = async (hosts) => void (this.#blocked = new Set(hosts));

  sendEvent: GossipPool['sendEvent'] = async (name, payload, coalesce) =>
    this.#started().userEvent(name, payload, coalesce);

  query: GossipPool['query'] = async (name, payload, options) =>
    this.#started().query(name, payload, options);

  answer: GossipPool['answer'] = (name, handler) => {
    this.#answers.push([name, handler]);
    this.#serf?.answer(name, handler);
  };

  keys: GossipPool['keys'] = async (operation, key) => this.#started().keys.run(operation, key);

  setKeys: GossipPool['setKeys'] = async (keys, plain) =>
    this.#started().setKeys(keys.map(keyNumbered), plain);

  stats: GossipPool['stats'] = async () => this.#started().stats();

  onEvent: GossipPool['onEvent'] = (listener) => this.#events.on(listener);

  #create(bind: Address, advertise: Address | undefined): Serf {
    const { node, profile, keys, tags } = this.#settings;
    const { keyringFile, snapshotFile, rejoinAfterLeave, plain } = this.#settings;
    return new Serf({
      ...this.#options,
      openTransport: blocking(this.#options.openTransport, (host) => this.#blocked.has(host)),
      tags,
      keyringFile,
      snapshotFile,
      rejoinAfterLeave,
      plain,
      memberlist: memberlistConfig(profile, {
        name: node,
        bind,
        keys: keys.map(keyNumbered),
        ...(advertise === undefined ? {} : { advertise }),
      }),
      createMemberlist: (options) => new Memberlist(options),
      onEvent: this.#events.emit,
    });
  }

  #started(): Serf {
    if (this.#serf === undefined) throw new Error('the pool has not been started');
    return this.#serf;
  }
}

function keyNumbered(key: string, index: number): Uint8Array {
  return decodeKey(key, `the key ${index + 1} of the pool`);
}

/** Resolves a name once at the start, because the protocol only has literal addresses. */
async function literal(address: Address): Promise<Address> {
  if (isIP(address.host) !== 0) return address;
  const found = await lookup(address.host);
  return { host: found.address, port: address.port };
}
