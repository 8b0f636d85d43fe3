// Watches the etcd in which a ServiceCenter stores its data (servicecenter.md §17), to notice
// changes at once. A change is only a hint, because the registry itself shows what is new or gone.
// So an etcd that is unavailable, was restored or belongs to another registry only costs time.

import { createHash } from 'node:crypto';
import { errorMessage } from '../../../../proto/error-message.ts';
import { backoff } from '../../../support/backoff.ts';
import type { Clock, Timer } from '../../../support/clock.ts';
import type { EtcdAccess, EtcdClient } from '../../../support/etcd/client.ts';
import type { EtcdChange, EtcdWatch } from '../../../support/etcd/kv.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Random } from '../../../support/random.ts';
import { stampKeys } from '../../../model/stamp.ts';
import type { Tenant } from './options.ts';

const root = '/cse-sr';
/** After a watch has ended, the next one is opened, with growing pauses. */
const retry = { initialMs: 1_000, maxMs: 30_000, factor: 2 };
/** Only copies and canaries contain the first text, and only canaries the second. */
const copyMark = Buffer.from(`"${stampKeys.originCluster}"`);
const canaryMark = Buffer.from(`"${stampKeys.canary}"`);

/**
 * How the etcd relates to the registry. `away`: it cannot be watched. `proven`: it contains the
 * revisions that the registry reports. `open`: this is not known yet. `other`: it lacks what the
 * registry has.
 */
export type EtcdState = 'away' | 'open' | 'proven' | 'other';

export interface EtcdWatcherOptions {
  readonly access: EtcdAccess;
  readonly tenants: readonly Tenant[];
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Something changed in this service, and it was not the write of a copy. */
  changed(tenant: Tenant, serviceId: string): void;
  /** Called when the watch starts. Earlier changes are not reported. */
  started(): void;
  /** Returns a client. If this is missing, the default one is used. */
  readonly connect?: ((access: EtcdAccess) => WatchedEtcd) | undefined;
}

export type WatchedEtcd = Pick<EtcdClient, 'watch' | 'read' | 'close'>;

export interface EtcdWatcher {
  start(): void;
  stop(): void;
  /**
   * Compares the etcd with a service that has instances. `revision` is from a find in the registry.
   */
  compare(tenant: Tenant, serviceId: string, revision: string): Promise<void>;
  /** Returns whether anything has changed since the last call, copies included. */
  hasMoved(): boolean;
  readonly state: EtcdState;
}

/** Sends nothing before `start`. */
export function createEtcdWatcher(options: EtcdWatcherOptions): EtcdWatcher {
  const { access, tenants, clock, logger } = options;
  const address = access.endpoints.join(', ');
  const delays = backoff(retry, options.random);
  let client: WatchedEtcd | undefined;
  let watches: EtcdWatch[] = [];
  let timer: Timer | undefined;
  let state: EtcdState = 'away';
  let stopped = false;
  let hasMoved = false;
  let lastLogged = '';
  /**
   * How many comparisons in a row showed that the etcd lacks what the registry has. After a single
   * one, the last instance may have been removed meanwhile.
   */
  let lacking = 0;

  /** Logs an event, unless it repeats the last one. */
  const logOnce = (event: string, detail: object, text: string): void => {
    if (lastLogged === event) return;
    lastLogged = event;
    logger[event === 'watched' ? 'info' : 'warn']({ etcd: address, ...detail }, text);
  };

  const take = (tenant: Tenant, at: number, changes: readonly EtcdChange[]): void => {
    if (state === 'other') return;
    hasMoved = true;
    const services = new Set<string>();
    for (const change of changes) {
      // Nobody waits for a copy, because it is ours or another syncer's. A canary measures how soon changes are seen.
      const value = change.type === 'put' ? Buffer.from(change.value) : undefined;
      const isCopy = value?.includes(copyMark) === true && !value.includes(canaryMark);
      if (!isCopy) services.add(change.key.slice(at).split('/', 1)[0] ?? '');
    }
    for (const serviceId of services) if (serviceId !== '') options.changed(tenant, serviceId);
  };

  const ended = (reason: string): void => {
    for (const watch of watches) watch.stop();
    watches = [];
    state = 'away';
    if (stopped) return;
    logOnce(
      'away',
      { reason },
      'the etcd of the registry cannot be watched: changes are seen by polls',
    );
    timer?.cancel();
    timer = clock.after(delays.nextMs(), () => void open());
  };

  const open = async (): Promise<void> => {
    // Import it only if it is needed, because it is large.
    const connect =
      options.connect ?? (await import('../../../support/etcd/client.ts')).createEtcdClient;
    if (stopped) return;
    client ??= connect(access);
    const etcd = client;
    let missing = tenants.length * 2;
    const started = (): void => {
      missing -= 1;
      if (missing > 0) return;
      delays.reset();
      state = 'open';
      logOnce('watched', {}, 'watching the etcd of the registry');
      options.started();
    };
    watches = tenants.flatMap((tenant) =>
      ['inst', 'ms'].map((kind) => {
        const prefix = `${root}/${kind}/files/${tenant.domain}/${tenant.project}/`;
        return etcd.watch(prefix, 0, {
          started,
          changed: (changes) => take(tenant, prefix.length, changes),
          ended: ({ reason }) => ended(reason),
        });
      }),
    );
  };

  return {
    start: () => void open(),
    stop() {
      stopped = true;
      timer?.cancel();
      ended('');
      client?.close();
    },
    async compare({ domain, project }, serviceId, revision) {
      if (client === undefined || state === 'away') return;
      const compared = watches;
      const prefix = `${root}/inst/files/${domain}/${project}/${serviceId}/`;
      try {
        const { entries } = await client.read(prefix, 'keys');
        const newest = Math.max(...entries.map(({ changedRevision }) => changedRevision));
        // The registry calculates the revision in the same way (§7).
        const own = createHash('sha1').update(`${newest}.${entries.length},`).digest('hex');
        if (watches !== compared) return;
        lacking = entries.length === 0 ? lacking + 1 : 0;
        if (own === revision) state = 'proven';
        else state = lacking > 1 ? 'other' : 'open';
        if (state !== 'other') return;
        const text =
          'this etcd lacks what the registry has: it is another one’s, and is not followed';
        logOnce('other', { serviceId }, text);
      } catch (error) {
        if (watches === compared) ended(errorMessage(error));
      }
    },
    hasMoved() {
      const before = hasMoved;
      hasMoved = false;
      return before;
    },
    get state() {
      return state;
    },
  };
}
