// Replaces the instances of two sites continuously, reads both registries every 100 ms, and notes every fault.

import { setTimeout as wait } from 'node:timers/promises';
import type { Site } from './replace-sites.ts';

const readEveryMs = 100;
const churnEveryMs = 2_500;
/** Of each site. Half of them stay to the end. */
const instancesPerSite = 16;

interface Registered {
  readonly origin: Site;
  readonly host: string;
  readonly deregister: () => Promise<void>;
  /** When the other site must show its last change. */
  dueMs: number;
  isAlive: boolean;
  /** What the other site has shown so far. */
  copy: 'none' | 'listed' | 'gone';
}

export class Observer {
  readonly faults = new Set<string>();
  /** Names the step in which a fault occurs. */
  step = 'start';
  reads = 0;
  readonly #sites: readonly [Site, Site];
  readonly #instances: Registered[] = [];
  /** How long a change of this site may take to reach the other one. */
  readonly #delayMsOf: (origin: Site) => number;
  #isRunning = false;
  #isApart = false;
  #loops: Promise<unknown> = Promise.resolve();

  constructor(sites: readonly [Site, Site], delayMsOf: (origin: Site) => number) {
    this.#sites = sites;
    this.#delayMsOf = delayMsOf;
  }

  async registerAll(): Promise<void> {
    for (const site of this.#sites) {
      for (let count = 0; count < instancesPerSite; count++) await this.#register(site);
    }
  }

  start(): void {
    this.#isRunning = true;
    this.#loops = Promise.all([
      this.#repeat(readEveryMs, () => this.#read()),
      this.#repeat(churnEveryMs, () => Promise.all(this.#sites.map((site) => this.#churn(site)))),
    ]);
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#loops;
  }

  /** No change can cross while a syncer is being replaced, so that time does not count as a delay. */
  async whileApart<T>(work: () => Promise<T>): Promise<T> {
    const fromMs = performance.now();
    this.#isApart = true;
    const result = await work();
    for (const instance of this.#instances) {
      if (instance.dueMs > fromMs) instance.dueMs += performance.now() - fromMs;
    }
    this.#isApart = false;
    return result;
  }

  /** Returns what each registry lacks or has too much of, now. */
  async differences(): Promise<string[]> {
    const found: string[] = [];
    for (const site of this.#sites) {
      for (const origin of this.#sites) {
        const listed = (await site.list(origin)).map(({ host }) => host).sort();
        const living = this.#of(origin).filter(({ isAlive }) => isAlive);
        const wanted = living.map(({ host }) => host).sort();
        if (String(listed) !== String(wanted)) {
          found.push(`at ${site.name}: ${String(listed)}, not ${String(wanted)}`);
        }
      }
    }
    return found;
  }

  async #repeat(everyMs: number, work: () => Promise<unknown>): Promise<void> {
    while (this.#isRunning) await Promise.all([work(), wait(everyMs)]);
  }

  #of(origin: Site): Registered[] {
    return this.#instances.filter((each) => each.origin === origin);
  }

  async #register(origin: Site): Promise<void> {
    const count = this.#instances.length + 1;
    const host = `10.${this.#sites.indexOf(origin)}.${count >> 8}.${count & 255}`;
    let deregister = (): Promise<void> => Promise.resolve();
    const dueMs = performance.now() + this.#delayMsOf(origin);
    const instance = { origin, host, dueMs, deregister: () => deregister() };
    this.#instances.push({ ...instance, isAlive: true, copy: 'none' });
    deregister = await origin.register(host);
  }

  async #churn(origin: Site): Promise<void> {
    await this.#register(origin);
    const oldest = this.#of(origin).filter(({ isAlive }) => isAlive)[instancesPerSite / 2]!;
    oldest.isAlive = false;
    oldest.dueMs = performance.now() + this.#delayMsOf(origin);
    await oldest.deregister();
  }

  async #read(): Promise<void> {
    const askedMs = performance.now();
    const [first, second] = this.#sites;
    const pairs = [
      [first, second],
      [second, first],
    ] as const;
    await Promise.all(
      pairs.map(async ([origin, other]) => {
        const [natives, copies] = await Promise.all([origin.list(origin), other.list(origin)]);
        for (const instance of this.#of(origin)) {
          const own = natives.filter(({ host }) => host === instance.host);
          const isStamped = own.some(({ properties }) => 'syncer-origin-cluster' in properties);
          // An echo may outlive the instance.
          if (own.length > 1 || (isStamped && !instance.isAlive)) this.#fault('echo', instance);
          else if (isStamped) this.#fault('changed native', instance);
          const listed = copies.filter(({ host }) => host === instance.host);
          // An adopted copy has a stand-in while it gets our lease. One that stays is among the `differences`.
          const standIns = listed.length > 1 && listed.some(({ isStandIn }) => isStandIn) ? 1 : 0;
          this.#judge(instance, listed.length - standIns, askedMs);
        }
      }),
    );
    this.reads++;
  }

  #judge(instance: Registered, count: number, askedMs: number): void {
    const isDue = !this.#isApart && askedMs > instance.dueMs;
    if (count > 1) this.#fault('double', instance);
    if (count > 0) {
      if (instance.copy === 'gone' && !instance.isAlive) this.#fault('returned', instance);
      if (!instance.isAlive && isDue) this.#fault('dead copy', instance);
      instance.copy = 'listed';
    } else {
      if (instance.isAlive && instance.copy !== 'none') this.#fault('gap', instance);
      else if (instance.isAlive && isDue) this.#fault('missing', instance);
      if (instance.copy === 'listed') instance.copy = 'gone';
    }
  }

  #fault(kind: string, { origin, host }: Registered): void {
    this.faults.add(`${this.step}: ${kind} of ${origin.name} at ${host}`);
  }
}
