// Proves removals in one cache. What is missing needs a confirmation read, then the verdict of trust.ts, and after any
// wait a last confirmation read. Nothing else removes what a registry has merely stopped listing.

import { readServiceStamp } from '../../model/stamp.ts';
import type { ServiceRef } from '../driver.ts';
import { Absences, type Absence, type Gone } from './absences.ts';
import type { InstanceRecord, Missing, ServiceRecord } from './cache-records.ts';
import { summariseHolds, type Held } from './condition.ts';
import { LossSigns } from './loss-signs.ts';
import { findReturned } from './returned.ts';
import type { Cached, Lookup, ReadError, ServiceLookup } from './source.ts';
import type { Tracker } from './tracker.ts';
import type { InformerTraits } from './traits.ts';
import { settleMs, type Circumstances, type Continuity } from './trust.ts';

/** Instances that some server still has are looked up again after this time. */
const lookUpAgainMs = 1_000;

/** What is known of the registry when removals are decided. */
export interface Evidence {
  readonly nowMs: number;
  /** A function, because a confirmation read may itself end a gap. */
  continuity(): Continuity;
  readonly serversDiffer: boolean;
  /** When the last successful poll before this read began. */
  readonly polledMs: number;
  /** When the last read of everything began. */
  readonly fullReadMs: number;
  /** Adds a gap to `continuity`, because what is missing shows a loss of data. Needs to know our own deletions. */
  readonly lostData?: () => void;
}

/** The confirmation reads of one tenant. */
export interface Confirmation<Data> {
  /** `isFinal`: the instances have waited long enough, and are removed if they are absent. */
  lookUp(missing: readonly Cached<Data>[], isFinal: boolean): Promise<Lookup<Data>>;
  readonly lookUpServices: ((missing: readonly ServiceRef[]) => Promise<ServiceLookup>) | undefined;
  readonly count: (() => Promise<number | undefined>) | undefined;
}

interface Decided {
  /** Something missing waits for the next poll to confirm it. */
  readonly needsPoll: boolean;
  /** Why a confirmation read left something undecided. */
  readonly error?: ReadError | undefined;
}

type Where = 'absent' | 'elsewhere' | 'late';
type MissingInstance<Data> = Missing<InstanceRecord<Data>>;
type MissingService<Data> = Missing<ServiceRecord<Data>>;

export class Removals<Data> {
  readonly #tracker: Tracker<Data>;
  readonly #traits: InformerTraits;
  readonly #instances = new Absences<MissingInstance<Data>, Where>();
  readonly #services = new Absences<MissingService<Data>>();
  readonly #signs: LossSigns<Data>;
  #hadContent = false;
  /** Whether the registry is empty, and we did not see the last instance leave. */
  #isEmptyByLoss = false;
  #lastEmptyMs: number | undefined;

  constructor(tracker: Tracker<Data>, traits: InformerTraits) {
    this.#tracker = tracker;
    this.#traits = traits;
    this.#signs = new LossSigns(tracker);
  }

  /** Whether the registry has been empty since this process started. */
  get isEmptyFromStart(): boolean {
    return !this.#hadContent;
  }
  get hasMissing(): boolean {
    const { cache, realServices } = this.#tracker;
    return cache.missing.size + (realServices?.missing.size ?? 0) > 0;
  }
  /** Whether something went missing since the last decision. */
  get hasNewlyMissing(): boolean {
    const { instances, services } = this.#tracker.newlyMissing;
    return instances + services > 0;
  }
  /** Whether a loss that is still suspicious was noticed at this time or later. */
  isSuspiciousSince(sinceMs: number): boolean {
    const noticedMs = this.#instances.suspiciousSinceMs;
    if (noticedMs !== undefined && noticedMs >= sinceMs) return true;
    return this.#signs.hasLostCopiesSince(sinceMs);
  }
  held(): Held | undefined {
    const held = summariseHolds(this.#instances.holds(), this.#services.holds());
    if (held === undefined) return undefined;
    const natives = this.#instances.holds(({ item }) => item.origin === undefined).length;
    if (natives === 0) return held;
    // People compare the figures with what their applications had registered.
    const isLost = (each: MissingService<Data>): boolean =>
      !this.#hasNewId(each) && readServiceStamp(each.item.service?.properties ?? {}) === undefined;
    return { ...held, instances: natives, services: this.#services.holds(isLost).length };
  }
  isConfirmed(instance: Cached<Data>): boolean {
    return this.#instances.of(instance) !== undefined;
  }

  /** Decides for a source without lookups, where this poll confirms what the last one missed. */
  decideByPolls(evidence: Evidence): Decided {
    const circumstances = this.#begin(evidence);
    const { cache } = this.#tracker;
    this.#instances.listed = cache.listed;
    this.#instances.natives = cache.listedNatives;
    const newlyMissing = [...cache.missing.values()].filter((each) => !this.#instances.of(each));
    if (this.#signs.add(newlyMissing, evidence.nowMs)) evidence.lostData?.();
    const { gone, unconfirmed } = byPolls(
      this.#instances,
      'absent',
      cache.missing,
      circumstances(),
    );
    for (const each of gone) this.#remove(each);
    if (!unconfirmed) this.#removeReturned(evidence);
    return { needsPoll: this.#decideServicesByPolls(circumstances()) || unconfirmed };
  }

  /** Decides with confirmation reads. */
  async decideByLookups(evidence: Evidence, confirmation: Confirmation<Data>): Promise<Decided> {
    const circumstances = this.#begin(evidence);
    const totalsAgree = await this.#totalsAgree(confirmation);
    const error = await this.#decideInstances(evidence, confirmation, totalsAgree, circumstances);
    this.#removeReturned(evidence);
    const { lookUpServices } = confirmation;
    const facts = { ...circumstances(), totalsAgree: totalsAgree ?? true };
    if (lookUpServices === undefined)
      return { needsPoll: this.#decideServicesByPolls(facts), error };
    const serviceError = await this.#decideServices(lookUpServices, facts);
    return { needsPoll: false, error: error ?? serviceError };
  }

  /**
   * Whether a read of some groups is enough to decide. Such a read cannot show the loss of most of the registry. So
   * if the registry has a total, that must show that no more is missing, and nothing may be held.
   */
  async mayDecideEarly(confirmation: Confirmation<Data> | undefined): Promise<boolean> {
    if (confirmation === undefined) return false;
    const { count } = confirmation;
    if (count === undefined) return true;
    const { cache, newlyMissing } = this.#tracker;
    if (newlyMissing.instances === 0 || newlyMissing.services + this.#instances.size > 0)
      return false;
    const left = cache.size - cache.missing.size;
    return ((await count()) ?? -Infinity) >= left - toleranceOf(left);
  }

  /** Notes whether the registry is empty, and returns what a verdict depends on. */
  #begin(evidence: Evidence): () => Circumstances {
    const { cache, realServices, newlyMissing } = this.#tracker;
    const { nowMs, polledMs, serversDiffer } = evidence;
    newlyMissing.instances = 0;
    newlyMissing.services = 0;
    const isEmpty = (): boolean => (realServices ?? cache).listed === 0;
    const gapEndMs = evidence.continuity().gaps.at(-1)?.endMs;
    // Real services outlive their instances, so their disappearance is never an ordinary departure.
    const mayBeLoss =
      realServices !== undefined || (gapEndMs !== undefined && polledMs <= gapEndMs + settleMs);
    const wasEmpty = this.#isEmptyByLoss;
    this.#isEmptyByLoss = isEmpty() && (wasEmpty || mayBeLoss);
    // It may have been empty until just before the first read with content.
    if (wasEmpty || this.#isEmptyByLoss) this.#lastEmptyMs = nowMs;
    this.#hadContent ||= !isEmpty();
    return () => ({
      nowMs,
      continuity: evidence.continuity(),
      empty: isEmpty(),
      lastEmptyMs: this.#lastEmptyMs,
      totalsAgree: true,
      serversDiffer: serversDiffer,
    });
  }

  /** Compares the cache with the registry's own total, while a loss is suspicious. `undefined` if there is no total. */
  async #totalsAgree({ count }: Confirmation<Data>): Promise<boolean | undefined> {
    if (count === undefined) return undefined;
    if (!this.#instances.isSuspicious && !this.#services.isSuspicious) return true;
    const { cache } = this.#tracker;
    const present = cache.size - cache.missing.size;
    return ((await count()) ?? Infinity) <= present + toleranceOf(present);
  }

  async #decideInstances(
    { nowMs, fullReadMs, lostData }: Evidence,
    confirmation: Confirmation<Data>,
    totalsAgree: boolean | undefined,
    circumstances: () => Circumstances,
  ): Promise<ReadError | undefined> {
    const { cache, realServices } = this.#tracker;
    const absences = this.#instances;
    const lookUp = async (missing: readonly MissingInstance<Data>[], isFinal: boolean) => {
      if (missing.length === 0) return { absent: [], error: undefined };
      const items = missing.map(({ item }) => item);
      const found = await confirmation.lookUp(items, isFinal);
      const stillMissing = (list: readonly Cached<Data>[] = []) =>
        list.flatMap(({ key }) => cache.missing.get(key) ?? []);
      for (const where of ['elsewhere', 'late'] as const) {
        const present = stillMissing(found[where]);
        for (const each of present) each.lastPresentMs = nowMs;
        absences.addFound(present, where, nowMs);
      }
      absences.keepOnly([...cache.missing.values()]);
      return { absent: stillMissing(found.absent), error: found.error };
    };
    const judge = (only?: Where) => {
      const facts = circumstances();
      return absences.judge(({ where, missing }: Absence<unknown, Where>) => {
        if (where === 'late' || (only ?? where) !== where) return undefined;
        return {
          ...facts,
          totalsAgree: totalsAgree ?? fullReadMs > missing.sinceMs,
          serversDiffer: facts.serversDiffer || where === 'elsewhere',
        };
      });
    };

    const allMissing = [...cache.missing.values()];
    absences.keepOnly(allMissing);
    const unconfirmed = allMissing.filter((each) => {
      const absence = absences.of(each);
      if (absence === undefined) return true;
      return absence.where !== 'absent' && nowMs - absence.missing.sinceMs >= lookUpAgainMs;
    });
    const first = await lookUp(unconfirmed, false);
    if (this.#traits.exactLeases === true) {
      for (const each of first.absent) {
        // A deregistration leaves the service behind.
        const hasService = realServices?.missing.has(each.item.serviceId) !== true;
        each.isYoung = hasService && nowMs < each.item.bornAfterMs + each.leaseMs;
      }
    }
    if (this.#signs.add(first.absent, nowMs)) lostData?.();
    absences.listed = cache.listed;
    absences.natives = cache.listedNatives;
    absences.addLost(first.absent, 'absent', nowMs);
    // New instances only make up for a loss if the registry counts as many as we do.
    if (totalsAgree === false) absences.listed = 0;
    const { gone, matured } = judge();
    const last = await lookUp(matured, true);
    // A server that was silent may be back. Its instances now wait for the servers to agree, not for their owners.
    judge('elsewhere');
    for (const each of gone) this.#remove(each);
    for (const entry of last.absent) this.#remove({ entry, proof: 'absence' });
    return first.error ?? last.error;
  }

  async #decideServices(
    lookUp: (missing: readonly ServiceRef[]) => Promise<ServiceLookup>,
    facts: Circumstances,
  ): Promise<ReadError | undefined> {
    const { realServices } = this.#tracker;
    if (realServices === undefined) return undefined;
    const absences = this.#services;
    const missing = [...realServices.missing.values()];
    absences.keepOnly(missing);
    const refs = missing.filter((each) => !absences.of(each)).map(({ item }) => item.ref);
    const found = refs.length === 0 ? { absent: [] } : await lookUp(refs);
    const absent = found.absent.flatMap(
      ({ serviceId }) => realServices.missing.get(serviceId) ?? [],
    );
    absences.listed = realServices.listed;
    absences.addLost(absent, 'absent', facts.nowMs);
    this.#removeServices(withMatured(absences.judge(() => facts)));
    return found.error;
  }

  #decideServicesByPolls(facts: Circumstances): boolean {
    const { realServices } = this.#tracker;
    if (realServices === undefined) return false;
    this.#services.listed = realServices.listed;
    const { gone, unconfirmed } = byPolls(this.#services, 'absent', realServices.missing, facts);
    this.#removeServices(gone);
    return unconfirmed;
  }

  /** Nobody waits for an owner that has registered again. Without a tombstone, other sites would list its address twice. */
  #removeReturned({ serversDiffer }: Evidence): void {
    if (serversDiffer || !this.hasMissing) return;
    const { cache, realServices } = this.#tracker;
    const absent = [...cache.missing.values()].filter(
      (each) => this.#instances.of(each)?.where === 'absent',
    );
    for (const entry of findReturned(cache, absent)) this.#remove({ entry, proof: 'tombstone' });
    const services = [...(realServices?.missing.values() ?? [])].filter(
      (each) => this.#services.of(each)?.hold !== undefined && this.#hasNewId(each),
    );
    this.#removeServices(services.map((entry) => ({ entry, proof: 'absence' })));
  }

  #hasNewId({ item }: MissingService<Data>): boolean {
    const { cache, realServices } = this.#tracker;
    const serviceId = cache.serviceIdOf(item.key);
    return serviceId !== undefined && realServices?.missing.has(serviceId) === false;
  }

  #remove({ entry, proof }: Gone<MissingInstance<Data>>): void {
    this.#instances.forget(entry);
    // The last confirmation read may have listed it again.
    if (!entry.item.listed) this.#tracker.remove(entry.item, proof);
  }

  /** A service goes only after its last instance. */
  #removeServices(gone: readonly Gone<MissingService<Data>>[]): void {
    for (const { entry, proof } of gone) {
      if (entry.item.instances.size > 0) continue;
      this.#services.forget(entry);
      this.#tracker.removeService(entry.item, proof);
    }
  }
}

/** Judges what an earlier poll has missed too, and notes the rest. */
function byPolls<Item, W extends string>(
  absences: Absences<Missing<Item>, W>,
  where: W,
  missing: ReadonlyMap<string, Missing<Item>>,
  facts: Circumstances,
): { readonly gone: readonly Gone<Missing<Item>>[]; readonly unconfirmed: boolean } {
  const all = [...missing.values()];
  absences.keepOnly(all);
  const gone = withMatured(absences.judge(() => facts));
  const unconfirmed = all.filter((each) => absences.of(each) === undefined);
  // A registry that was replaced between two polls is empty, too.
  absences.addLost(unconfirmed, where, facts.nowMs, facts.empty);
  return { gone, unconfirmed: unconfirmed.length > 0 };
}

function withMatured<E>(verdicts: {
  readonly gone: readonly Gone<E>[];
  readonly matured: readonly E[];
}): readonly Gone<E>[] {
  const matured = verdicts.matured.map((entry) => ({ entry, proof: 'absence' as const }));
  return [...verdicts.gone, ...matured];
}

/** A total and a list are from different moments, so they may differ by this much. */
function toleranceOf(instances: number): number {
  return Math.max(2, instances / 50);
}
