// Whether a member of gossip has a key of the site that its tag names. Any member of a closed pool can gossip any tag.

import { Emitter } from '../../../proto/system/emitter.ts';
import { hostPort } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';
import { boundedMap } from '../../support/expiring-map.ts';
import type { Directory } from '../directory/directory.ts';
import { readTags } from '../directory/tags.ts';
import type { Member } from '../directory/types.ts';
import { runIdTag, type PoolMember } from '../gossip/pool.ts';

interface KeyProofsOptions {
  readonly directory: Pick<Directory, 'node' | 'isSigned'>;
  /** Missing in an open pool, where every name is believed. */
  readonly roster:
    | { readonly isClosed: boolean; hasNode(site: string, node: string): boolean }
    | undefined;
  readonly transport: {
    answersDirectly(to: { site: string; address: string }, signal: AbortSignal): Promise<boolean>;
  };
  readonly clock: Clock;
}

/** A handshake also fails while the member is busy or cut off. */
const retryMs = 2_000;
const maxHandshakes = 1_000;

export class KeyProofs {
  readonly #options: KeyProofsOptions;
  /** For each run of a member. */
  readonly #handshakes = boundedMap<string, { hasKey?: boolean; retryAtMs: number }>(maxHandshakes);
  readonly #stopping = new AbortController();
  readonly #changes = new Emitter();
  readonly onChange = this.#changes.on;

  constructor(options: KeyProofsOptions) {
    this.#options = options;
  }

  /** The proof is its signed announcement, or a TLS handshake. Returns `undefined` until the first handshake has ended. */
  readonly hasKey = (member: PoolMember): boolean | undefined => {
    const { directory, roster, transport, clock } = this.#options;
    if (roster?.isClosed !== true || directory.isSigned(member)) return true;
    const { cluster: site = '', rpcPort = 0 } = readTags(member) ?? {};
    const address = hostPort(member.address, rpcPort);
    const run = JSON.stringify([site, address, member.name, member.tags[runIdTag]]);
    const last = this.#handshakes.get(run) ?? { retryAtMs: -Infinity };
    if (member.status !== 'alive' || clock.monotonicMs() < last.retryAtMs) return last.hasKey;
    this.#handshakes.set(run, { ...last, retryAtMs: Infinity });
    void transport.answersDirectly({ site, address }, this.#stopping.signal).then((hasKey) => {
      const retryAtMs = hasKey ? Infinity : clock.monotonicMs() + retryMs;
      this.#handshakes.set(run, { hasKey, retryAtMs });
      if (hasKey !== last.hasKey) this.#changes.emit();
    });
    return last.hasKey;
  };

  /**
   * Returns the members that would compete with us, or with an admitted syncer of another site, and have shown no key of
   * that site. A member without a competitor needs no check here, because replication demands the key.
   */
  unproven(members: readonly Member[]): readonly Member[] {
    const { directory, roster } = this.#options;
    if (roster?.isClosed !== true) return [];
    const syncers = members.filter(({ info }) => info !== undefined && info.api > 0);
    return [...Map.groupBy(syncers, ({ info }) => info?.cluster ?? '')].flatMap(([site, all]) => {
      if (all.length === 1) return [];
      const isKnown = (one: Member): boolean =>
        one.name === directory.node || directory.isSigned(one) || roster.hasNode(site, one.name);
      if (!all.some((one) => one.status !== 'left' && isKnown(one))) return [];
      return all.filter((one) => !isKnown(one) && this.hasKey(one) !== true);
    });
  }

  stop(): void {
    this.#stopping.abort();
  }
}
