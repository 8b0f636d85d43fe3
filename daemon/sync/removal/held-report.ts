// Tells other sites which services have held copies here. Every heartbeat asks, so they are counted with the housekeeping.

import type {
  HeldCopies,
  HeldOfService,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { maxHeldServices, serviceDigest } from '../../model/import-report.ts';
import { decisionOf } from '../../model/service-presence.ts';
import { withoutVersion } from '../../model/service.ts';
import type { SyncState } from '../plan/state.ts';
import type { HeldRemovals } from './held-removals.ts';

export class HeldReport {
  readonly #state: SyncState;
  readonly #held: HeldRemovals;
  #rows: readonly HeldOfService[] = [];
  /** What the rows were counted from. */
  #counted: { readonly waiting: unknown; readonly copies: number } | undefined;

  constructor(state: SyncState, held: HeldRemovals) {
    this.#state = state;
    this.#held = held;
  }

  /** Returns whether the report may have changed. */
  update(): boolean {
    const { view } = this.#state;
    const { size, waiting } = this.#held;
    if (size + this.#rows.length === 0) return false;
    const copies = [...view.clusters()].reduce((sum, site) => sum + view.copiesOf(site), 0);
    if (this.#counted?.waiting === waiting && this.#counted.copies === copies) return false;
    this.#counted = { waiting, copies };
    const origins = new Set(this.#held.list().map(({ cluster }) => cluster));
    this.#rows = [...origins].flatMap((site) => this.#count(site));
    return true;
  }

  to(reader: string): HeldCopies | undefined {
    if (this.#rows.length === 0) return undefined;
    const peers = this.#state.peers.all;
    const others = this.#rows
      // Nobody else may learn what a site offers to this one alone.
      .filter(({ cluster }) => cluster !== reader && peers.get(cluster)?.health.limited !== true)
      .map((row) => ({ ...row, name: '' }));
    const own = this.#rows.filter(({ cluster }) => cluster === reader);
    return { services: [...own, ...others].slice(0, maxHeldServices) };
  }

  #count(site: string): readonly HeldOfService[] {
    const { view } = this.#state;
    const rows: HeldOfService[] = [];
    for (const [id, keys] of Map.groupBy(view.keysWithCopiesOf(site), withoutVersion)) {
      const row = { cluster: site, name: '', copies: 0, up: 0, listed: 0 };
      const decisions = new Set<string | undefined>();
      for (const { service, copies } of keys.flatMap((key) => view.byKey(key) ?? [])) {
        row.name = `${service.app}/${service.name}`;
        for (const [copyId, { stamp, instance }] of copies) {
          if (stamp.originCluster !== site) continue;
          const held = this.#held.get(copyId);
          const isHeld = held !== undefined;
          decisions.add(held?.decision);
          row[isHeld ? 'copies' : 'listed'] += 1;
          if (isHeld && instance.status === 'UP') row.up += 1;
        }
      }
      if (row.copies === 0) continue;
      const decision = decisionOf([...decisions]);
      rows.push({
        ...row,
        service: serviceDigest(id),
        ...(decision !== 'waiting' && { decision }),
      });
    }
    return rows
      .sort((a, b) => a.listed - b.listed || a.service - b.service)
      .slice(0, maxHeldServices);
  }
}
