// One decision at many sites: a plan from each, and then a result from each. A site's step is made from the answers of
// that site alone, and nothing is sent later to one that is away.

import { requests, type ControlMethod } from '../../proto/control/requests.ts';
import { suffices } from '../../proto/control/roles.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { RemoteError } from '../../proto/ipc/verbs.ts';
import type { FleetSite } from '../../proto/status/fleet.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { describeFailure, isOfConnection } from '../lib/failure.ts';

export interface Outcome {
  /** `unconfirmed`: the request was sent, and its answer was lost. */
  readonly state: 'asking' | 'running' | 'done' | 'needless' | 'not-done' | 'unconfirmed';
  readonly text: string;
}

export interface Step {
  readonly state: 'planned';
  readonly text: string;
  /** Who loses what. */
  readonly warning?: string | undefined;
  /** How many copies it removes. */
  readonly removes?: number;
  run(): Promise<Outcome>;
}

export interface Decision {
  readonly method: ControlMethod;
  readonly title: string;
  readonly about: string;
  readonly verb: string;
  /** Changes nothing. */
  plan(daemon: DaemonClient, site: FleetSite): Promise<Step | Outcome>;
}

/** A browser has six connections to a server, and the page keeps two for its streams. */
const concurrency = 4;

class Row {
  readonly site: FleetSite;
  status = $state.raw<Step | Outcome>({ state: 'asking', text: '' });
  isChosen = $state(true);

  constructor(site: FleetSite) {
    this.site = site;
  }
}

export class Batch {
  readonly rows: readonly Row[];
  phase = $state<'planning' | 'planned' | 'running' | 'over'>('planning');
  readonly #t: Translate;

  constructor(sites: readonly FleetSite[], t: Translate) {
    this.rows = sites.map((site) => new Row(site));
    this.#t = t;
  }

  /** What `run` would do. */
  get steps(): readonly Step[] {
    return this.rows.flatMap(({ status, isChosen }) =>
      isChosen && status.state === 'planned' ? status : [],
    );
  }

  async plan(decision: Decision, daemonOf: (site: FleetSite) => DaemonClient): Promise<void> {
    await this.#each(this.rows, async ({ site }) => {
      const { connected = false, role = '' } = site.managed ?? {};
      if (!connected) return { state: 'not-done', text: this.#t('ui.many.away') };
      const needed = requests[decision.method].role;
      if (!suffices(role, needed))
        return { state: 'not-done', text: this.#t('ui.many.role', { needed }) };
      return decision.plan(daemonOf(site), site);
    });
    this.phase = 'planned';
  }

  async run(): Promise<void> {
    if (this.phase !== 'planned') return;
    this.phase = 'running';
    // A restart cuts off the sites behind it, so edges come first, and this machine last.
    const waves = Map.groupBy(this.rows, ({ site }) =>
      site.isOwn ? 'own' : site.managed?.report?.dialsOut === true ? 'edges' : 'hubs',
    );
    for (const wave of ['edges', 'hubs', 'own'] as const) {
      await this.#each(waves.get(wave) ?? [], async (row) => {
        const { status, isChosen } = row;
        if (status.state !== 'planned') return status;
        if (!isChosen) return { state: 'needless', text: this.#t('ui.many.left-out') };
        row.status = { state: 'running', text: status.text };
        return status.run();
      });
    }
    this.phase = 'over';
  }

  /** Leaves out the sites whose turn has not come. */
  cancel(): void {
    for (const row of this.rows) row.isChosen = false;
  }

  async #each(rows: readonly Row[], next: (row: Row) => Promise<Step | Outcome>): Promise<void> {
    const queue = rows.values();
    const work = async (): Promise<void> => {
      for (const row of queue)
        row.status = await next(row).catch((error: unknown) => this.#failed(error));
    };
    await Promise.all(Array.from({ length: concurrency }, work));
  }

  #failed(error: unknown): Outcome {
    const { text, remedy } = describeFailure(error, this.#t);
    const isUnsent = error instanceof RemoteError && error.code === 'manage.away';
    const isLost = isOfConnection(error) && !isUnsent;
    const state = isLost && this.phase === 'running' ? 'unconfirmed' : 'not-done';
    return { state, text: `${text} ${remedy}`.trim() };
  }
}
