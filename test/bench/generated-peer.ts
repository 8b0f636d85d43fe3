// A peer cluster with a generated export, or many of them, in a process of its own. Each is a member of the gossip
// pool, and serves services and instances through the product's own replication.

import { fork } from 'node:child_process';
import { once } from 'node:events';

export interface PeerOrder {
  readonly cluster: string;
  readonly services: number;
  readonly instancesPerService: number;
  /** Of a property of each instance. Missing: 150. */
  readonly noteLength?: number;
  /**
   * How many clusters there are, each with as many services of its own (`NAME-0`, `NAME-1`, …; a single one is `NAME`).
   * They also import from the daemons in the pool. Missing: one, which only exports.
   */
  readonly sites?: number;
  /** The site of the daemon. With it, each reports that it has the copies of that site and of all the played ones. */
  readonly reportsTo?: string;
  /**
   * They are in no pool, and wait for this site to connect to them. One process cannot play the gossip of more than some
   * hundred.
   */
  readonly pushedBy?: string;
}

export interface GeneratedPeer extends AsyncDisposable {
  /** The address that a daemon joins. */
  readonly gossip: string;
  /** For `peers.static`. */
  readonly sites: readonly { readonly cluster: string; readonly address: string }[];
  readonly instances: number;
  readonly pid: number | undefined;
}

const startLimitMs = 240_000;

/** Starts a peer. Resolves when it can be joined. */
export async function startGeneratedPeer(order: PeerOrder): Promise<GeneratedPeer> {
  const child = fork(new URL('./generated-peer-process.ts', import.meta.url), [
    JSON.stringify(order),
  ]);
  const exited = once(child, 'exit');
  const deadline = setTimeout(() => child.kill('SIGKILL'), startLimitMs);
  const [addresses] = (await Promise.race([
    once(child, 'message'),
    exited.then(() => Promise.reject(new Error('the generated peer did not start'))),
  ]).finally(() => clearTimeout(deadline))) as [Pick<GeneratedPeer, 'gossip' | 'sites'>];
  return {
    ...addresses,
    pid: child.pid,
    instances: (order.sites ?? 1) * order.services * order.instancesPerService,
    async [Symbol.asyncDispose]() {
      child.kill('SIGTERM');
      const patience = setTimeout(() => child.kill('SIGKILL'), 10_000);
      await exited;
      clearTimeout(patience);
    },
  };
}
