// Turns the changes in the registry's own etcd into hints, and finds out whether that etcd belongs to the registry.

import type { Clock } from '../../../support/clock.ts';
import type { Group, InformerContext } from '../../assemble.ts';
import {
  createEtcdWatcher,
  type EtcdState,
  type EtcdWatcher,
  type EtcdWatcherOptions,
} from './etcd-watch.ts';
import type { Tenant } from './options.ts';
import { noRevision } from './find-bodies.ts';
import type { ServiceCatalog } from './service-catalog.ts';

/** How often the etcd is compared with the registry, until it is known whose it is. */
const openCompareMs = 1_000;
/** An etcd reports a change within about this time (servicecenter.md §17). */
const reportsWithinMs = 20;

export interface EtcdFollowerOptions extends Omit<
  EtcdWatcherOptions,
  'tenants' | 'changed' | 'started'
> {
  readonly catalogs: readonly ServiceCatalog[];
  readonly informer: Pick<InformerContext, 'hint' | 'hasUnreadPut'>;
  /** How often the comparison is repeated afterwards. */
  readonly compareMs: number;
}

export interface Hint {
  readonly tenant: Tenant;
  readonly serviceId: string;
  readonly atMs: number;
}

export class EtcdFollower {
  readonly #options: EtcdFollowerOptions;
  readonly #clock: Clock;
  readonly #watcher: EtcdWatcher;
  /** The first report for each group that is not being read yet. */
  readonly #hints = new Map<Group, Hint>();
  #comparedAtMs = -Infinity;

  constructor(options: EtcdFollowerOptions) {
    const { catalogs, informer, clock } = options;
    this.#options = options;
    this.#clock = clock;
    this.#watcher = createEtcdWatcher({
      ...options,
      tenants: catalogs.map(({ tenant }) => tenant),
      // Earlier changes have to be found by a poll.
      started: () => informer.hint(),
      changed: (tenant, serviceId) => {
        const name = catalogs.find((catalog) => catalog.tenant === tenant)?.nameOf(serviceId);
        // The name of a new service is not known before the service is read.
        const group = name?.group ?? `${tenant.domain}/${tenant.project}/#${serviceId}`;
        if (!this.#hints.has(group)) {
          this.#hints.set(group, { tenant, serviceId, atMs: clock.monotonicMs() });
        }
        informer.hint(group);
      },
    });
  }

  get state(): EtcdState {
    return this.#watcher.state;
  }

  start(): void {
    this.#watcher.start();
  }

  stop(): void {
    this.#watcher.stop();
  }

  hasMoved(): boolean {
    return this.#watcher.hasMoved();
  }

  /** Returns and forgets the reports for these groups, or for all. */
  take(groups: Iterable<Group> = this.#hints.keys()): readonly Hint[] {
    const taken: Hint[] = [];
    for (const group of groups) {
      const hint = this.#hints.get(group);
      if (hint !== undefined) taken.push(hint);
      this.#hints.delete(group);
    }
    return taken;
  }

  /** Returns the time until which a group was unchanged, if the etcd has reported it and belongs to the registry. */
  changedAfterMs(group: Group, hint = this.#hints.get(group)): number | undefined {
    return hint === undefined || this.state !== 'proven' ? undefined : hint.atMs - reportsWithinMs;
  }

  /** Compares the etcd with a revision that the registry has reported, if that is due. */
  async compare(): Promise<void> {
    const { catalogs, informer, compareMs } = this.#options;
    const nowMs = this.#clock.monotonicMs();
    const everyMs = this.state === 'open' ? openCompareMs : compareMs;
    if (this.state === 'away' || nowMs - this.#comparedAtMs < everyMs) return;
    this.#comparedAtMs = nowMs;
    for (const { tenant, names, cache } of catalogs) {
      for (const { group, rev } of names.values()) {
        if (rev === noRevision || informer.hasUnreadPut(group, Infinity)) continue;
        const [serviceId, other] = new Set(
          Array.from(cache.entries(group), (each) => each.serviceId),
        );
        // With several versions, the revision is made of more than one, so it cannot be compared.
        if (serviceId === undefined || other !== undefined) continue;
        await this.#watcher.compare(tenant, serviceId, rev);
        return;
      }
    }
  }
}
