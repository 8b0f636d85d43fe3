// Sends queued messages to a few random members, and now and then repairs what they missed by a
// push/pull with one of them (serf.md §6, §7).

import type { Timer } from '../../../support/clock.ts';
import { StreamError } from '../transport/transport.ts';
import type { Core } from './core.ts';
import { GossipSchedule } from './gossip-schedule.ts';
import { socketAddress, type Node } from './node.ts';
import type { Entry } from './node-table.ts';
import { AnswerError, MergeRefused, pushPull, pushPullScaleMs } from './push-pull.ts';

export class Gossiper {
  readonly #core: Core;
  readonly #schedule: GossipSchedule;
  /** The next regular round with everything, and an early round with unsent messages only. */
  #tick: Timer | undefined;
  #early: Timer | undefined;
  #stopped = false;

  constructor(core: Core) {
    this.#core = core;
    this.#schedule = new GossipSchedule(core.config.gossipIntervalMs);
  }

  /**
   * Sends newly queued messages as soon as the schedule allows. The regular rounds repeat them.
   */
  wake(): void {
    if (this.#stopped) return;
    const { clock } = this.#core;
    this.#tickSoon();
    if (this.#early !== undefined) return;
    const nowMs = clock.monotonicMs();
    this.#early = clock.after(this.#schedule.earliestMs(nowMs) - nowMs, () => {
      this.#early = undefined;
      const targets = this.#targets();
      if (targets.length === 0 || !this.#core.packets.sendUnsent(targets)) return;
      this.#schedule.spend(clock.monotonicMs());
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#tick?.cancel();
    this.#early?.cancel();
  }

  /** Returns the time until the next push/pull, which depends on the size of the pool. */
  pushPullIntervalMs(): number {
    const { config, nodes } = this.#core;
    return pushPullScaleMs(config.pushPullIntervalMs, nodes.size);
  }

  /** Exchanges the whole state with one random member. */
  pushPullTick(): void {
    const { config, nodes, counters, inputErrors } = this.#core;
    const [peer] = nodes.pick(1, ({ node }) => node.state === 'alive' && node.name !== config.name);
    if (peer === undefined) return;
    const { node } = peer;
    pushPull(this.#core, socketAddress(node), false).catch((error: unknown) => {
      counters.add('pushPullsFailed');
      if (error instanceof MergeRefused)
        inputErrors.note('refused-merge', node.name, error.message);
      else if (!(error instanceof StreamError) && !(error instanceof AnswerError)) {
        inputErrors.note('garbage', node.name, String(error));
      }
    });
  }

  /**
   * Continues with the next round as long as there is something to send and a member to receive it.
   */
  #tickSoon(): void {
    if (this.#stopped) return;
    const { clock, config, packets } = this.#core;
    this.#tick ??= clock.after(config.gossipIntervalMs, () => {
      this.#tick = undefined;
      const reached = this.#targets().filter((target) => packets.sendGossip(target));
      if (reached.length > 0) this.#tickSoon();
    });
  }

  /** Returns a few random members that are alive, suspected, or not dead for long. */
  #targets(): Node[] {
    const { config, nodes } = this.#core;
    return nodes
      .pick(config.gossipNodes, (entry) => this.#isWorthGossip(entry))
      .map(({ node }) => node);
  }

  #isWorthGossip({ node, stateChangeMs }: Entry): boolean {
    const { config, clock } = this.#core;
    if (node.name === config.name) return false;
    switch (node.state) {
      case 'alive':
      case 'suspect':
        return true;
      case 'dead':
        return clock.monotonicMs() - stateChangeMs <= config.gossipToTheDeadTimeMs;
      case 'left':
        return false;
    }
  }
}
