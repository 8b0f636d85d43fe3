// What else copies instances into a registry: another sync tool, or the registry's own replication. The engine leaves
// such an instance alone, and writes no second one (sync/plan/other-writers.ts).

import { Emitter } from '../../proto/system/emitter.ts';
import type { Instance, Service, ServiceKey } from '../model/service.ts';

/** An instance that another sync tool has written. It is neither native nor ours. */
export interface ToolCopy {
  readonly tool: string;
  /** The name under which consumers find it (`ToolCopies.placeOf`). */
  readonly place: string;
  readonly key: ServiceKey;
  readonly instance: Instance;
}

/** The replication that a registry does by itself. */
export interface SelfReplication {
  /** As the registry names them. Empty if it does not tell. */
  readonly peers: readonly string[];
  /** The time in which a change reaches them. */
  readonly delayMs: number;
}

/** The copies of other tools, as they were last read. No proof is needed for their removal: nothing is deleted for it. */
export class ToolCopies {
  /**
   * Whether our copies are written although another tool provides their address. `never`: the tool's copy is an alias for
   * the whole service, and has the name that ours needs.
   */
  readonly overlap: 'yes' | 'no' | 'never';
  /** Returns the name under which consumers find the copies of a service. */
  readonly placeOf: (service: ServiceKey & Partial<Pick<Service, 'properties'>>) => string;
  readonly #changes = new Emitter<[places: ReadonlySet<string>]>();
  readonly onChange = this.#changes.on;
  readonly #byPlace = new Map<string, Set<ToolCopy>>();
  readonly #counts = new Map<string, number>();
  #changed = new Set<string>();

  constructor(overlap: ToolCopies['overlap'], placeOf: ToolCopies['placeOf']) {
    this.overlap = overlap;
    this.placeOf = placeOf;
  }

  get isEmpty(): boolean {
    return this.#byPlace.size === 0;
  }
  at(place: string): ReadonlySet<ToolCopy> | undefined {
    return this.#byPlace.get(place);
  }
  *all(): Iterable<ToolCopy> {
    for (const copies of this.#byPlace.values()) yield* copies;
  }
  countOf(tool: string): number {
    return this.#counts.get(tool) ?? 0;
  }

  add(copy: ToolCopy): void {
    const { place, tool } = copy;
    this.#byPlace.set(place, (this.#byPlace.get(place) ?? new Set<ToolCopy>()).add(copy));
    this.#counts.set(tool, this.countOf(tool) + 1);
    this.#changed.add(place);
  }

  delete(copy: ToolCopy): void {
    const { place, tool } = copy;
    const copies = this.#byPlace.get(place);
    if (copies?.delete(copy) !== true) return;
    if (copies.size === 0) this.#byPlace.delete(place);
    this.#counts.set(tool, this.countOf(tool) - 1);
    this.#changed.add(place);
  }

  /** Tells the listeners where something has changed since the last call. */
  report(): void {
    const changed = this.#changed;
    if (changed.size === 0) return;
    this.#changed = new Set();
    this.#changes.emit(changed);
  }
}
