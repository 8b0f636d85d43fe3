// Shows whether a registry kept its data while the syncer was away: at least one instance must still have the
// registration that an earlier run noted. A registry that lost its data only has newer registrations. What is older than
// such a witness and missing has really left. What is newer may be missing because a backup was restored.

/**
 * The number of newest registrations that a run notes for the next one. With more, some survive a larger deployment, but
 * more is written to the disk every few seconds.
 */
const noted = 256;

/** A registration as a text: when it was made, or whatever differs between two of the same instance, and its key. */
type Witness = string;

const keyOf = (witness: Witness): string => witness.slice(witness.indexOf(' ') + 1);
const registeredOf = (witness: Witness): string => witness.slice(0, witness.indexOf(' '));
/** Returns what grows with each registration: the number, or the one after an `@`. 0 if there is no order. */
const orderIn = (registered: string): number => Number(/(?:^|@)(\d+)$/.exec(registered)?.[1] ?? 0);
const orderOf = (witness: Witness): number => orderIn(registeredOf(witness));

/** Returns the newest registrations, or any if their order is unknown. */
export function newestOf(
  all: Iterable<readonly [key: string, registered: string]>,
  count = noted,
): readonly Witness[] {
  const newest: { readonly order: number; readonly witness: Witness }[] = [];
  let least = -Infinity;
  const sift = (): void => {
    newest.sort((left, right) => right.order - left.order);
    newest.length = Math.min(newest.length, count);
    if (newest.length === count) least = newest.at(-1)?.order ?? least;
  };
  for (const [key, registered] of all) {
    const order = orderIn(registered);
    if (order <= least) continue;
    newest.push({ order, witness: `${registered} ${key}` });
    // Sorting seldom is cheaper than keeping them in order.
    if (newest.length === 2 * count) sift();
  }
  sift();
  return newest.map(({ witness }) => witness);
}

/** Follows the newest registrations, because finding them anew reads all instances. */
export class NewestRegistrations {
  readonly #all: () => Iterable<readonly [key: string, registered: string]>;
  /** The last result and all registrations since, by key. `undefined` if that is not enough to know the next one. */
  #candidates: Map<string, string> | undefined;
  #witnesses: readonly Witness[] | undefined;

  constructor(all: () => Iterable<readonly [key: string, registered: string]>) {
    this.#all = all;
  }

  /** Call this when an instance has another registration, or none any more. */
  changed(key: string, registered: string | undefined): void {
    if (this.#candidates?.has(key) === true) this.#candidates = undefined;
    else if (registered !== undefined) this.#candidates?.set(key, registered);
    this.#witnesses = undefined;
  }

  get witnesses(): readonly Witness[] {
    if (this.#witnesses === undefined) {
      this.#witnesses = newestOf(this.#candidates ?? this.#all());
      this.#candidates = new Map(this.#witnesses.map((each) => [keyOf(each), registeredOf(each)]));
    }
    return this.#witnesses;
  }
}

/** Whether one of them is there still. `registered`: what is known of an instance now. */
export function hasKept(
  witnesses: readonly Witness[],
  registered: (key: string) => string | undefined,
): boolean {
  return witnesses.some((witness) => `${registered(keyOf(witness))} ${keyOf(witness)}` === witness);
}

/**
 * Returns the keys of the witnesses that may be newer than all that are still there, or `undefined` if none is there.
 * Their absence proves nothing, because the registry may have returned to a state before them.
 */
export function newerThanKept(
  witnesses: readonly Witness[],
  isThere: (witness: Witness) => boolean,
): readonly string[] | undefined {
  const kept = witnesses.filter(isThere).map(orderOf);
  if (kept.length === 0) return undefined;
  const last = Math.max(...kept);
  if (witnesses.every((witness) => orderOf(witness) <= last)) return [];
  // A ServiceCenter counts in seconds, so the backup may lie between two registrations of the last one.
  return witnesses.filter((witness) => orderOf(witness) >= last && !isThere(witness)).map(keyOf);
}

/** Whether the registry has neither lost its data nor returned to a backup. An older witness would survive that. */
export function hasKeptNewest(
  witnesses: readonly Witness[],
  isThere: (witness: Witness) => boolean,
): boolean {
  return newerThanKept(witnesses, isThere)?.length === 0;
}
