// Decides about removals at registries that only know instances. An instance that is no longer listed is looked up once
// more, past all caches. If it is still absent, trust.ts judges it by how the registry has been answering. Each kind
// provides the lookup.

import type { ListedEntry } from './listed-view.ts';
import { Absences, type Absence, type Gone } from './absences.ts';
import { heldTogether, type Held } from './condition.ts';
import type { RegistryError } from '../result.ts';
import type { Circumstances } from './trust.ts';

/** Instances that some server still has are looked up again after this time. A higher value costs the servers less. */
const lookAgainMs = 1_000;

/** The result of a lookup. Entries that are in none of the lists were found, or `trouble` prevented the lookup. */
export interface Looked<Entry> {
  /** Nobody knows them. */
  readonly absent: readonly Entry[];
  /** Another server than the one in use has them. */
  readonly elsewhere?: readonly Entry[];
  /** The server in use has them, and its list is older than that. */
  readonly late?: readonly Entry[];
  readonly trouble?: RegistryError | undefined;
}

/**
 * Looks up entries past all caches, and adds those that it finds to the view. `isNoted` returns whether an entry was
 * already missing before. It is not given in the last lookup before a removal.
 */
export type Look<Entry> = (
  entries: readonly Entry[],
  isNoted?: (entry: Entry) => boolean,
) => Promise<Looked<Entry>>;

/** What is known when removals are decided. */
export interface Surroundings extends Pick<
  Circumstances,
  'nowMs' | 'continuity' | 'lastEmptyMs' | 'nodesDiffer'
> {
  /** When the last whole reading began, before this one. */
  readonly lastWholeMs: number;
  /** When everything was last read, from the beginning. */
  readonly lastFullMs: number;
}

type Where = 'absent' | 'elsewhere' | 'late';

export class Removals<Entry extends ListedEntry> {
  readonly #absences = new Absences<Entry, Where>();
  readonly #view: { readonly listed: number; missing(): readonly Entry[] };
  readonly #look: Look<Entry>;

  constructor(view: { readonly listed: number; missing(): readonly Entry[] }, look: Look<Entry>) {
    this.#view = view;
    this.#look = look;
  }

  /** When the last suspicious loss was noticed. Everything has to be read again to see whether it is real. */
  get suspiciousSinceMs(): number | undefined {
    return this.#absences.suspiciousSinceMs;
  }
  /** What waits for more proof. */
  held(): Held | undefined {
    return heldTogether(this.#absences.holds());
  }

  /** Confirms and judges all that is missing from the view. Nothing is removed from it here. */
  async decide(around: Surroundings): Promise<{
    readonly gone: readonly Gone<Entry>[];
    readonly trouble: RegistryError | undefined;
  }> {
    const { nowMs, continuity, lastWholeMs, lastEmptyMs, lastFullMs, nodesDiffer } = around;
    const view = this.#view;
    const absences = this.#absences;
    const missing = view.missing();
    absences.keepOnly(missing);
    const open = missing.filter((entry) => {
      const noted = absences.of(entry);
      if (noted === undefined) return true;
      return noted.where !== 'absent' && nowMs - noted.missing.sinceMs >= lookAgainMs;
    });
    const first = await this.#look(open, (entry) => absences.of(entry) !== undefined);
    absences.listed = view.listed;
    absences.noteLost(first.absent, 'absent', { nowMs, lastWholeMs });
    absences.noteFound(first.elsewhere ?? [], 'elsewhere', nowMs);
    absences.noteFound(first.late ?? [], 'late', nowMs);
    const circumstances = ({
      where,
      missing: { sinceMs },
    }: Absence<Entry, Where>): Circumstances | undefined => {
      if (where === 'late') return undefined;
      return {
        nowMs,
        continuity,
        lastEmptyMs,
        empty: view.listed === 0,
        totalsAgree: lastFullMs > sinceMs,
        nodesDiffer: nodesDiffer || where === 'elsewhere',
      };
    };
    const { gone, matured } = absences.judge(circumstances);
    // The others were looked for just now.
    const second = await this.#look(matured);
    // A server that was silent may be back. From now on, these wait for the servers to agree, not for their owners.
    absences.noteFound(second.elsewhere ?? [], 'elsewhere', nowMs);
    absences.judge((each) => (each.where === 'elsewhere' ? circumstances(each) : undefined));
    const proven = [
      ...gone,
      ...second.absent.map((entry) => ({ entry, proof: 'absence' as const })),
    ];
    for (const { entry } of proven) absences.forget(entry);
    absences.keepOnly(view.missing());
    return { gone: proven, trouble: first.trouble ?? second.trouble };
  }
}
