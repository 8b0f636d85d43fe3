// Starts a lab registry: the model, the HTTP server, the faults and the history.

import { every, sleep, systemClock, type Clock } from '../support/clock.ts';
import { systemRandom, type Random } from '../support/random.ts';
import type { Dialect } from './context.ts';
import { Faults, type FaultActions } from './faults.ts';
import type { HistoryPage } from './history.ts';
import type { QuotaLimits } from './quotas.ts';
import { Registry } from './registry.ts';
import { registerOwnService, renewOwnInstance, serverFacts } from './server-facts.ts';
import { LabServer } from './server.ts';
import { Watches } from './watch.ts';

export interface LabOptions {
  /** Default 127.0.0.1. */
  readonly host?: string;
  /** Default 0, which picks a free port. */
  readonly port?: number;
  /** Server name, shown as `cluster` in the dump. Default `sc-0`. */
  readonly name?: string;
  readonly clock?: Clock;
  readonly random?: Random;
  /** Which release line to imitate. Default `1.x`, which means 1.4.8. */
  readonly dialect?: Dialect;
  /** `false` acts like `enable_cache=0` on a real server. Default true. */
  readonly enableCache?: boolean;
  readonly quotas?: Partial<QuotaLimits>;
  /** Acts like `SCHEMA_EDITABLE` on a real server. Default false. */
  readonly schemaEditable?: boolean;
  /** Registers the service SERVICECENTER, like `self_register=1`. Default false. */
  readonly selfRegister?: boolean;
  /** How many changes `history` keeps, at about 300 bytes each. Default 500,000. */
  readonly historyLimit?: number;
}

export interface LabRegistry {
  /** `http://host:port`. Stays the same after a restart. */
  readonly url: string;
  /** The model, for reading without HTTP. */
  readonly registry: Registry;
  readonly faults: Faults;
  /** Returns the changes after `since`, oldest first. */
  history(since?: number, limit?: number): HistoryPage;
  close(): Promise<void>;
}

/**
 * How long expired instances stay visible after a pause. The first answers of a real server still
 * contain them (servicecenter.md §12).
 */
const noticeAfterPauseMs = 10;
const ownRenewalMs = 30_000;

/** Starts a registry that behaves like a ServiceCenter. Rejects if it cannot listen. */
export async function startLabRegistry(options: LabOptions = {}): Promise<LabRegistry> {
  const clock = options.clock ?? systemClock;
  const registry = new Registry({
    clock,
    name: options.name ?? 'sc-0',
    dialect: options.dialect ?? '1.x',
    enableCache: options.enableCache ?? true,
    quotas: options.quotas ?? {},
    schemaEditable: options.schemaEditable ?? false,
    historyLimit: options.historyLimit ?? 500_000,
  });
  const facts = serverFacts(registry, options.selfRegister ?? false);
  const watches = new Watches(registry, clock);
  const closed = new AbortController();
  const server = new LabServer({
    registry,
    facts,
    clock,
    faults: () => faults,
    onUpgrade: (request, socket, head) => watches.upgrade(request, socket, head),
  });

  const recordEvent = (what: string): void =>
    registry.history.record({ kind: 'server', cause: 'fault', who: 'registry', what });
  const noteStart = (): void => {
    facts.startedMs = clock.nowMs();
    if (facts.selfRegister) registerOwnService(registry, facts, server.url);
  };
  const pauses = { count: 0 };
  const actions: FaultActions = {
    async pause(forMs) {
      recordEvent(`pause ${forMs} ms`);
      pauses.count += 1;
      server.pause();
      watches.pause();
      registry.context.leases.pause();
      await sleep(clock, forMs, closed.signal).catch(() => undefined);
      pauses.count -= 1;
      if (pauses.count > 0) return;
      server.resume();
      watches.resume();
      registry.context.leases.resume(noticeAfterPauseMs);
      recordEvent('resume');
    },
    async refuse(forMs) {
      recordEvent(`refuse ${forMs} ms`);
      await server.stop();
      await sleep(clock, forMs, closed.signal).catch(() => undefined);
      await server.startAgain();
      recordEvent('accept');
    },
    async restart(data, downMs) {
      recordEvent(`restart, data: ${data}, down ${downMs} ms`);
      registry.context.leases.pause();
      watches.dropAll();
      await server.stop();
      if (data === 'lose') registry.loseData();
      if (downMs > 0) await sleep(clock, downMs, closed.signal).catch(() => undefined);
      registry.restartLeases();
      registry.context.leases.resume(0);
      noteStart();
      await server.startAgain();
      recordEvent('started');
    },
    loseData() {
      recordEvent('data lost');
      registry.loseData();
    },
    settings(settings) {
      registry.context.cache.visibleShare = settings.visibleShare;
      recordEvent(`faults ${JSON.stringify(settings)}`);
    },
  };
  const faults = new Faults(clock, options.random ?? systemRandom, actions);

  await server.listen(options.host ?? '127.0.0.1', options.port ?? 0);
  noteStart();
  const ownRenewals = facts.selfRegister
    ? every(clock, ownRenewalMs, () => renewOwnInstance(registry, facts))
    : undefined;
  // Keeps the process alive while the port is closed during a restart.
  const keepAlive = setInterval(() => undefined, 2 ** 30);
  return {
    get url() {
      return server.url;
    },
    registry,
    faults,
    history: (since, limit) => registry.history.page(since, limit),
    async close() {
      clearInterval(keepAlive);
      ownRenewals?.cancel();
      closed.abort(new Error('the lab was closed'));
      faults.clear();
      watches.close();
      await server.close();
      registry.close();
    },
  };
}
