// Which sites have taken the place of others by a move. Each names its predecessors when a stream begins, before anything is
// exchanged. In a closed pool, the roster proves it.

import { isDeepStrictEqual } from 'node:util';
import { Emitter } from '../../../proto/system/emitter.ts';
import type { Succession, Successions } from '../../model/succession.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';

/** In an open pool, anybody can connect under any name. */
const maxSites = 1_000;

export class Successors {
  readonly #site: string;
  readonly #closedPool: ClosedPool | undefined;
  readonly #known: Map<string, Succession>;
  readonly #changes = new Emitter();
  readonly onChange = this.#changes.on;

  constructor(site: string, closedPool: ClosedPool | undefined, stored: Successions = new Map()) {
    this.#site = site;
    this.#closedPool = closedPool;
    this.#known = new Map(stored);
    this.#readRoster();
    closedPool?.onChange(() => this.#readRoster());
  }

  /** Including our own. */
  get all(): Successions {
    return this.#known;
  }

  predecessorsOf(site: string): readonly string[] {
    return this.#known.get(site)?.predecessors ?? [];
  }

  /** Returns only proven ones. */
  successorsOf(site: string): readonly string[] {
    return [...this.#known].flatMap(([name, { predecessors, isProven }]) =>
      isProven && predecessors.includes(site) ? name : [],
    );
  }

  /** Returns the sites that a name in a setting stands for. */
  withSuccessors(site: string): readonly string[] {
    return [site, ...this.successorsOf(site)];
  }

  /** Our own predecessors are a setting, whatever another replica says. */
  greeted({
    cluster,
    predecessors,
  }: {
    readonly cluster: string;
    readonly predecessors?: readonly string[] | undefined;
  }): void {
    if (predecessors !== undefined && cluster !== this.#site) this.report(cluster, predecessors);
  }

  /** Takes what a site says of itself. What it said before the pool was closed stays proven. */
  report(site: string, predecessors: readonly string[]): void {
    if (isDeepStrictEqual(predecessors, this.predecessorsOf(site))) return;
    const { roster } = this.#closedPool ?? {};
    if (site === this.#site || roster?.isClosed !== true) {
      this.#set(site, { predecessors, isProven: true });
    } else if (!roster.successions().has(site)) this.#set(site, { predecessors, isProven: false });
  }

  #readRoster(): void {
    for (const [site, signed] of this.#closedPool?.roster.successions() ?? []) {
      // The first of several moves may be older than the roster.
      const first = this.#known.get(signed.at(-1) ?? '');
      const predecessors = [
        ...new Set([...signed, ...(first?.isProven === true ? first.predecessors : [])]),
      ];
      if (site !== this.#site) this.#set(site, { predecessors, isProven: true });
    }
  }

  #set(site: string, succession: Succession): void {
    const before = this.#known.get(site);
    if (before === undefined ? this.#known.size >= maxSites : isDeepStrictEqual(before, succession))
      return;
    if (succession.predecessors.length === 0) this.#known.delete(site);
    else this.#known.set(site, succession);
    this.#changes.emit();
  }
}
