// Loads the list of moves and the report that the address asks for. The verdict also depends on who asks the old
// registry, which is no part of the daemon's state, so both are loaded at intervals.

import type { MoveReport } from '../../proto/gen/syncer/control/v1/move.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { sortingOf } from '../components/table/sorting.ts';
import { Resource } from '../lib/resource.svelte.ts';
import { router } from '../lib/router.svelte.ts';
import { acceptedPlaces } from './accepted.ts';
import { ending } from './ending.svelte.ts';
import { pairOf, type Pair } from './view.ts';

/** A report goes through all instances of both sites. */
const intervalMs = 3_000;
const endingIntervalMs = 500;
/** Services are drawn in steps. The filter finds those beyond the last one. */
const step = 200;
const maxRows = 2_000;

export class Moves {
  readonly #daemon: DaemonClient;
  #limit = $state(step);
  readonly list = new Resource(() => this.#daemon.moves({}));
  readonly report = new Resource(() => this.load(0, this.#loaded));

  constructor(daemon: DaemonClient) {
    this.#daemon = daemon;
  }

  /** The daemon knows one order, so another one needs all rows. */
  get #loaded(): number {
    return sortingOf().sortBy === '' ? this.#limit : maxRows;
  }

  get pair(): Pair | undefined {
    return pairOf(router.route.query, this.list.value);
  }

  /** Undefined if no more rows can be shown. */
  get showMore(): (() => void) | undefined {
    if (this.#loaded >= maxRows) return undefined;
    return () => {
      this.#limit += step;
      void this.report.refresh();
    };
  }

  /** Returns the report with some of the services that the filters let through. */
  load(offset: number, limit: number): Promise<MoveReport> {
    const { from = '', to = '' } = this.pair ?? {};
    const states = [router.get('state')].filter((state) => state !== '');
    return this.#daemon.move({
      from,
      to,
      text: router.get('text'),
      states,
      except: acceptedPlaces(),
      offset,
      limit,
    });
  }

  async refresh(): Promise<void> {
    await this.list.refresh();
    if (this.list.value !== undefined) ending.see(this.list.value);
    const { pair } = this;
    if (pair === undefined || ending.now !== undefined) this.report.clear();
    else await this.report.refreshAbout(JSON.stringify(pair));
  }

  /** Refreshes now, and some time after each answer. Returns what ends it. */
  follow(): () => void {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isOver = false;
    const round = async (): Promise<void> => {
      await this.refresh();
      const delayMs = ending.now === undefined ? intervalMs : endingIntervalMs;
      if (!isOver) timer = setTimeout(() => void round(), delayMs);
    };
    void round();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }
}
