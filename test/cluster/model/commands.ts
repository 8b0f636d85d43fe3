// Everything that can happen to a site, as commands of fast-check, each followed by some virtual time.

import fc from 'fast-check';
import type { Site } from './site.ts';

/** No expectations for single steps: the site checks itself all the time, and at the end. */
export type Expectation = Record<string, never>;

/** The leader at that time, because its faults matter most. */
const leader = 'leader';
const hourMs = 3_600_000;

interface Act {
  readonly name: string;
  readonly node: string;
  /** How much is affected, from 0 to 1. */
  readonly size: number;
  /** Virtual time that passes afterwards. */
  readonly thenMs: number;
}

type Deed = (site: Site, act: Act) => void | Promise<void>;

const deeds = {
  changeALot: (site, { size }) => site.change(Math.ceil(size * 200), 0, Math.floor(size * 9)),
  vanish: (site, { size }) => site.vanish(Math.ceil(size * 6)),
  comeBack: (site, { size }) => site.comeBack(Math.ceil(size * 6)),
  nameAgain: (site, { size }) => site.clearUp('named', Math.ceil(size * 4)),
  sayThatTheyLeft: (site, { size }) => site.clearUp('left', Math.ceil(size * 4)),
  approve: (site, { node, size }) => site.decide(node, 'approved', size),
  keep: (site, { node, size }) => site.decide(node, 'keep', size),
  kill: (site, { node }) => site.kill(node),
  stop: (site, { node }) => site.stop(node),
  start: (site, { node }) => site.start(node),
  loseDisk: async (site, { node }) => {
    site.kill(node);
    site.machine(node).disk.wipe();
    await site.start(node);
  },
  pause: (site, { node }) => site.machine(node).replica?.process.pause(),
  /** Wakes up with the answers to its looks, after another replica has begun to write. */
  pauseWhileWriting: async (site) => {
    const { process } = site.machine(site.leader).replica ?? {};
    site.change(20, 0, 0);
    const { looks } = site.registry;
    await site.clock.runUntil(() => site.registry.looks > looks, 1_000);
    process?.pause();
    await site.clock.advanceAsync(9_000);
    process?.resume();
  },
  resume: (site, { node }) => site.machine(node).replica?.process.resume(),
  handOver: (site, { node }) => void site.machine(node).replica?.leadership.handOver(),
  cutFromEtcd: (site, { node }) => void (site.machine(node).etcdLink.isCut = true),
  cutFromPeers: (site, { node }) => void (site.machine(node).peersCut = true),
  cutFromRegistry: (site, { node }) => void (site.machine(node).registryLink.isCut = true),
  /** Cuts it off from the other two and from etcd. It still reaches the registry. */
  isolate: (site, { node }) => {
    site.machine(node).etcdLink.isCut = true;
    site.machine(node).peersCut = true;
  },
  slowRegistry: (site, { node, size }) => {
    site.machine(node).registryLink.travelMs = 25 + size * 200;
  },
  mend: (site, { node }) => {
    const machine = site.machine(node);
    machine.etcdLink.isCut = false;
    machine.registryLink.isCut = false;
    machine.peersCut = false;
  },
  hangWatches: (site, { node }) => void (site.machine(node).etcdLink.watchesHang = true),
  breakWatches: (site, { node }) => {
    const { etcdLink } = site.machine(node);
    etcdLink.watchesHang = false;
    site.etcd.breakWatches(etcdLink);
  },
  loseQuorum: (site) => void (site.etcd.hasQuorum = false),
  regainQuorum: (site) => void (site.etcd.hasQuorum = true),
  slowEtcd: (site, { size }) => void (site.etcd.slowMs = size * 2_500),
  quickEtcd: (site) => void (site.etcd.slowMs = 0),
  compact: (site) => site.etcd.compact(),
  stepClock: (site, { node, size }) => {
    const machine = site.machine(node);
    machine.wallOffsetMs = size < 0.5 ? -hourMs : hourMs;
    if (machine.replica !== undefined) machine.replica.process.wallOffsetMs = machine.wallOffsetMs;
  },
  putForeign: (site) => site.putForeign(),
} as const satisfies Record<string, Deed>;

type DeedName = keyof typeof deeds;

/** Faults that isolate a leader, and repairs, are more frequent. */
const names: readonly DeedName[] = [
  ...(Object.keys(deeds) as DeedName[]),
  ...(['start', 'resume', 'mend', 'mend', 'handOver', 'pause', 'isolate', 'isolate'] as const),
  ...(['vanish', 'vanish', 'approve', 'approve', 'keep', 'comeBack'] as const),
];

class Command implements fc.AsyncCommand<Expectation, Site> {
  readonly #act: Act & { readonly name: DeedName };

  constructor(act: Act & { readonly name: DeedName }) {
    this.#act = act;
  }

  check(): boolean {
    return true;
  }

  async run(_expected: Expectation, site: Site): Promise<void> {
    const node = this.#act.node === leader ? site.leader : this.#act.node;
    await deeds[this.#act.name](site, { ...this.#act, node });
    await site.clock.advanceAsync(this.#act.thenMs);
    if (site.faults.length > 0) throw new Error(site.faults.slice(0, 4).join('\n'));
  }

  toString(): string {
    const { name, node, size, thenMs } = this.#act;
    return `${name}(${node}, ${size.toFixed(2)}) ${thenMs} ms`;
  }
}

/** Returns random sequences of commands. */
export function randomCommands(maxCommands: number) {
  const act = fc.record({
    name: fc.constantFrom(...names),
    node: fc.constantFrom('one', 'two', 'three', leader, leader),
    size: fc.integer({ min: 1, max: 99 }).map((percent) => percent / 100),
    // Often only a moment, so that events overlap; sometimes longer than a lease.
    thenMs: fc.oneof(
      { weight: 4, arbitrary: fc.integer({ min: 1, max: 400 }) },
      { weight: 3, arbitrary: fc.integer({ min: 400, max: 2_500 }) },
      { weight: 1, arbitrary: fc.integer({ min: 6_000, max: 9_000 }) },
    ),
  });
  return fc.commands([act.map((one) => new Command(one))], { maxCommands, size: 'max' });
}
