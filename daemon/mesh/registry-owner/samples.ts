// Remembers what our registry and those of the other sites last held, also over a restart and while a site is offline.

import { hasDrifted, hashesIn, overlap } from '../../model/registry-sample.ts';
import type { SameRegistry } from '../../registry/same-registry.ts';
import type { Clock } from '../../support/clock.ts';

/** Samples change all the time in a busy pool. Those of a new site, and of ours, are stored at once. */
const saveIntervalMs = 60_000;
const maxSites = 1_000;

export class RegistrySamples {
  readonly #file: Pick<SameRegistry, 'contents' | 'remember'>;
  readonly #clock: Clock;
  readonly #others: Map<string, string>;
  #own: string;
  #newSinceMs: number | undefined;
  #savedMs = -Infinity;
  #isUnsaved = false;

  constructor(file: Pick<SameRegistry, 'contents' | 'remember'>, clock: Clock) {
    this.#file = file;
    this.#clock = clock;
    this.#own = file.contents?.own ?? '';
    this.#others = new Map(Object.entries(file.contents?.others ?? {}));
    this.#newSinceMs = file.contents?.newSinceMs;
  }

  get own(): string {
    return this.#own;
  }

  get others(): ReadonlyMap<string, string> {
    return this.#others;
  }

  /** Whether no other site has been asked about our registry yet. */
  get isNew(): boolean {
    return this.#newSinceMs !== undefined;
  }

  /** For how long this site has had a registry that is new. Of two sites with one registry, the later one gives way. */
  get ageMs(): number {
    return this.#newSinceMs === undefined ? 0 : this.#clock.nowMs() - this.#newSinceMs;
  }

  /** Takes in the first list. A syncer before 0.6.0 has stored no samples, but `hasRun` shows that it had the registry. */
  begin(hasRun: boolean): void {
    this.doubt(this.#file.contents === undefined && !hasRun);
  }

  /** Returns whether a person has accepted this registry before the start. */
  takeAcceptance(sample: string): boolean {
    const isAccepted = this.#file.contents?.isAccepted === true;
    if (isAccepted) this.confirm(sample);
    return isAccepted;
  }

  /** Stored at once: `syncer setup` restarts the daemon within a second, and the next run would take the registry for familiar. */
  doubt(hasChanged: boolean): void {
    if (!hasChanged || this.isNew) return;
    this.#newSinceMs = this.#clock.nowMs();
    this.#save();
  }

  confirm(sample: string): void {
    this.#own = sample;
    this.#newSinceMs = undefined;
    this.#save();
  }

  /** Takes our sample and the published ones of the running sites, each empty if it is unknown. */
  update(
    own: string,
    published: readonly (readonly [site: string, sample: string])[],
    isRival: (site: string) => boolean,
  ): void {
    const others = this.#others;
    let isUrgent =
      own !== '' && hasDrifted(this.#own, own) && (hashesIn(own).length > 0 || this.#own !== '');
    if (isUrgent) this.#own = own;
    for (const [site, sample] of new Map(published.filter(([, each]) => each !== ''))) {
      // What a site shares with us says nothing against our own registry.
      const isOurs = !this.isNew && overlap(sample, this.#own);
      if (isOurs || hashesIn(sample).length === 0)
        this.#isUnsaved = others.delete(site) || this.#isUnsaved;
      else if (others.get(site) !== sample && (others.has(site) || others.size < maxSites)) {
        isUrgent ||= !others.has(site);
        this.#isUnsaved = true;
        others.set(site, sample);
      }
    }
    const isDue = this.#clock.monotonicMs() - this.#savedMs >= saveIntervalMs;
    if (!isUrgent && !(this.#isUnsaved && isDue)) return;
    for (const site of others.keys()) if (!isRival(site)) others.delete(site);
    this.#save();
  }

  /** Call it before a stop. */
  flush(): void {
    if (this.#isUnsaved) this.#save();
  }

  #save(): void {
    this.#savedMs = this.#clock.monotonicMs();
    this.#isUnsaved = false;
    const others = Object.fromEntries(this.#others);
    this.#file.remember({ own: this.#own, others, newSinceMs: this.#newSinceMs });
  }
}
