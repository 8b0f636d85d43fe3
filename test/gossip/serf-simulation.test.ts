// Whole members of the pool, simulated: real serf and memberlist engines on a network in memory, by
// a virtual clock and seeded random numbers. TEST_SEEDS sets the number of seeds.

import { describe, expect, it } from 'vitest';
import { silentLogger } from '../../daemon/support/logger.ts';
import { randomInt, seededRandom, type Random } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { memberlistConfig } from '../../daemon/mesh/gossip/memberlist/config.ts';
import { Memberlist } from '../../daemon/mesh/gossip/memberlist/memberlist.ts';
import type { PoolEvent } from '../../daemon/mesh/gossip/pool.ts';
import {
  idealConditions,
  MemoryNetwork,
} from '../../daemon/mesh/gossip/transport/memory-transport.fixture.ts';
import { Serf } from '../../daemon/mesh/gossip/serf/serf.ts';

const seeds = Number(process.env.TEST_SEEDS);
const steps = 12;
/** Gossip may miss a member of a small pool; then push/pulls mend it, each a random pair in 30 s. */
const formingMs = 150_000;
/** Reconnects come every 30 s with a chance, push/pulls every 30 s: both several times. */
const healingMs = 300_000;

interface Process {
  readonly name: string;
  readonly host: string;
  serf: Serf | undefined;
  /** How often this process was given each event. */
  delivered: Map<string, number>;
}

class Pool {
  readonly clock = new VirtualClock();
  readonly random: Random;
  readonly network: MemoryNetwork;
  readonly processes: Process[];
  readonly history: string[] = [];
  readonly #seed: number;
  #events = 0;

  constructor(seed: number) {
    this.#seed = seed;
    this.random = seededRandom(seed);
    this.network = new MemoryNetwork(this.clock, this.random);
    this.processes = Array.from({ length: 3 + randomInt(this.random, 6) }, (_, index) => ({
      name: `m${index}`,
      host: `10.0.0.${index + 1}`,
      serf: undefined,
      delivered: new Map(),
    }));
  }

  running(): (Process & { serf: Serf })[] {
    return this.processes.filter(
      (each): each is Process & { serf: Serf } => each.serf !== undefined,
    );
  }

  any<T>(list: readonly T[]): T | undefined {
    return list[randomInt(this.random, list.length)];
  }

  async start(process: Process): Promise<void> {
    process.delivered = new Map();
    const { delivered } = process;
    const serf = new Serf({
      tags: { of: process.name },
      memberlist: memberlistConfig('lan', {
        name: process.name,
        bind: { host: process.host, port: 7946 },
      }),
      createMemberlist: (options) => new Memberlist(options),
      openTransport: this.network.transport(this.clock),
      clock: this.clock,
      random: this.random,
      logger: silentLogger,
      onEvent: (event) => this.#note(process, delivered, event),
    });
    await serf.start();
    const peer = this.any(this.running());
    process.serf = serf;
    if (peer !== undefined) this.#joinUntil(process, serf, peer.host);
  }

  /**
   * Who sees nobody dials again, as the product's join keeper does: a member that was restarted in
   * a partition knows nobody, and is known to the others as one that has left.
   */
  joinTheLonely(): void {
    for (const each of this.running()) {
      const alive = each.serf.members().filter(({ status }) => status === 'alive');
      const peer = this.any(this.running().filter((other) => other !== each));
      if (alive.length === 1 && peer !== undefined) this.#joinUntil(each, each.serf, peer.host);
    }
  }

  #joinUntil(process: Process, serf: Serf, host: string): void {
    void serf.join([host]).then(
      ({ joined }) => {
        if (joined > 0) return;
        this.clock.after(2000, () => {
          const peer = this.any(this.running().filter((each) => each !== process));
          if (process.serf === serf && peer !== undefined)
            this.#joinUntil(process, serf, peer.host);
        });
      },
      () => undefined,
    );
  }

  #note(process: Process, delivered: Map<string, number>, event: PoolEvent): void {
    if (event.type === 'evicted') throw this.broken(`${process.name} was evicted`);
    if (event.type !== 'user-event') return;
    const key = `${event.event.name} ${event.event.lamportTime}`;
    const times = (delivered.get(key) ?? 0) + 1;
    delivered.set(key, times);
    if (times > 1) this.problem ??= `${process.name} was given "${key}" ${times} times`;
  }

  /** What went wrong inside a callback. */
  problem: string | undefined;

  broken(what: string): Error {
    return new Error(`seed ${this.#seed}: ${what}\n  after: ${this.history.join('; ')}`);
  }

  /** One random thing. */
  async act(): Promise<void> {
    const running = this.running();
    const one = this.any(running);
    const stopped = this.any(this.processes.filter(({ serf }) => serf === undefined));
    const kind = randomInt(this.random, 10);
    this.history.push(`${kind} ${one?.name ?? ''}`);
    if (one === undefined) return stopped === undefined ? undefined : this.start(stopped);
    if (kind < 4) one.serf.userEvent(`e${this.#events++}`, Buffer.from('x'), false);
    else if (kind === 4 && running.length > 1) {
      const { serf } = one;
      (one as Process).serf = undefined;
      await serf.shutdown();
    } else if (kind === 5 && running.length > 1) {
      const { serf } = one;
      (one as Process).serf = undefined;
      void serf.leave();
    } else if (kind === 6 && stopped !== undefined) {
      // A process that is still leaving holds its address.
      await this.start(stopped).catch((error: unknown) => {
        if (!String(error).includes('is in use')) throw error;
      });
    } else if (kind === 7) this.#partition();
    else if (kind === 8) {
      const loss = this.random.next() * 0.2;
      this.network.conditions = { loss, duplication: 0.1, minDelayMs: 1, maxDelayMs: 150 };
    } else if (kind === 9) {
      void one.serf.query('who', new Uint8Array(0), { wantAck: true }).catch(() => undefined);
      void one.serf.setTags({ of: one.name, v: String(this.#events) }).catch(() => undefined);
    }
  }

  #partition(): void {
    const hosts = this.processes.map(({ host }) => host);
    const left = hosts.filter(() => this.random.next() < 0.5);
    for (const from of left) {
      for (const to of hosts.filter((host) => !left.includes(host))) {
        this.network.cut(from, to);
        this.network.cut(to, from);
      }
    }
  }

  /** The first member whose view differs: each running one alive, with its tags, and no other. */
  disagreement(): string | undefined {
    const running = this.running();
    const expected = running.map(({ name }) => name).sort();
    for (const { name, serf } of running) {
      const alive = serf.members().filter(({ status }) => status === 'alive');
      const seen = alive.map((member) => member.name).sort();
      if (seen.join() !== expected.join()) {
        return `${name} sees [${seen.join()}], running are [${expected.join()}]`;
      }
      for (const member of alive) {
        const truth = running.find((each) => each.name === member.name)?.serf.members();
        const own = truth?.find((each) => each.name === member.name);
        if (JSON.stringify(own?.tags) !== JSON.stringify(member.tags)) {
          return `${name} has old tags of ${member.name}`;
        }
      }
    }
    return undefined;
  }
}

async function runSeed(seed: number): Promise<{ events: number }> {
  const pool = new Pool(seed);
  for (const process of pool.processes) await pool.start(process);
  const formed = await pool.clock.runUntil(() => pool.disagreement() === undefined, formingMs);
  if (!formed) throw pool.broken(`no pool: ${pool.disagreement() ?? ''}`);
  for (let step = 0; step < steps; step += 1) {
    await pool.act();
    await pool.clock.advanceAsync(500 + randomInt(pool.random, 10_000));
  }
  pool.network.heal();
  pool.network.conditions = idealConditions;
  pool.history.push('healed');
  for (let waitedMs = 0; pool.disagreement() !== undefined; waitedMs += 5000) {
    if (waitedMs > healingMs) throw pool.broken(`not healed: ${pool.disagreement() ?? ''}`);
    pool.joinTheLonely();
    await pool.clock.advanceAsync(5000);
  }
  // A quiet pool keeps nothing of what it has passed on.
  await pool.clock.advanceAsync(60_000);
  if (pool.problem !== undefined) throw pool.broken(pool.problem);
  let events = 0;
  for (const { name, serf, delivered } of pool.running()) {
    const stats = serf.stats();
    events += delivered.size;
    for (const key of ['intent_queue', 'query_queue', 'event_queue', 'queries_pending']) {
      if (stats[key] !== 0) throw pool.broken(`${name} still has ${key} ${stats[key] ?? '?'}`);
    }
    if ((stats.members_known ?? 0) > pool.processes.length) {
      throw pool.broken(`${name} knows ${stats.members_known ?? '?'} members`);
    }
    for (const key of ['serf_messages_garbage', 'serf_states_garbage', 'serf_messages_unknown']) {
      if (stats[key] !== undefined) throw pool.broken(`${name} counted ${key} ${stats[key]}`);
    }
  }
  for (const { serf } of pool.running()) await serf.shutdown();
  return { events };
}

describe('simulated pools of whole members', () => {
  it(
    `agree after healing, deliver nothing twice and leak nothing, for ${seeds} seeds`,
    async () => {
      let events = 0;
      for (let seed = 1; seed <= seeds; seed += 1) events += (await runSeed(seed)).events;
      // The scenarios are not empty: events were delivered all along.
      expect(events).toBeGreaterThan(seeds);
    },
    600_000 + 3000 * seeds,
  );

  it('deliver an event to every member on a good network', async () => {
    const pool = new Pool(4);
    for (const process of pool.processes) await pool.start(process);
    expect(await pool.clock.runUntil(() => pool.disagreement() === undefined, formingMs)).toBe(
      true,
    );
    const [first] = pool.running();
    for (let index = 0; index < 20; index += 1) {
      first?.serf.userEvent(`fair-${index}`, new Uint8Array(0), false);
    }
    await pool.clock.advanceAsync(10_000);
    for (const { delivered } of pool.running()) expect(delivered.size).toBe(20);
    for (const { serf } of pool.running()) await serf.shutdown();
  });
});
