// Tells each member that has dialled us whether we can dial it, too. A member cannot find that out alone.

import type { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { backoff } from '../../support/backoff.ts';
import { sleep, type Clock } from '../../support/clock.ts';
import type { Random } from '../../support/random.ts';
import type { Endpoint } from '../transport/types.ts';
import type { MemberLink, Network } from './network.ts';

export interface DialBackOptions {
  readonly network: Network;
  answers(target: Endpoint, signal: AbortSignal): Promise<boolean>;
  /** Whether gossip hears a member. */
  isAlive(node: string): boolean;
  readonly clock: Clock;
  readonly random: Random;
}

/** How long a new member waits for its first answer. A wrong one is corrected when the attempt has ended. */
const firstAnswerMs = 2_000;
/** A member that has become reachable learns it this late. */
const waits = { initialMs: 1_000, maxMs: 30_000, factor: 2 } as const;

export class DialBack {
  readonly #options: DialBackOptions;
  readonly #running = new Map<MemberLink, AbortController>();

  constructor(options: DialBackOptions) {
    this.#options = options;
    // After each new connection, because the member may have moved to another network.
    options.network.onLink((link) => {
      this.#running.get(link)?.abort();
      this.#running.delete(link);
      const isForeign = link.peer.site !== options.network.self.site;
      if (link.direction !== 'in' || !link.isOpen || !link.isInUse || !isForeign) return;
      const abort = new AbortController();
      this.#running.set(link, abort);
      // It only rejects when it is aborted.
      this.#check(link, abort.signal).catch(() => undefined);
    });
  }

  /** Returns the answer for the Hello, by which the member chooses its first connections. */
  async guess({ site, node, rpc: address, dialsOut }: Member): Promise<boolean> {
    const { network, clock } = this.#options;
    if (dialsOut) return false;
    if (site === network.self.site || this.#options.isAlive(node)) return true;
    const abort = new AbortController();
    const timer = clock.after(firstAnswerMs, () => abort.abort());
    const answers = await this.#options.answers({ site, address }, abort.signal);
    timer.cancel();
    return answers;
  }

  async #check(link: MemberLink, signal: AbortSignal): Promise<void> {
    const { network, clock, random } = this.#options;
    const pauses = backoff(waits, random);
    for (let attempt = 1; ; attempt++) {
      const { site, rpc: address } = network.routes.best.get(link.peer.id)?.member ?? link.peer;
      const answers = await this.#options.answers({ site, address }, signal);
      signal.throwIfAborted();
      // One failure may be a busy machine.
      if (answers !== link.isReachable && (answers || attempt > 1)) {
        link.isReachable = answers;
        link.link.send({ $case: 'reachable', reachable: answers });
      }
      if (answers) return;
      await sleep(clock, pauses.nextMs(), signal);
    }
  }
}
