// Slow checks in the background. The dump shows tags and summaries, which finds do not, and its keys are compared with
// the cache. The registry's other addresses must give the same answers as the one in use (servicecenter.md §11, §12).

import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Read, Step } from '../../assemble.ts';
import { AnswerError } from '../../http/json.ts';
import type { ServiceCenterApi } from './api.ts';
import { isOfMongo, readDump } from './details.ts';
import type { ServiceCenterSettings, Tenant } from './options.ts';
import { otherTenants } from './other-content.ts';
import type { ServiceCatalog } from './service-catalog.ts';

/** With more instances, a dump costs more than it is worth (§11: 10,000 take 6.6 MB). */
const maxDumpedInstances = 10_000;
const dumpShare = 0.01;
/** Among 500 services, that is one dump in about 15 s. */
const quietDumpShare = 0.002;
const minDumpIntervalMs = 2_000;
/** A dump that was refused or useless is requested again after this time, because rights and servers change. */
const dumpRetryMs = 600_000;
/** If addresses differ, they are compared again after this time, before the difference is reported. */
const confirmAfterMs = 1_500;
const maxNamedTenants = 10;

export interface ServerCheckOptions {
  readonly api: Pick<
    ServiceCenterApi,
    'address' | 'dump' | 'listServices' | 'statistics' | 'serverIds'
  >;
  readonly settings: Pick<ServiceCenterSettings, 'auditMs' | 'addresses'>;
  readonly catalogs: readonly Pick<ServiceCatalog, 'tenant' | 'names' | 'cache' | 'compareDump'>[];
  /** Whether the health checks have found that. */
  readonly isStale?: ((address: string) => boolean) | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Difference {
  /** The ids of the services that differ, or a word for the totals. */
  readonly subjects: readonly string[];
  readonly detail: string;
  readonly addresses: readonly string[];
}

export class ServerCheck {
  readonly #options: ServerCheckOptions;
  readonly #dumpStep: Step;
  #running: Promise<void> | undefined;
  #ranAtMs = -Infinity;
  #dumpedAtMs = -Infinity;
  #instances = 0;
  /** Why the dump cannot be used, and until when it is not requested. */
  #dumpUnusable: { readonly reason: string; readonly untilMs: number } | undefined;
  #emptyDumps = 0;
  /** Tenants that have services, but are not in the settings. */
  #otherTenants: readonly string[] = [];
  #compareAtMs: number;
  /** What differed in the last comparison. */
  #suspected: ReadonlySet<string> = new Set();
  #confirmed: (Difference & { readonly hasOneDatabase: boolean }) | undefined;

  constructor(options: ServerCheckOptions) {
    const { auditMs } = options.settings;
    this.#options = options;
    this.#dumpStep = {
      share: dumpShare,
      minIntervalMs: Math.min(auditMs, minDumpIntervalMs),
      maxPauseMs: auditMs,
      whileQuiet: { share: quietDumpShare, maxPauseMs: auditMs },
      concurrent: true,
    };
    this.#compareAtMs = this.#now() + minDumpIntervalMs;
  }

  /** How the addresses differ. `undefined` if they do not, or only because a server that is not in use is stale. */
  get serversDiffer(): string | undefined {
    const { api, isStale } = this.#options;
    const { detail, addresses = [], hasOneDatabase } = this.#confirmed ?? {};
    const hasStale = addresses.some((each) => each !== api.address && isStale?.(each) === true);
    return hasOneDatabase === true && hasStale ? undefined : detail;
  }

  get hasSeveralDatabases(): boolean {
    return this.#confirmed?.hasOneDatabase === false;
  }

  get usesDump(): boolean {
    return this.#dumpUnusable === undefined && this.#instances <= maxDumpedInstances;
  }

  /**
   * True if the dump was empty twice although the registry has services. Then its cache is disabled, and its answers may
   * be outdated (§12). 2.x does not report this anywhere else.
   */
  get cacheSeemsOff(): boolean {
    return this.#emptyDumps >= 2;
  }

  get findings(): Readonly<Record<string, string>> {
    const others = this.#otherTenants.slice(0, maxNamedTenants).join(', ');
    return {
      ...(this.cacheSeemsOff
        ? { cache: 'off, as its empty dump says: every read goes past it' }
        : {}),
      dump:
        this.#instances > maxDumpedInstances
          ? `not read above ${maxDumpedInstances} instances`
          : (this.#dumpUnusable?.reason ?? 'read'),
      ...(others === '' ? {} : { 'other-tenants': others }),
    };
  }

  /** Starts the checks that are due. Failed ones are only repeated later, because the polls report the condition. */
  run(
    read: Pick<Read, 'awaited' | 'quiet' | 'throttled' | 'isDue' | 'run'>,
    hasCache: boolean,
  ): void {
    const { settings, logger } = this.#options;
    // A syncer that is alone catches up when it is asked something. But servers that differ need an alert.
    const mayWait = read.quiet && settings.addresses.length === 1;
    if (!read.awaited && (mayWait || this.#now() - this.#ranAtMs < settings.auditMs)) return;
    this.#ranAtMs = this.#now();
    this.#running ??= this.#check(read, hasCache)
      .catch((error: unknown) => logger.error({ err: error }, 'the server check failed'))
      .finally(() => (this.#running = undefined));
  }

  async idle(): Promise<void> {
    await this.#running;
  }

  #now(): number {
    return this.#options.clock.monotonicMs();
  }

  async #check(read: Pick<Read, 'throttled' | 'isDue' | 'run'>, hasCache: boolean): Promise<void> {
    const { api, catalogs, settings } = this.#options;
    this.#instances = catalogs.reduce((sum, { cache }) => sum + cache.size, 0);
    // A dump would read the content that polls leave out, as during an import.
    const mayWait = read.throttled.size > 0 && this.#now() - this.#dumpedAtMs < settings.auditMs;
    const isDumpWanted =
      hasCache &&
      !mayWait &&
      this.#instances <= maxDumpedInstances &&
      this.#now() >= (this.#dumpUnusable?.untilMs ?? -Infinity);
    if (isDumpWanted && read.isDue(this.#dumpStep)) {
      this.#dumpedAtMs = this.#now();
      const dump = await read.run(this.#dumpStep, () => api.dump());
      if (dump.ok) this.#applyDump(dump.value);
      else if (dump.error.kind === 'refused' && dump.error.status < 500) {
        // We have no administrator rights, or this release has no dump. The sweep works without it.
        this.#suspendDump(`refused: HTTP ${dump.error.status} ${dump.error.code}`.trim());
      } else if (this.#dumpUnusable !== undefined) this.#suspendDump(this.#dumpUnusable.reason);
    }
    if (settings.addresses.length > 1 && this.#now() >= this.#compareAtMs) {
      await this.#compareServers();
    }
  }

  #suspendDump(reason: string): void {
    this.#dumpUnusable = { reason, untilMs: this.#now() + dumpRetryMs };
  }

  #applyDump(dump: Readonly<Record<string, unknown>>): void {
    const { catalogs } = this.#options;
    const isEmpty = Object.keys(dump).length === 0 && catalogs.some(({ names }) => names.size > 0);
    this.#emptyDumps = isEmpty ? this.#emptyDumps + 1 : 0;
    if (isEmpty) return;
    try {
      this.#dumpUnusable = undefined;
      if (isOfMongo(dump)) this.#suspendDump('without tags, as with every MongoDB');
      else for (const catalog of catalogs) catalog.compareDump(readDump(dump, catalog.tenant));
      const own = catalogs.map(({ tenant }) => tenant);
      this.#otherTenants = otherTenants(dump, own);
    } catch (error) {
      if (!(error instanceof AnswerError)) throw error;
      this.#suspendDump(`refused: ${error.message}`);
    }
  }

  async #compareServers(): Promise<void> {
    const difference = await this.#firstDifference();
    const subjects = difference?.subjects ?? [];
    // A service that differs once may have changed between the two lists, but not the same one twice.
    const isConfirmed = subjects.some((subject) => this.#suspected.has(subject));
    const isFirst = this.#suspected.size === 0 && subjects.length > 0;
    this.#confirmed =
      difference && isConfirmed
        ? { ...difference, hasOneDatabase: await this.#haveOneDatabase(difference.addresses) }
        : undefined;
    this.#suspected = new Set(isFirst || isConfirmed ? subjects : []);
    this.#compareAtMs = this.#now() + (isFirst ? confirmAfterMs : this.#options.settings.auditMs);
  }

  /** Each server registers itself in its database. */
  async #haveOneDatabase(addresses: readonly string[]): Promise<boolean> {
    const answers = await Promise.all(addresses.map((each) => this.#options.api.serverIds(each)));
    const [here = [], there = []] = answers.map((ids) => (ids.ok ? ids.value : []));
    return here.some((id) => there.includes(id));
  }

  async #firstDifference(): Promise<Difference | undefined> {
    const { api, settings, catalogs } = this.#options;
    for (const other of settings.addresses) {
      if (other === api.address) continue;
      for (const { tenant } of catalogs) {
        const difference = await this.#differenceTo(other, tenant);
        if (difference !== undefined) return difference;
      }
    }
    return undefined;
  }

  async #differenceTo(other: string, tenant: Tenant): Promise<Difference | undefined> {
    const { api } = this.#options;
    const { address } = api;
    const addresses = [address, other];
    const lists = [await api.listServices(tenant, address), await api.listServices(tenant, other)];
    const [here, there] = lists.map(
      (list) => list.ok && new Set(list.value.map((each) => each.serviceId)),
    );
    if (!here || !there) return undefined;
    const subjects = [...here, ...there].filter((id) => here.has(id) !== there.has(id));
    if (subjects.length > 0) {
      return {
        subjects,
        addresses,
        detail: `${other} and ${address} differ in ${subjects.length} of their services`,
      };
    }
    const ours = await api.statistics(tenant, address);
    const theirs = await api.statistics(tenant, other);
    if (!ours.ok || !theirs.ok) return undefined;
    const [own, foreign] = [ours.value.instances, theirs.value.instances];
    if (Math.abs(own - foreign) <= Math.max(5, own / 10)) return undefined;
    const detail = `${other} has ${foreign} instances, ${address} has ${own}`;
    return { subjects: [`instances ${other}`], detail, addresses };
  }
}
