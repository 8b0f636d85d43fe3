// What the benchmark needs from an engine: a pool of members that it starts, watches and measures. There are two
// implementations: for the real serf agent, and for engines that run in Node.

import type { Host } from '../../support/netns.ts';

/** A process of the pool and how many members it runs. */
export interface WeighedProcess {
  readonly pid: number;
  readonly members: number;
}

/** Where members run: on loopback, or in network namespaces, `membersPerHost` in each. */
export type Places =
  | { readonly hosts: readonly Host[]; readonly membersPerHost: number }
  | undefined;

/** Returns the host of a member; `undefined` for loopback. */
export function placeOf(places: Places, index: number): Host | undefined {
  return places?.hosts[Math.floor(index / places.membersPerHost)];
}

/** Returns the port of a member on its host. */
export function portOf(index: number): number {
  return 7946 + index;
}

/** Returns the port on its host where an agent accepts commands. */
export function rpcPortOf(index: number): number {
  return 17_946 + index;
}

export interface Side {
  readonly processes: readonly WeighedProcess[];
  /** Lets all members join the first one at once. Returns the milliseconds until each knew all others. */
  formMs(): Promise<number>;
  /**
   * Sends one event. Returns the milliseconds until each member had it, or `Infinity` if that took longer than
   * `eventPatienceMs`.
   */
  event(name: string): Promise<readonly number[]>;
  /** Kills the last member. Returns the milliseconds until all others considered it failed. */
  detectMs(): Promise<number>;
  /** How often members were considered failed since the start. */
  failures(): number;
  stop(): Promise<void>;
}

/**
 * How long to wait for an event. Gossip reaches everybody within a second. A member that it misses gets the event from
 * a push/pull up to a minute later, which would take too long for fifty events.
 */
export const eventPatienceMs = 3000;

/** How long each step may take before the benchmark gives up. */
export const limitMs = 240_000;
