// A pool of simulated members: real memberlist engines on an in-memory network, with a virtual
// clock and seeded random numbers. The seed determines everything that happens.

import { seededRandom, type Random } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { memberlistConfig, type MemberlistConfig } from '../memberlist/config.ts';
import { MemoryNetwork } from '../transport/memory-transport.fixture.ts';
import { SimulatedMember } from './simulated-member.fixture.ts';

export interface WorldOptions {
  readonly seed: number;
  readonly members: number;
  readonly changes?: Partial<MemberlistConfig>;
}

/** How often all views are checked. */
const checkIntervalMs = 500;

/** When each wrong belief of a member began. */
type WrongSince = ReadonlyMap<string, number>;

export class World {
  readonly seed: number;
  readonly clock = new VirtualClock();
  readonly random: Random;
  readonly network: MemoryNetwork;
  /** By name, including members that were killed or have left. */
  readonly members = new Map<string, SimulatedMember>();
  readonly #changes: Partial<MemberlistConfig>;
  #heldDead: WrongSince = new Map();
  /** The longest time for which a live and reachable member was taken for dead. */
  longestHeldDeadMs = 0;
  /** Which member took which one for dead at that time. */
  longestHeldDead = '';
  #nextHost = 1;

  constructor(options: WorldOptions) {
    this.seed = options.seed;
    this.random = seededRandom(options.seed);
    this.network = new MemoryNetwork(this.clock, this.random);
    this.#changes = options.changes ?? {};
    for (let index = 0; index < options.members; index += 1) this.addMember(`m${index}`);
  }

  /** Adds a member without starting it. */
  addMember(name: string): SimulatedMember {
    const member = new SimulatedMember(this, name, this.newHost());
    this.members.set(name, member);
    return member;
  }

  /** Returns an address that no member has had. */
  newHost(): string {
    const host = this.#nextHost++;
    return `10.${host >> 16}.${(host >> 8) & 0xff}.${host & 0xff}`;
  }

  config(name: string, host: string): MemberlistConfig {
    return memberlistConfig('lan', { name, bind: { host, port: 7946 }, ...this.#changes });
  }

  /** Returns the running members, including paused ones. */
  running(): SimulatedMember[] {
    return [...this.members.values()].filter((member) => member.isRunning);
  }

  /** Starts all members. Each joins another one. */
  async startAll(): Promise<void> {
    for (const member of this.members.values()) {
      await member.start();
      member.joinSoon();
    }
  }

  /** Advances the time by `durationMs` and checks all views meanwhile. */
  async run(durationMs: number): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += checkIntervalMs) {
      await this.clock.advanceAsync(Math.min(checkIntervalMs, durationMs - passedMs));
      this.#check();
    }
  }

  /**
   * Advances the time until `condition` holds. Returns how long that took, or `undefined` after the
   * limit.
   */
  async runUntil(condition: () => boolean, limitMs: number): Promise<number | undefined> {
    const startMs = this.clock.monotonicMs();
    while (!condition()) {
      if (this.clock.monotonicMs() - startMs >= limitMs) return undefined;
      await this.clock.advanceAsync(100);
      this.#check();
    }
    return this.clock.monotonicMs() - startMs;
  }

  /**
   * Returns whether every running member sees exactly the running members, with the same meta-data.
   */
  viewsAgree(): boolean {
    return this.disagreement() === undefined;
  }

  /** Returns the first difference between a view and the truth. */
  disagreement(): string | undefined {
    const running = this.running();
    // Comparing the numbers first is cheap, and nearly always finds a difference.
    const short = running.find(({ memberlist }) => memberlist.members().length !== running.length);
    if (short !== undefined)
      return `${short.name} sees ${short.view()}, of ${running.length} that run`;
    const expected = running
      .map((member) => member.fingerprint())
      .sort()
      .join(' ');
    for (const member of running) {
      const view = member.view();
      if (view !== expected) return `${member.name} sees [${view}], true is [${expected}]`;
    }
    return undefined;
  }

  async stopAll(): Promise<void> {
    for (const member of this.running()) await member.kill();
  }

  /** Returns whether datagrams pass in both directions and neither member is paused. */
  #reachable(left: SimulatedMember, right: SimulatedMember): boolean {
    if (left.isPaused || right.isPaused) return false;
    const { network } = this;
    const paths = [`${left.host}>${right.host}`, `${right.host}>${left.host}`];
    if (paths.some((path) => network.pathLoss.has(path))) return false;
    return !network.isCut(left.host, right.host) && !network.isCut(right.host, left.host);
  }

  #check(): void {
    const nowMs = this.clock.monotonicMs();
    const stillWrong = new Map<string, number>();
    for (const observer of this.running()) {
      for (const name of observer.heldDead()) {
        const member = this.members.get(name);
        if (member?.isRunning !== true || !this.#reachable(observer, member)) continue;
        const key = `${observer.name} held ${name} dead`;
        const sinceMs = this.#heldDead.get(key) ?? nowMs;
        stillWrong.set(key, sinceMs);
        if (nowMs - sinceMs > this.longestHeldDeadMs) {
          this.longestHeldDeadMs = nowMs - sinceMs;
          this.longestHeldDead = `${key} at ${nowMs} ms`;
        }
      }
    }
    this.#heldDead = stillWrong;
  }
}
