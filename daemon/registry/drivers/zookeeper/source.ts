// Reads ZooKeeper for the informer. A group is a service, watches are hints, and the tree is the cursor: every read
// brings the whole tree up to date, and emits the services whose nodes have changed.

import type { Instance } from '../../../model/service.ts';
import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import {
  versionOf,
  type Entry,
  type InformerContext,
  type ListResult,
  type Pacing,
  type PageOutput,
  type Read,
  type ReadError,
  type ServerHistory,
  type Source,
  type SourceStatus,
  type Step,
  type Tools,
} from '../../assemble.ts';
import type { RegistryMemory } from '../../driver.ts';
import type { Context } from './context.ts';
import { readMarkedCreationIds, readSomeCreationIds } from './creation-ids.ts';
import { lostPermission, markLostSince } from './denied-paths.ts';
import { readErrorOf } from './failures.ts';
import type { Reconciler } from './reconciler.ts';
import { consumerNameOf } from './service-id.ts';
import type { SessionState } from './session.ts';
import type { ApplicationIndex } from './application-index.ts';

/** Watches report changes at once, so a poll only checks that the server answers. */
const idleIntervalMs = 1_000;
/** The wait for the owners of an empty registry has at least this many polls. */
const minPollsPerWait = 20;
const unwatchedChanges: Step = { share: 1, minIntervalMs: 30_000 };
const reconciliation: Step = { share: 0.1 };

export interface SourceOptions {
  readonly session: SessionState;
  readonly informer: InformerContext<Instance>;
  readonly tools: Tools;
  readonly reconciler: Reconciler;
  readonly applicationIndex: ApplicationIndex;
  readonly ownersWaitMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class ZooKeeperSource implements Source<Instance> {
  readonly traits = { realServices: true, markersProveContinuity: true };
  readonly #context: Context;
  readonly #options: SourceOptions;
  /** What the last run has left, until the first read has used it. */
  #memory: RegistryMemory | undefined;
  #serviceIds: ReadonlySet<string> = new Set();
  #hasRead = false;
  /** Whether the cache has the creation ids of all instances. */
  #hasMarkers = false;
  #history: ServerHistory | undefined;
  #deniedCount = 0;
  #lostPermission: ReadError | undefined;

  constructor(context: Context, options: SourceOptions) {
    this.#context = context;
    this.#options = options;
  }

  start(memory: RegistryMemory | undefined): void {
    this.#memory = memory;
  }

  disconnected(error: Error): void {
    const { informer } = this.#options;
    if (readErrorOf(error, this.#context.permissionsHelp).interrupts) informer.interrupted();
    informer.hint();
  }

  async list(read: Read, output: PageOutput<Instance>): Promise<ListResult> {
    const { session, informer } = this.#options;
    try {
      // Otherwise the request would wait for the next attempt to connect.
      if (session.error !== undefined) throw session.error;
      await this.#refresh(read);
    } catch (error) {
      return {
        ok: false,
        error: readErrorOf(session.error ?? error, this.#context.permissionsHelp),
      };
    } finally {
      this.#hasRead = true;
    }
    informer.answered();
    this.#checkPermissions();
    this.#emitChanges(output);
    return { ok: true, coverage: 'all' };
  }

  async afterRead(read: Read): Promise<void> {
    const { session, informer, reconciler, applicationIndex } = this.#options;
    const { index } = this.#context;
    try {
      if (reconciler.isNeeded(informer.importing) && read.isDue(reconciliation)) {
        await read.run(reconciliation, () => reconciler.reconcile());
      }
      if (this.#context.tree.isSynced) await applicationIndex.update(read);
      if (index.undated.size === 0) return;
      const isDone = await readSomeCreationIds(this.#context);
      if (isDone) informer.hint();
    } catch (error) {
      // The next read reports a lost connection.
      if (session.error === undefined) throw error;
    }
  }

  groupOf(serviceId: string): string {
    return serviceId;
  }

  pacing(): Pacing {
    return {
      minIntervalMs: Math.min(idleIntervalMs, this.#options.ownersWaitMs / minPollsPerWait),
      watched: true,
    };
  }

  status(): SourceStatus {
    return { address: this.#options.session.address, error: this.#lostPermission };
  }

  markers(): readonly string[] | undefined {
    return this.#hasMarkers ? this.#options.informer.cache.markers() : undefined;
  }

  history(): ServerHistory | undefined {
    return this.#history;
  }

  facts(): ReturnType<Source['facts']> {
    const { tree, index, projector } = this.#context;
    const { version } = this.#options.session;
    if (!this.#hasRead) return { version, findings: {} };
    return {
      version,
      warnings: this.#options.applicationIndex.warnings(),
      findings: {
        watching: tree.watching,
        'copies-for': projector.layouts().join(', '),
        'not-understood': String(index.others),
        ...this.#options.tools.findings,
        'not-readable': String(this.#denied().length),
        'not-readable-nodes': this.deniedSample().join(' ') || 'none',
      },
    };
  }

  /** Returns the first paths that the syncer may not read. */
  deniedSample(): readonly string[] {
    return this.#denied().slice(0, 10);
  }

  /** Rules hide no instances, and have a warning of their own. */
  #denied(): readonly string[] {
    const { tree, contents } = this.#context;
    return [...tree.denied.keys()].filter((path) => !contents.isOfRules(path));
  }

  async #refresh(read: Read): Promise<void> {
    const { tree } = this.#context;
    if (read.isDue(unwatchedChanges)) {
      tree.markUnwatchedDirty();
      await read.run(unwatchedChanges, tree.refresh);
    } else await tree.refresh();
    if (this.#memory === undefined) return;
    await readMarkedCreationIds(this.#context, this.#memory.witnesses ?? []);
    markLostSince(this.#context, this.#memory.exported ?? []);
    this.#memory = undefined;
  }

  #checkPermissions(): void {
    const count = this.#denied().length;
    if (count > this.#deniedCount) {
      const some = this.deniedSample();
      this.#options.logger.warn({ count, some }, 'these nodes cannot be read; all others are');
    }
    this.#deniedCount = count;
    this.#lostPermission = lostPermission(this.#context);
  }

  #emitChanges(output: PageOutput<Instance>): void {
    const { index } = this.#context;
    // The tree also has our own writes up to this moment.
    const requestedMs = this.#options.clock.monotonicMs();
    const changed = index.takeChangedServices();
    for (const group of changed) {
      const service = index.service(group);
      const services = service === undefined ? [] : [service];
      output.emit({
        group,
        requestedMs,
        services,
        entries: this.#entriesOf(group),
        complete: true,
      });
    }
    if (changed.size > 0) this.#serviceIds = index.serviceIds();
    output.emit({ serviceIds: this.#serviceIds });
    const {
      session: { seen },
      informer,
    } = this.#options;
    // Other programs write all the time, and each new value is stored.
    if (seen !== undefined && (changed.size > 0 || informer.afterGap))
      this.#history = historyOf(seen);
    this.#hasMarkers = index.undated.size === 0;
  }

  *#entriesOf(serviceId: string): Generator<Entry<Instance>> {
    const { index } = this.#context;
    const { cache } = this.#options.informer;
    for (const instance of index.instancesOf(serviceId)) {
      const hash = versionOf(instance, cache.find(instance));
      yield { instance, hash, registration: index.creationIdOf(instance), data: instance };
    }
    for (const [{ instance, key, service }, tool] of index.toolCopiesOf(serviceId)) {
      yield { instance, serviceKey: key, place: consumerNameOf({ ...key, ...service }), tool };
    }
  }
}

/** An ensemble begins an epoch when it starts. A single server has none, but its session ids begin with the time of its start. */
function historyOf({ session, lastChange }: NonNullable<SessionState['seen']>): ServerHistory {
  const epoch = lastChange >> 32n;
  const run = epoch > 0n ? `epoch ${epoch}` : `start ${session.id >> 24n}`;
  return { run, position: Number(BigInt.asUintN(32, lastChange)) };
}
