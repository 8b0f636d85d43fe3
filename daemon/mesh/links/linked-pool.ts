// The pool as the rest of the daemon sees it: gossip, and beside it the members that only links reach.

import { once } from 'node:events';
import { Buffer } from 'node:buffer';
import type { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { GossipPool, IncomingQuery, PoolEvent, PoolMember } from '../gossip/pool.ts';
import { createPoolEvents, type PoolEvents } from '../gossip/worker/pool-events.ts';
import type { Paths } from '../replication/paths.ts';
import { callPool } from '../trust/call.ts';
import { credentialsFor } from '../trust/certificates.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import { asPoolMember, eventOf, mergeMember, type LinkedMember } from '../directory/members.ts';
import type { MemberRoute, Network } from './network.ts';

export interface LinkedPoolOptions {
  readonly gossip: GossipPool;
  readonly closedPool: ClosedPool;
  readonly network: Network;
  readonly paths: Paths;
  /** Ends the links. */
  stop(hasLeft: boolean): void;
  readonly clock: Clock;
  readonly logger: Logger;
}

const defaultTimeoutMs = 5_000;

export class LinkedPool implements GossipPool {
  readonly node: string;
  readonly #options: LinkedPoolOptions;
  readonly #gossip: GossipPool;
  readonly #events: PoolEvents;
  /** By name. */
  readonly #linked = new Map<string, LinkedMember>();
  /** Each member as the last event has described it. */
  readonly #reported: Map<string, PoolMember>;
  readonly #handlers = new Map<string, Parameters<GossipPool['answer']>[1]>();

  constructor(options: LinkedPoolOptions) {
    this.#options = options;
    this.#gossip = options.gossip;
    this.node = options.gossip.node;
    this.#events = createPoolEvents(options.logger);
    this.#reported = new Map(this.members().map((member) => [member.name, member]));
    options.gossip.onEvent((event) => this.#receive(event));
  }

  start: GossipPool['start'] = () => this.#gossip.start();
  join: GossipPool['join'] = (addresses) => this.#gossip.join(addresses);
  setTags: GossipPool['setTags'] = (tags) => this.#gossip.setTags(tags);
  sendEvent: GossipPool['sendEvent'] = (...args) => this.#gossip.sendEvent(...args);
  keys: GossipPool['keys'] = (...args) => this.#gossip.keys(...args);
  setKeys: GossipPool['setKeys'] = (...args) => this.#gossip.setKeys(...args);
  stats: GossipPool['stats'] = () => this.#gossip.stats();
  onEvent: GossipPool['onEvent'] = (listener) => this.#events.on(listener);

  members(): readonly PoolMember[] {
    const { self } = this.#options.network;
    const gossiped = new Map(this.#gossip.members().map((member) => [member.name, member]));
    return [...new Set([...gossiped.keys(), ...this.#linked.keys()])].flatMap(
      (name) => mergeMember(gossiped.get(name), this.#linked.get(name), self) ?? [],
    );
  }

  leave(): Promise<void> {
    this.#options.stop(true);
    return this.#gossip.leave();
  }

  close(): Promise<void> {
    this.#options.stop(false);
    return this.#gossip.close();
  }

  forceLeave: GossipPool['forceLeave'] = async (node, prune) => {
    const linked = this.#linked.get(node);
    if (linked !== undefined && linked.status !== 'alive') {
      if (prune) this.#linked.delete(node);
      else this.#linked.set(node, { ...linked, status: 'left' });
      this.report(node);
    }
    if (linked === undefined || this.#gossiped(node)) await this.#gossip.forceLeave(node, prune);
  };

  /** A member that gossip cannot reach is asked through a tunnel. */
  ping: GossipPool['ping'] = async (node, address, timeoutMs) => {
    const { self, routes } = this.#options.network;
    const isAsked = (member: Member): boolean =>
      member.node === node && member.host === address.host && member.port === address.port;
    const route = [...routes.best.values()].find(({ member }) => isAsked(member));
    // Gossip would find this member itself, where a clone behind another router has our name and address.
    if (isAsked(self) || (route !== undefined && (route.member.dialsOut || self.dialsOut))) {
      return { udp: false, tcp: route !== undefined && (await this.#answers(route, timeoutMs)) };
    }
    return this.#gossip.ping(node, address, timeoutMs);
  };

  answer: GossipPool['answer'] = (name, handler) => {
    this.#handlers.set(name, handler);
    this.#gossip.answer(name, handler);
  };

  /** Answers a query that has come over RPC. */
  async answerQuery(query: IncomingQuery): Promise<Uint8Array | undefined> {
    return this.#handlers.get(query.name)?.(query);
  }

  /** Members of other sites that gossip may not reach are asked one by one. `filterTags` selects none of them. */
  query: GossipPool['query'] = async (name, payload, options) => {
    const { network, paths, closedPool } = this.#options;
    const { filterNodes, filterTags, timeoutMs = defaultTimeoutMs } = options;
    const heard = new Set(
      this.#gossip.members().flatMap((one) => (one.status === 'alive' ? one.name : [])),
    );
    const apart = [...this.#linked.values()]
      .flatMap(({ member, status }) => (status === 'alive' ? member : []))
      .filter(({ site }) => site !== network.self.site && filterTags === undefined)
      .filter(({ node }) => filterNodes?.includes(node) !== false)
      .filter(({ node, site, rpc }) => !heard.has(node) || !paths.isDirect(site, rpc));
    const request = { name, payload: Buffer.from(payload) };
    const asking = apart.map(({ site, rpc, node: from }) =>
      paths.use(site, rpc, async ({ address }) => {
        const credentials = credentialsFor(closedPool, site);
        return { from, ...(await callPool('query', request, { address, credentials, timeoutMs })) };
      }),
    );
    const [gossiped, settled] = await Promise.all([
      this.#gossip.query(name, payload, options),
      Promise.allSettled(asking),
    ]);
    const answers = settled.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
    const acks = options.wantAck === true ? answers.map(({ from }) => from) : [];
    const responses = answers.flatMap(({ from, payload: answer }) =>
      answer === undefined || gossiped.responses.some((one) => one.from === from)
        ? []
        : { from, payload: answer },
    );
    return {
      acks: [...new Set([...gossiped.acks, ...acks])],
      responses: [...gossiped.responses, ...responses],
      asked: gossiped.asked + apart.filter(({ node }) => !heard.has(node)).length,
    };
  };

  /** Takes the route to a member, or its loss. */
  update(member: Member, route: MemberRoute | undefined): void {
    const status = member.hasLeft ? 'left' : route === undefined ? 'failed' : 'alive';
    const before = this.#linked.get(member.node);
    const sinceMs = before?.status === status ? before.sinceMs : this.#options.clock.nowMs();
    const linked = { member, status, sinceMs } as const;
    if (member.node !== this.node) {
      this.#linked.set(member.node, linked);
      this.report(member.node);
    } else if (route !== undefined && (member.dialsOut || this.#options.network.self.dialsOut)) {
      // Unless it answers, it is this syncer before a crash. Gossip finds the namesakes that can be dialled.
      void this.#answers(route, defaultTimeoutMs).then((answers) => {
        if (answers) this.#events.emit({ type: 'namesake', other: asPoolMember(linked) });
      });
    }
  }

  /** Reports a member to the listeners if it has changed. */
  report(name: string): void {
    const { self } = this.#options.network;
    const now = mergeMember(this.#gossiped(name), this.#linked.get(name), self);
    const event = eventOf(this.#reported.get(name), now);
    if (now === undefined) this.#reported.delete(name);
    else this.#reported.set(name, now);
    if (event !== undefined) this.#events.emit(event);
  }

  #receive(event: PoolEvent): void {
    if (!('member' in event)) {
      this.#events.emit(event);
      return;
    }
    const { name } = event.member;
    if (event.type === 'member-reaped' && this.#linked.get(name)?.status !== 'alive') {
      this.#linked.delete(name);
    }
    this.report(name);
  }

  async #answers(route: MemberRoute, timeoutMs: number): Promise<boolean> {
    const stream = this.#options.network.openTunnel(route, 'ping').resume();
    try {
      await once(stream, 'end', { signal: AbortSignal.timeout(timeoutMs) });
      return stream.failure === undefined;
    } catch {
      return false;
    } finally {
      stream.destroy();
    }
  }

  #gossiped(name: string): PoolMember | undefined {
    return this.#gossip.members().find((member) => member.name === name);
  }
}
