// What changes when this replica becomes the leader, or stops leading: only the leader writes to the registry, the
// export log and the mapping. A single syncer leads as soon as it has read its registry.

import type { Mapping, Store } from '../store/ports.ts';
import type { Clock, Timer } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import type { LeaseKeeper } from './apply/lease-keeper.ts';
import { rebuildMappings } from './apply/mappings.ts';
import type { WriteQueue } from './apply/write-queue.ts';
import type { ExportLog } from './export/export-log.ts';
import type { Exporter } from './export/exporter.ts';
import { viewedWithinMs, type FollowerLog } from './export/follower-log.ts';
import type { SyncRole } from './local/writer-epoch.ts';
import type { DirtySet } from './plan/dirty-set.ts';
import type { SyncState } from './plan/state.ts';

interface LeadingParts {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly role: SyncRole | undefined;
  readonly state: SyncState;
  readonly dirty: DirtySet;
  readonly log: ExportLog;
  readonly exporter: Exporter;
  readonly mirror: FollowerLog;
  readonly queue: WriteQueue;
  readonly leases: LeaseKeeper;
  readonly changed: () => void;
}

/**
 * When a new leader checks the mapping against the stamps again. The previous leader may have written copies after this
 * one had read the registry, without reaching etcd. Each check reads up to 150,000 mappings from disk.
 */
const alignAfterMs = [5_000, 30_000] as const;
const alignEveryMs = 600_000;

export class Leading {
  readonly #deps: LeadingParts;
  /** The mappings of the last run, until they agree with the stamps. */
  #mappings: readonly Mapping[] | undefined;
  #aligning: Timer | undefined;
  #confirming: Timer | undefined;

  constructor(deps: LeadingParts) {
    this.#deps = deps;
    deps.state.isBehind = deps.role !== undefined;
  }

  /** Keeps the mapping of the last run until this replica leads. */
  remember(mappings: readonly Mapping[]): void {
    this.#mappings = mappings;
  }

  /** Adapts all parts to the present role. */
  apply(): void {
    const { role, queue, leases, store, state, dirty } = this.#deps;
    const leads = state.viewed && (role?.role ?? 'leader') === 'leader';
    if (leads !== state.leads) {
      state.leads = leads;
      state.ledSinceMs = this.#deps.clock.nowMs();
      if (role !== undefined) this.#changeLog(leads);
    }
    queue.setOpen(leads);
    leases.setRunning(leads);
    if (leads) {
      if (this.#mappings !== undefined) {
        rebuildMappings(store, this.#mappings, state.view);
        this.#mappings = undefined;
      }
      dirty.markAll();
    }
    this.#deps.changed();
  }

  /** Takes over the export log and the mapping, or leaves them to the new leader. */
  #changeLog(leads: boolean): void {
    const { random, clock, log, exporter, mirror, state, dirty } = this.#deps;
    state.isBehind = true;
    this.#aligning?.cancel();
    this.#confirming?.cancel();
    if (!leads) {
      exporter.follow();
      return;
    }
    // The previous leader may have seen instances that our view does not show yet.
    const { newest } = mirror;
    log.takeOver(random, newest);
    exporter.lead(clock.nowMs());
    mirror.filled();
    this.#confirming = clock.after(viewedWithinMs, () => {
      exporter.confirm(newest, clock.nowMs());
      state.isBehind = false;
      dirty.markMissing();
    });
    // Outdated, because another leader has written since this process started.
    this.#mappings = undefined;
    this.#align(0);
  }

  /** Brings the mapping in line with the stamps at regular intervals. */
  #align(times: number): void {
    const { store, logger, state, clock } = this.#deps;
    this.#aligning = clock.after(alignAfterMs[times] ?? alignEveryMs, () => this.#align(times + 1));
    const begun = this.#aligning;
    store.loadMappings().then(
      (kept) => {
        if (state.leads && this.#aligning === begun) rebuildMappings(store, kept, state.view);
      },
      (error: unknown) => logger.error({ error: String(error) }, 'the mapping could not be read'),
    );
  }
}
