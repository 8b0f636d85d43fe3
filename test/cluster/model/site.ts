// A site of three in the model: its faults, and what must hold during them and after everything has healed.

import { SyncerError } from '../../../proto/errors.ts';
import { leaderKey } from '../../../daemon/ha/keys.ts';
import type { IncomingQuery, QueryOptions, QueryResult } from '../../../daemon/mesh/gossip/pool.ts';
import { factsPrefix, originalKey, originalPrefix } from '../../../daemon/store/etcd/mapping.ts';
import { readMappings } from '../../../daemon/store/etcd/mapping-snapshot.ts';
import type { HeldRemoval, Mapping } from '../../../daemon/store/ports.ts';
import { seededRandom, type Random } from '../../../daemon/support/random.ts';
import { VirtualClock } from '../../../daemon/support/virtual-clock.fixture.ts';
import { MemoryDisk } from '../../simulation/memory-store.ts';
import { ModelEtcd, type EtcdLink } from '../../../daemon/support/etcd/model.fixture.ts';
import type { Link } from '../../../daemon/support/model-network.fixture.ts';
import { ModelProcess } from '../../../daemon/support/model-process.fixture.ts';
import { Questions } from './questions.ts';
import { ModelRegistry } from './registry-model.ts';
import { mappingOf, ModelReplica } from './replica.ts';

const names = ['one', 'two', 'three'] as const;
/** Time to recover: a lease of 6 s, a pause of 5 s after a hand-over, and a reserve. */
const quietMs = 60_000;

/** The longest delay to a nearby registry, in one direction. */
const quickMs = 25;

type Answer = (query: IncomingQuery) => Uint8Array | undefined | Promise<Uint8Array | undefined>;

/** What outlives the process of a replica. */
export interface Machine {
  readonly node: string;
  readonly disk: MemoryDisk;
  readonly etcdLink: EtcdLink;
  readonly registryLink: Link;
  /** Whether it is cut off from the other replicas. */
  peersCut: boolean;
  wallOffsetMs: number;
  replica: ModelReplica | undefined;
  readonly answers: Map<string, Answer>;
}

export class Site {
  readonly clock = new VirtualClock();
  readonly etcd: ModelEtcd;
  readonly registry: ModelRegistry;
  readonly questions: Questions;
  readonly machines: readonly Machine[];
  /** The leader of each term. */
  readonly terms = new Map<number, string>();
  readonly #random: Random;
  readonly #wanted = new Map<string, number>();
  /** Instances that their origin saw leave. */
  readonly #left = new Map<string, number>();
  #made = 0;
  #isHealed = false;
  #foreign: string | undefined;

  private constructor(seed: number) {
    this.#random = seededRandom(seed);
    this.etcd = new ModelEtcd(this.clock, this.#random, (node, writes) => {
      this.questions.written(node, writes);
      if (!writes.some(({ key }) => key.startsWith(factsPrefix))) return;
      const leader = this.#leaderInEtcd;
      if (leader === node) return;
      this.registry.faults.push(`${node} wrote the mapping, and ${leader ?? 'nobody'} leads`);
    });
    this.registry = new ModelRegistry(this.clock, this.#random, this.#wanted);
    this.questions = new Questions({
      wanted: this.#wanted,
      hasCopy: (id) => this.registry.copies.has(id),
      fault: (text) => this.registry.faults.push(text),
    });
    this.registry.removes = (node, id) => this.questions.removes(node, id);
    this.machines = names.map((node) => ({
      node,
      disk: new MemoryDisk(),
      peersCut: false,
      wallOffsetMs: 0,
      replica: undefined,
      etcdLink: { isCut: false, travelMs: 4, watchesHang: false },
      registryLink: { isCut: false, travelMs: quickMs },
      answers: new Map<string, Answer>(),
    }));
  }

  /** Starts three replicas. */
  static async begin(seed: number): Promise<Site> {
    const site = new Site(seed);
    for (const { node } of site.machines) await site.start(node);
    site.#change();
    return site;
  }

  /** Keeps changing something until everything has healed, so that there is always work. */
  #change(): void {
    if (this.#isHealed) return;
    this.change(1, 1, this.#random.next() < 0.3 ? 1 : 0);
    this.clock.after(20 + this.#random.next() * 150, () => this.#change());
  }

  machine(node: string): Machine {
    const machine = this.machines.find((one) => one.node === node);
    if (machine === undefined) throw new Error(`no machine for ${node}`);
    return machine;
  }

  get #leaderInEtcd(): string | undefined {
    const [entry] = this.etcd.entries(leaderKey);
    if (entry === undefined) return undefined;
    return (JSON.parse(Buffer.from(entry.value).toString()) as { node: string }).node;
  }

  /** The leader, or any replica if there is none. */
  get leader(): string {
    return this.#leaderInEtcd ?? names[0];
  }

  async start(node: string): Promise<void> {
    const machine = this.machine(node);
    if (machine.replica !== undefined) return;
    const { disk, etcdLink, registryLink } = machine;
    this.questions.forget(node);
    machine.replica = await ModelReplica.start({
      node,
      clock: this.clock,
      random: this.#random,
      etcd: this.etcd,
      registry: this.registry,
      questions: this.questions,
      etcdLink,
      registryLink,
      disk,
      others: () => names.filter((one) => one !== node && this.#hears(node, one)),
      suspects: (leader) => !this.#hears(node, leader),
      probe: (leader) => this.#probe(node, leader),
      pool: (process) => this.#pool(machine, process),
      leads: (epoch) => this.#leads(node, epoch),
    });
    machine.replica.process.wallOffsetMs = machine.wallOffsetMs;
  }

  kill(node: string): void {
    const machine = this.machine(node);
    machine.replica?.kill();
    machine.replica = undefined;
  }

  /** SIGTERM; waits for it as a service manager does. */
  async stop(node: string): Promise<void> {
    const { replica } = this.machine(node);
    if (replica?.process.runs !== true) return;
    let ended = false;
    void replica.stop().finally(() => (ended = true));
    await this.clock.runUntil(() => ended, 20_000);
    this.kill(node);
  }

  /** Adds, changes and removes instances at the other site. */
  change(made: number, changed: number, gone: number): void {
    for (let count = 0; count < made; count += 1) {
      this.#made += 1;
      this.#wanted.set(`i${this.#made}`, 1);
    }
    const ids = [...this.#wanted.keys()];
    for (const id of ids.slice(0, changed)) this.#wanted.set(id, (this.#wanted.get(id) ?? 0) + 1);
    for (const id of ids.slice(changed, changed + gone)) {
      this.#left.set(id, this.#wanted.get(id) ?? 0);
      this.#wanted.delete(id);
    }
  }

  /** The origin stops naming some instances, and nobody saw them leave. */
  vanish(count: number): void {
    for (const [id, version] of [...this.#wanted].slice(0, count)) {
      this.#wanted.delete(id);
      this.questions.missing.set(id, version);
    }
  }

  /** Instances register again under their ids while their copies are still there. */
  comeBack(count: number): void {
    const late = [...this.#left].filter(([id]) => this.registry.copies.has(id));
    for (const [id, version] of late.slice(0, count)) {
      this.#left.delete(id);
      this.#isNamed(id, version + 1);
    }
  }

  /** The origin names some of the missing instances again, or reports that they have left. */
  clearUp(how: 'named' | 'left', count: number): void {
    for (const [id, version] of [...this.questions.missing].slice(0, count)) {
      this.questions.missing.delete(id);
      if (how === 'named') this.#isNamed(id, version + 1);
    }
  }

  #isNamed(id: string, version: number): void {
    this.registry.returned.add(id);
    this.#wanted.set(id, version);
  }

  /** A person decides about some of the questions of a replica, which may refuse that for now. */
  decide(node: string, decision: 'approved' | 'keep', part: number): void {
    const replica = this.machine(node).replica;
    if (replica?.process.runs !== true) return;
    const list = replica.held.list().map(({ id }) => id);
    const ids = list.slice(0, Math.ceil(part * list.length));
    const decided =
      decision === 'keep' ? replica.held.keep({ ids }, undefined) : replica.held.approve({ ids });
    decided.then(
      (taken) => this.questions.answered(node, taken),
      (error: unknown) => {
        const isRefusal = error instanceof SyncerError && error.code === 'cluster.undecided';
        if (!isRefusal) this.registry.faults.push(`${node} did not decide: ${String(error)}`);
      },
    );
  }

  /** Writes something under our prefix that is not a mapping. */
  putForeign(): void {
    this.#foreign = `${factsPrefix}x/y/${this.#made}`;
    this.etcd.put(this.#foreign, 'no mapping \u00ff');
  }

  /** All violations so far. */
  get faults(): readonly string[] {
    return this.registry.faults;
  }

  /** Ends all faults. */
  async heal(): Promise<void> {
    this.#isHealed = true;
    this.etcd.hasQuorum = true;
    this.etcd.slowMs = 0;
    for (const machine of this.machines) {
      machine.etcdLink.isCut = false;
      machine.registryLink.isCut = false;
      machine.registryLink.travelMs = quickMs;
      machine.peersCut = false;
      if (machine.etcdLink.watchesHang) {
        machine.etcdLink.watchesHang = false;
        this.etcd.breakWatches(machine.etcdLink);
      }
      machine.replica?.process.resume();
      await this.start(machine.node);
    }
  }

  /** Waits until nothing is wrong, and returns the remaining problems. */
  async settled(): Promise<readonly string[]> {
    const endMs = this.clock.monotonicMs() + quietMs;
    for (;;) {
      await this.clock.advanceAsync(1_000);
      const wrong = await this.#wrong();
      if (wrong.length === 0 || this.clock.monotonicMs() >= endMs)
        return [...wrong, ...this.faults];
    }
  }

  /** Returns everything that is wrong after the end of all faults. */
  async #wrong(): Promise<string[]> {
    const wrong: string[] = [];
    const leaders = this.machines.filter(({ replica }) => replica?.leadership.leads === true);
    if (leaders.length !== 1) wrong.push(`leaders: ${leaders.map(({ node }) => node).join(', ')}`);
    if (this.etcd.entries(leaderKey).length !== 1) wrong.push('etcd has no leader');
    const copies = [...this.registry.copies.values()].map(({ id, version }) => `${id}=${version}`);
    const wanted = this.#expected();
    differ(
      wrong,
      'the registry',
      copies,
      [...wanted].map(([id, version]) => `${id}=${version}`),
    );
    const expected = [...wanted].map(([id, version]) => textOf(mappingOf(id, version)));
    const inEtcd = await this.#inEtcd();
    differ(wrong, 'etcd', inEtcd.mappings.map(textOf), expected);
    const originals = this.etcd.entries(originalPrefix).map(({ key }) => key);
    const originalsWanted = [...wanted].map(([id]) => originalKey(mappingOf(id, 0)));
    differ(wrong, "the original's keys", originals, originalsWanted);
    const foreign = this.#foreign === undefined ? [] : [this.#foreign];
    for (const key of foreign) {
      if (!inEtcd.unreadable.includes(key)) wrong.push(`${key}, which is no mapping, was not kept`);
    }
    const asked = [...this.registry.copies.keys()].filter((id) => this.questions.missing.has(id));
    differ(wrong, 'the list of questions', [...this.questions.stored.keys()], asked);
    for (const { node, replica } of this.machines) {
      if (replica?.store.mapping.state !== 'following') {
        wrong.push(`the store of ${node} is ${replica?.store.mapping.state ?? 'not there'}`);
        continue;
      }
      differ(
        wrong,
        `the store of ${node}`,
        (await replica.store.loadMappings()).map(textOf),
        expected,
      );
      const questions = [...this.questions.stored.values()].map(questionOf);
      differ(wrong, `the list of ${node}`, replica.held.list().map(questionOf), questions);
    }
    return wrong;
  }

  /** The copies that should exist: of named instances, and of missing ones whose removal was not approved. */
  #expected(): ReadonlyMap<string, number> {
    const { missing, stored } = this.questions;
    const kept = [...this.registry.copies.values()].filter(
      ({ id }) => missing.has(id) && stored.get(id)?.decision !== 'approved',
    );
    return new Map([...this.#wanted, ...kept.map(({ id, version }) => [id, version] as const)]);
  }

  async #inEtcd(): Promise<{ mappings: readonly Mapping[]; unreadable: readonly string[] }> {
    const read = (prefix: string) =>
      Promise.resolve({ entries: this.etcd.entries(prefix), revision: 1 });
    return readMappings({ read });
  }

  #leads(node: string, epoch: number): void {
    // News of a term may come after that of a newer one. Its writes are checked elsewhere.
    const before = this.terms.get(epoch);
    if (before !== undefined) {
      this.registry.faults.push(`epoch ${epoch} is ${before}'s and ${node}'s`);
    }
    this.terms.set(epoch, node);
  }

  /** Whether two replicas can talk: both run, and neither is cut off. */
  #hears(node: string, other: string): boolean {
    const [here, there] = [this.machine(node), this.machine(other)];
    return !here.peersCut && !there.peersCut && there.replica?.process.runs === true;
  }

  #probe(node: string, leader: string): Promise<'dead' | 'silent' | 'answers'> {
    const process = this.machine(node).replica?.process;
    return new Promise((resolve) => {
      // Like `replica.ts`: a refusal is noticed sooner than silence.
      const { replica, peersCut } = this.machine(leader);
      const isCut = peersCut || this.machine(node).peersCut;
      const verdict =
        isCut || replica?.process.isPaused === true
          ? 'silent'
          : replica === undefined
            ? 'dead'
            : 'answers';
      process?.after(verdict === 'silent' ? 500 : 60, () => resolve(verdict));
    });
  }

  #pool(machine: Machine, process: ModelProcess) {
    machine.answers.clear();
    return {
      answer: (name: string, handler: Answer): void => void machine.answers.set(name, handler),
      query: async (
        name: string,
        payload: Uint8Array,
        { filterNodes = [], timeoutMs = 1_000 }: QueryOptions,
      ): Promise<QueryResult> => {
        const responses: { from: string; payload: Uint8Array }[] = [];
        for (const from of filterNodes) {
          if (!this.#hears(machine.node, from)) continue;
          const query = { name, payload, from: machine.node };
          const answered = await this.machine(from).answers.get(name)?.(query);
          if (answered !== undefined) responses.push({ from, payload: answered });
        }
        await new Promise<void>((resolve) => {
          process.after(responses.length === filterNodes.length ? 20 : timeoutMs, resolve);
        });
        return { acks: [], responses, asked: filterNodes.length };
      },
    };
  }
}

function questionOf({ id, heldSinceMs, decision }: HeldRemoval): string {
  return `${id}=${decision} since ${heldSinceMs}`;
}

function textOf({ originInstanceId, hash, serviceId, instanceId }: Mapping): string {
  return `${originInstanceId}=${hash} ${serviceId}/${instanceId}`;
}

function differ(
  wrong: string[],
  where: string,
  found: readonly string[],
  wanted: readonly string[],
): void {
  const [has, should] = [new Set(found), new Set(wanted)];
  const more = [...has].filter((one) => !should.has(one));
  const less = [...should].filter((one) => !has.has(one));
  if (more.length + less.length > 0) {
    wrong.push(`${where} has ${more.slice(0, 3).join(', ')}, lacks ${less.slice(0, 3).join(', ')}`);
  }
}
