// The state of an action at its sites, from the plans to the results.

import { codeOf, type Action, type Site } from '../../proto/actions/action.ts';
import {
  applyInOrder,
  applyOrPlanAgain,
  grownPlan,
  isFeasible,
  planAt,
  runAtSites,
  type Applied,
  type Planned,
} from '../../proto/actions/run.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { isOfConnection } from '../lib/failure.ts';

export type Status<Plan, Result> =
  | Planned<Plan>
  | (Applied<Result> & { readonly plan: Plan })
  | { readonly state: 'asking' | 'left-out' | 'stopped' }
  | { readonly state: 'running'; readonly plan: Plan; readonly text: string }
  /** `unconfirmed`: the request was sent, and its answer was lost. */
  | { readonly state: 'failed' | 'unconfirmed'; readonly error: unknown };

/** A site, and why it is known in advance that nothing can be done there. */
export type Candidate = Site & { readonly obstacle?: Error | undefined };

export class Row<Plan, Result> {
  readonly site: Candidate;
  status = $state.raw<Status<Plan, Result>>({ state: 'asking' });
  isChosen = $state(true);

  constructor(site: Candidate) {
    this.site = site;
  }
}

export class Run<Plan, Result> {
  readonly rows: readonly Row<Plan, Result>[];
  phase = $state<'planning' | 'planned' | 'running' | 'over'>('planning');
  readonly #action: Action<Plan, Result>;
  readonly #t: Translate;

  constructor(action: Action<Plan, Result>, sites: readonly Candidate[], t: Translate) {
    this.rows = sites.map((site) => new Row(site));
    this.#action = action;
    this.#t = t;
  }

  /** What `apply` would carry out. */
  get plans(): readonly Planned<Plan>[] {
    return this.rows.flatMap(({ status, isChosen }) =>
      isChosen && status.state === 'planned' && isFeasible(status) ? status : [],
    );
  }

  async plan(): Promise<void> {
    await runAtSites(this.rows, async (row) => {
      const status = (row.status = await this.#planAt(row.site));
      // Among many, a failed check is easily overlooked.
      const isRisky = status.state === 'planned' && status.summary.kind === 'risky';
      row.isChosen = row.site.rank === undefined || !isRisky;
    });
    this.phase = 'planned';
  }

  /** Replaces the plans that wait for a confirmation. A site that only now has something to do is not chosen. */
  async refresh(): Promise<void> {
    await runAtSites(this.rows, async (row) => {
      const shown = row.status;
      if (shown.state !== 'planned' && shown.state !== 'failed') return;
      const present = await this.#planAt(row.site);
      if (this.phase !== 'planned' || row.status !== shown) return;
      if (shown.state !== 'planned' || !isFeasible(shown)) row.isChosen = false;
      row.status = present;
    });
  }

  async #planAt(site: Candidate): Promise<Status<Plan, Result>> {
    if (site.obstacle !== undefined) return { state: 'failed', error: site.obstacle };
    try {
      return await planAt(this.#action, site, this.#t);
    } catch (error) {
      return { state: 'failed', error };
    }
  }

  /** Returns to `planned` if a plan has grown, or is outdated. */
  async apply(): Promise<void> {
    if (this.phase !== 'planned') return;
    this.phase = 'running';
    const open = () =>
      this.rows.filter(({ status }) => status.state === 'planned' && isFeasible(status));
    for (const row of open()) if (!row.isChosen) row.status = { state: 'left-out' };
    const step = async (row: Row<Plan, Result>, site: Site): Promise<boolean> => {
      await this.#applyAt(row, site);
      // A site that has been left alone says nothing about the others.
      if (row.status.state === 'planned' && !isFeasible(row.status)) return true;
      return ['done', 'skipped'].includes(outcomeOf(row.status));
    };
    await applyInOrder(this.#action, open(), step, ({ status }) =>
      status.state === 'planned' ? status.summary : undefined,
    );
    for (const row of open()) if (!('again' in row.status)) row.status = { state: 'stopped' };
    this.phase = open().length > 0 ? 'planned' : 'over';
  }

  /** Leaves out the sites whose turn has not come. */
  cancel(): void {
    for (const row of this.rows) row.isChosen = false;
  }

  async #applyAt(row: Row<Plan, Result>, site: Site): Promise<void> {
    const { status } = row;
    if (status.state !== 'planned' || !row.isChosen) {
      row.status = { state: 'left-out' };
      return;
    }
    const { plan } = status;
    const onProgress: Site['onProgress'] = (text) =>
      void (row.status = { state: 'running', plan, text: text(this.#t) });
    onProgress(() => '');
    let isSent = false;
    try {
      const grown = await grownPlan(this.#action, site, plan, this.#t);
      isSent = grown === undefined;
      const next =
        grown ?? (await applyOrPlanAgain(this.#action, { ...site, onProgress }, plan, this.#t));
      row.status = next.state === 'planned' ? next : { ...next, plan };
    } catch (error) {
      const isLost = isSent && isOfConnection(error) && codeOf(error) !== 'manage.away';
      row.status = { state: isLost ? 'unconfirmed' : 'failed', error };
    }
  }
}

/** Returns the word for a site that is not waiting for a confirmation. */
export function outcomeOf(status: Status<unknown, unknown>) {
  if (status.state === 'planned') return status.summary.kind === 'skipped' ? 'skipped' : 'not-done';
  if (status.state === 'applied') return status.report.isIncomplete === true ? 'not-done' : 'done';
  if (status.state === 'left-out') return 'skipped';
  return status.state === 'failed' || status.state === 'stopped' ? 'not-done' : status.state;
}
