// Continuity markers show whether a registry kept its data while the syncer was away: at least one instance must still
// have the registration that an earlier run stored. A registry that lost its data only has newer registrations. What is
// older than a surviving marker and missing has really left. What is newer may be missing because a backup was restored.
// Stored data and `RegistryDriver` call markers `witnesses`.

/** Enough that some survive a large deployment. They are stored again whenever one changes. */
const maxMarkers = 256;

/** A registration as a string: when it was made, or whatever differs between two of the same instance, and its key. */
type Marker = string;

const keyOf = (marker: Marker): string => marker.slice(marker.indexOf(' ') + 1);
const registeredOf = (marker: Marker): string => marker.slice(0, marker.indexOf(' '));
/** Returns what grows with each registration: the number, or the one after an `@`. 0 if there is no order. */
const orderIn = (registered: string): number => Number(/(?:^|@)(\d+)$/.exec(registered)?.[1] ?? 0);
const orderOf = (marker: Marker): number => orderIn(registeredOf(marker));

/** Returns the newest registrations, or any if their order is unknown. */
export function selectNewest(
  all: Iterable<readonly [key: string, registered: string]>,
  count = maxMarkers,
): readonly Marker[] {
  const newest: { readonly order: number; readonly marker: Marker }[] = [];
  let least = -Infinity;
  const sift = (): void => {
    newest.sort((left, right) => right.order - left.order);
    newest.length = Math.min(newest.length, count);
    if (newest.length === count) least = newest.at(-1)?.order ?? least;
  };
  for (const [key, registered] of all) {
    const order = orderIn(registered);
    if (order <= least) continue;
    newest.push({ order, marker: `${registered} ${key}` });
    // Sorting seldom is cheaper than keeping them in order.
    if (newest.length === 2 * count) sift();
  }
  sift();
  return newest.map(({ marker }) => marker);
}

/** Follows the newest registrations, because finding them anew reads all instances. */
export class NewestRegistrations {
  readonly #all: () => Iterable<readonly [key: string, registered: string]>;
  /** The last result and all registrations since, by key. `undefined` if that is not enough to know the next one. */
  #candidates: Map<string, string> | undefined;
  #markers: readonly Marker[] | undefined;

  constructor(all: () => Iterable<readonly [key: string, registered: string]>) {
    this.#all = all;
  }

  /** An instance has another registration, or none any more. */
  changed(key: string, registered: string | undefined): void {
    if (this.#candidates?.has(key) === true) this.#candidates = undefined;
    else if (registered !== undefined) this.#candidates?.set(key, registered);
    this.#markers = undefined;
  }

  get markers(): readonly Marker[] {
    if (this.#markers === undefined) {
      this.#markers = selectNewest(this.#candidates ?? this.#all());
      this.#candidates = new Map(this.#markers.map((each) => [keyOf(each), registeredOf(each)]));
    }
    return this.#markers;
  }
}

/** Whether the registration of a marker still exists. `registered` returns the present one of an instance. */
export function hasKept(marker: Marker, registered: (key: string) => string | undefined): boolean {
  return `${registered(keyOf(marker))} ${keyOf(marker)}` === marker;
}

/**
 * Returns the keys of the markers that may be newer than all that are still there, or `undefined` if none is there.
 * Their absence proves nothing, because the registry may have returned to a state before them.
 */
export function newerThanKept(
  markers: readonly Marker[],
  isThere: (marker: Marker) => boolean,
): readonly string[] | undefined {
  const kept = markers.filter(isThere).map(orderOf);
  if (kept.length === 0) return undefined;
  const last = Math.max(...kept);
  if (markers.every((marker) => orderOf(marker) <= last)) return [];
  // A ServiceCenter counts in seconds, so the backup may lie between two registrations of the last one.
  return markers.filter((marker) => orderOf(marker) >= last && !isThere(marker)).map(keyOf);
}

/** Whether the registry has neither lost its data nor returned to a backup. An older marker would survive that. */
export function hasKeptNewest(
  markers: readonly Marker[],
  isThere: (marker: Marker) => boolean,
): boolean {
  return newerThanKept(markers, isThere)?.length === 0;
}
