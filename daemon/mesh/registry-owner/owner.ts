// Keeps a site from taking over the registry of another one. A registry that still has most of our instances is ours,
// whoever else uses it. Any other one is unfamiliar: its instances reach the engine only after an inquiry.

import { compareSamples, hashesIn, overlap } from '../../model/registry-sample.ts';
import type { Instance } from '../../model/service.ts';
import { instanceKey } from '../../registry/codec/instance-fields.ts';
import type { RegistryChange, RegistryMemory } from '../../registry/driver.ts';
import type { SameRegistry } from '../../registry/same-registry.ts';
import { every, sleep, type Clock } from '../../support/clock.ts';
import type { ReplicaEngine } from '../../sync/engine.ts';
import { refOf } from '../../sync/local/local-view.ts';
import type { Directory } from '../directory/directory.ts';
import { findOwner, suspectsOf } from './inquiry.ts';
import { answerQuestions, askQuestion } from './question.ts';
import type { Answer, Question, QuestionCalls } from './question.ts';
import { RegistrySamples } from './samples.ts';
import { signsIn, type Signs } from './signs.ts';

/** Lists a registry with a driver of its own. `undefined` if that fails. */
export type ReadRegistry = (signal: AbortSignal) => Promise<readonly Instance[] | undefined>;

export interface RegistryOwnerOptions {
  readonly directory: Pick<Directory, 'site' | 'node' | 'syncers'>;
  readonly engine: Pick<ReplicaEngine, 'viewed' | 'view' | 'registrySample' | 'showCanary'>;
  readonly sameRegistry: SameRegistry;
  readonly read: ReadRegistry;
  readonly isRival: (site: string) => boolean;
  /** Whether this syncer is about to meet others. */
  readonly expectsCompany: boolean;
  readonly restart: (why: string) => void;
  readonly clock: Clock;
}

const checkIntervalMs = 1_000;
/** How long the first list of an unfamiliar registry waits for the pool. */
const companyWithinMs = 5_000;
/** The pause between two readings of a refused registry. Within these limits, reading takes a tenth of the time. */
const reread = { minMs: 3_000, maxMs: 20_000 };
/** As many of our instances show whether a registry is still ours. */
const maxLandmarks = 256;

export class RegistryOwner {
  readonly #options: RegistryOwnerOptions;
  readonly #samples: RegistrySamples;
  readonly #ended = new AbortController();
  #calls: QuestionCalls | undefined;
  /** What is being inquired about, before the engine gets it. */
  #unfamiliar: Signs | undefined;
  #isBusy = false;

  constructor(options: RegistryOwnerOptions) {
    const { sameRegistry, clock } = options;
    this.#options = options;
    this.#samples = new RegistrySamples(sameRegistry, clock);
    sameRegistry.checkWith((change, memory) =>
      options.engine.viewed ? this.#checkChange(change) : this.#checkList(change, memory),
    );
    const timer = every(clock, checkIntervalMs, () => this.#tick());
    this.#ended.signal.addEventListener('abort', () => timer.cancel());
  }

  /** Call it once this syncer is in the pool. */
  join(calls: QuestionCalls): void {
    this.#calls = calls;
    answerQuestions(calls, (question) => this.#answer(question));
  }

  stop(): void {
    this.#ended.abort(new Error('the syncer stops'));
    this.#samples.flush();
  }

  /** False while a registry that was read without company looks like that of a site that has come since. */
  mayExport(): boolean {
    if (!this.#samples.isNew) return true;
    const { engine, isRival } = this.#options;
    const sample = engine.registrySample;
    return !this.#company().some(
      ({ info }) => overlap(sample, info.holds ?? '') && isRival(info.cluster),
    );
  }

  /** Returns the site whose registry other settings would lead to, like `findOwner`. */
  async ownerOf(read: ReadRegistry): Promise<string | undefined> {
    const signs = await this.#signsOf(read);
    return signs === undefined || this.#isFamiliar(signs)
      ? undefined
      : this.#inquire(signs, 0, read);
  }

  #checkList({ instances }: RegistryChange, memory: RegistryMemory | undefined) {
    const { directory, expectsCompany } = this.#options;
    const signs = signsIn(instances, directory.site);
    const samples = this.#samples;
    samples.begin((memory?.known ?? 0) > 0);
    if (samples.takeAcceptance(signs.sample)) return undefined;
    if (this.#isFamiliar(signs, memory)) return undefined;
    samples.doubt(!this.#continues(signs, memory));
    const isBlank = signs.natives.length === 0 && !signs.hasOurCopies && signs.writers.size === 0;
    if (isBlank) return undefined;
    return this.#hold(signs, expectsCompany || samples.others.size > 0 || signs.writers.size > 0);
  }

  #checkChange(change: RegistryChange) {
    const { directory, engine, isRival } = this.#options;
    const signs = signsIn(change.instances, directory.site);
    const { others, isNew } = this.#samples;
    const isEmpty = engine.view.nativeInstances === 0;
    if (isEmpty && signs.natives.length === 0 && !signs.hasOurCopies) return undefined;
    const suspects = suspectsOf(signs, { others, isRival });
    const isSuspicious = suspects.length > 0 || signs.hasOurCopies || (isNew && isEmpty);
    return isSuspicious && !this.#isStillListed(change, suspects)
      ? this.#hold(signs, false)
      : undefined;
  }

  #isFamiliar(signs: Signs, memory?: RegistryMemory): boolean {
    return !this.#samples.isNew && this.#continues(signs, memory);
  }

  /** Whether a whole list has most of what our registry had. */
  #continues({ natives, shareOf, hasOurCopies }: Signs, memory?: RegistryMemory): boolean {
    const { own } = this.#samples;
    if (natives.length === 0) return hashesIn(own).length === 0 && !hasOurCopies;
    if (shareOf(own) >= 0.5) return true;
    const exported = new Set(memory?.exported);
    return (
      exported.size > 0 &&
      natives.filter((one) => exported.has(instanceKey(one))).length * 2 >= exported.size
    );
  }

  /** The same while the driver runs. It reports new instances at once, but what is missing only with proof. */
  #isStillListed({ removedInstances }: RegistryChange, suspects: readonly string[]): boolean {
    const { engine, sameRegistry } = this.#options;
    const removed = new Set(removedInstances.map(instanceKey));
    const hasNatives = engine.view.nativeInstances > 0;
    let [known, listed] = [0, 0];
    for (const { service, natives, copies } of engine.view.services()) {
      // Without natives, copies of a site show that this is not the registry of that site.
      for (const instanceId of hasNatives ? natives.keys() : copies.keys()) {
        const origin = copies.get(instanceId)?.stamp.originCluster;
        if (origin !== undefined && !suspects.includes(origin)) continue;
        const ref = { ...refOf(service), instanceId };
        const isMissing = sameRegistry.driver.builtIn?.lastListedMs(ref) !== undefined;
        known += 1;
        if (!isMissing && !removed.has(instanceKey(ref))) listed += 1;
        if (known === maxLandmarks) return listed * 2 >= known;
      }
    }
    return known > 0 && listed * 2 >= known;
  }

  async #hold(signs: Signs, awaitsCompany: boolean): Promise<string | undefined> {
    const { clock, read } = this.#options;
    this.#unfamiliar = signs;
    const untilMs = clock.monotonicMs() + (awaitsCompany ? companyWithinMs : 0);
    const isAlone = (): boolean => this.#company().length === 0 && !this.#ended.signal.aborted;
    while (isAlone() && clock.monotonicMs() < untilMs) await sleep(clock, 50);
    const hadCompany = this.#company().length > 0;
    const owner = await this.#inquire(signs, this.#samples.ageMs, read);
    if (owner === undefined && hadCompany && signs.natives.length > 0)
      this.#samples.confirm(signs.sample);
    this.#unfamiliar = undefined;
    return owner;
  }

  #inquire(signs: Signs, ageMs: number, read: ReadRegistry): Promise<string | undefined> {
    const { directory, sameRegistry, isRival, clock } = this.#options;
    // Registries that replicate by themselves have the same contents on purpose.
    const replicates = sameRegistry.driver.builtIn?.replication?.() !== undefined;
    if (replicates && read === this.#options.read && !signs.hasOurCopies)
      return Promise.resolve(undefined);
    return findOwner(signs, {
      site: directory.site,
      ageMs,
      others: this.#samples.others,
      isRival,
      ask: (question, site) => this.#ask(question, site),
      read: () => this.#signsOf(read),
      clock,
      signal: this.#ended.signal,
      // Only the stop of the syncer ends an inquiry, and then nothing may pass.
    }).catch(() => '');
  }

  async #signsOf(read: ReadRegistry): Promise<Signs | undefined> {
    const instances = await read(this.#ended.signal);
    return instances && signsIn(instances, this.#options.directory.site);
  }

  /** Returns the running syncers that can be asked, with our own replicas. */
  #syncers() {
    const { directory } = this.#options;
    if (this.#calls === undefined) return [];
    return directory
      .syncers()
      .filter(
        ({ name, status, info }) =>
          status === 'alive' &&
          name !== directory.node &&
          info.api > 0 &&
          info.isWorkstation !== true,
      );
  }

  #company() {
    return this.#syncers().filter(({ info }) => info.cluster !== this.#options.directory.site);
  }

  async #ask(question: Question, site?: string): Promise<ReadonlyMap<string, readonly Answer[]>> {
    const asked = this.#syncers().filter(({ info }) => (site ?? info.cluster) === info.cluster);
    const names = asked.map(({ name }) => name);
    const answers = this.#calls && (await askQuestion(this.#calls, names, question));
    const bySite = new Map<string, Answer[]>();
    for (const { name, info } of asked) {
      const answer = answers?.get(name);
      if (answer) bySite.set(info.cluster, [...(bySite.get(info.cluster) ?? []), answer]);
    }
    return bySite;
  }

  async #answer({ sample, ageMs, wantsCanary }: Question): Promise<Answer> {
    const { directory, engine, sameRegistry } = this.#options;
    const samples = this.#samples;
    const isWrong = sameRegistry.refused !== undefined || this.#unfamiliar?.hasOurCopies === true;
    const unfamiliar = isWrong ? undefined : this.#unfamiliar?.sample;
    const own = unfamiliar ?? (engine.registrySample || samples.own);
    const isOwn = overlap(sample, own);
    const others = [...samples.others].flatMap(([site, other]) =>
      overlap(sample, other) ? site : [],
    );
    const isSure = !isWrong && !samples.isNew && unfamiliar === undefined;
    return {
      alike: [...(isOwn ? [directory.site] : []), ...others].slice(0, 4),
      // A site that has refused a registry still claims the one that it had.
      yields: isWrong ? !isOwn : !isSure && samples.ageMs < ageMs,
      vouches: isSure && compareSamples(sample, own) === 'same',
      showsCanary:
        wantsCanary && !isWrong && unfamiliar === undefined ? await engine.showCanary() : undefined,
    };
  }

  #tick(): void {
    const { engine, sameRegistry, isRival } = this.#options;
    if (this.#unfamiliar !== undefined || this.#isBusy) return;
    if (sameRegistry.refused !== undefined) this.#run(() => this.#awaitRightRegistry());
    else if (engine.viewed) {
      const sample = engine.registrySample;
      const published = this.#company().map(
        ({ info }) => [info.cluster, info.holds ?? ''] as const,
      );
      this.#samples.update(sample, published, isRival);
      const hasNatives = hashesIn(sample).length > 0;
      if (this.#samples.isNew && hasNatives && published.length > 0)
        this.#run(() => this.#inquireLate());
    }
  }

  #run(work: () => Promise<void>): void {
    this.#isBusy = true;
    work().then(
      () => (this.#isBusy = false),
      // The syncer has stopped.
      () => undefined,
    );
  }

  /** The engine has the instances already, so it takes a restart to keep them from it. */
  async #inquireLate(): Promise<void> {
    const { directory, engine, read, restart, clock } = this.#options;
    const instances = [...engine.view.services()].flatMap(({ natives, copies }) => [
      ...natives.values(),
      ...Array.from(copies.values(), ({ instance }) => instance),
    ]);
    const signs = signsIn(instances, directory.site);
    const owner = await this.#inquire(signs, this.#samples.ageMs, read);
    this.#ended.signal.throwIfAborted();
    if (owner === undefined) this.#samples.confirm(signs.sample);
    else {
      restart(`the registry seems to be that of ${owner || 'another site'}`);
      await sleep(clock, companyWithinMs, this.#ended.signal);
    }
  }

  /** The driver has stopped, and its cache is that of the wrong registry. So a restart follows. */
  async #awaitRightRegistry(): Promise<void> {
    const { read, restart, clock } = this.#options;
    const { signal } = this.#ended;
    // More than once, because a load balancer may lead to both registries.
    for (let right = 0, tookMs = 0; right < 2;) {
      const pauseMs = right > 0 ? 0 : Math.min(reread.maxMs, tookMs * 10);
      await sleep(clock, Math.max(reread.minMs, pauseMs), signal);
      const beganMs = clock.monotonicMs();
      const signs = await this.#signsOf(read);
      tookMs = clock.monotonicMs() - beganMs;
      right = signs !== undefined && (await this.#isRight(signs)) ? right + 1 : 0;
    }
    signal.throwIfAborted();
    restart('the registry is the right one again');
    await sleep(clock, companyWithinMs, signal);
  }

  async #isRight(signs: Signs): Promise<boolean> {
    if (this.#isFamiliar(signs)) return true;
    // The other site's registry may just have lost its data.
    if (signs.natives.length === 0) return false;
    return (await this.#inquire(signs, this.#samples.ageMs, this.#options.read)) === undefined;
  }
}
