// One syncer: starts its parts in order, and stops them in reverse.

import { asSyncerError } from '../../proto/errors.ts';
import type { RuleLoss } from '../../proto/gen/syncer/control/v1/control.ts';
import { isMassLoss, knowsLosses, lossesUnder } from '../api/control/rules-change.ts';
import type { Config } from '../config/schema.ts';
import { moveOf } from '../model/move.ts';
import type { GuardLimits, Rules } from '../model/rules.ts';
import { hostPort } from '../support/address.ts';
import { systemRandom } from '../support/random.ts';
import { finish } from '../support/steps.ts';
import type { ReplicaEngine } from '../sync/engine.ts';
import { shareWithFirst } from '../move/shared-decisions.ts';
import { followDismissal } from './dismissal.ts';
import { runningSyncer } from './running-syncer.ts';
import { Shutdown } from './shutdown.ts';
import { startApi } from './start-api.ts';
import type { ExitReason, StartContext, SyncerDependencies } from './start-context.ts';
import { startFirstPool } from './start-first-pool.ts';
import {
  startCoordinator,
  startGossip,
  startGuide,
  startMembership,
  startPoolAdmin,
  startReplication,
} from './start-mesh.ts';
import { createSync, openSite, openStores } from './start-site.ts';
import type { OnTrial } from './watch-trial.ts';
import { Webhooks } from './webhooks.ts';

export interface Syncer {
  /**
   * Starts everything. Rejects with a `SyncerError`, after having stopped what had been started; a
   * registry or a peer that is absent is no error.
   */
  start(): Promise<SyncerAddresses>;
  /** Stops gracefully: drains the write queue, leaves the pool, removes nothing from the registry. A running `start` rejects. */
  stop(): Promise<void>;
  /** Applies new rules at once. */
  setRules(rules: Rules, limits: GuardLimits): void;
  setMove(settings: Config['move']): void;
  setWebhooks(settings: Config['notify']): void;
  /** Copies that other rules would remove. Empty before the start. */
  lossesUnder(rules: Rules): readonly RuleLoss[];
  /** Whether enough is known to tell. */
  knowsLosses(): boolean;
  /** Whether these are too many to go without approval. */
  isMassLoss(losses: readonly RuleLoss[], limits: GuardLimits): boolean;
  /** `undefined` before the start. */
  onTrial(): OnTrial | undefined;
  /** Resolves `exitRequested`, as the request `restart` does. */
  requestRestart(): void;
  /** Resolves when the syncer is to end by itself. */
  readonly exitRequested: Promise<ExitReason>;
}

export interface SyncerAddresses {
  readonly gossip: string;
  readonly rpc: string;
  readonly control: string;
  /** `undefined`: not served. */
  readonly metrics: string | undefined;
  readonly ui: string | undefined;
}

/** How long a stop waits for pending writes. */
const drainMs = 5_000;

/** Returns a syncer, not started. */
export function createSyncer(config: Config, deps: SyncerDependencies): Syncer {
  const { logger } = deps;
  const shutdown = new Shutdown(deps.clock, logger);
  const exit = Promise.withResolvers<ExitReason>();
  let exitReason: ExitReason | undefined;
  const context: StartContext = {
    ...deps,
    config,
    random: systemRandom,
    webhooks: new Webhooks(config.notify),
    loggerOf: (part) => logger.child({ part }),
    onStop: (name, run) => shutdown.add(name, run),
    requestExit(reason) {
      exitReason ??= reason;
      exit.resolve(reason);
    },
  };
  let engine: ReplicaEngine | undefined;
  let onTrial: OnTrial | undefined;

  const start = async (signal: AbortSignal): Promise<SyncerAddresses> => {
    const startedMs = context.clock.nowMs();
    const site = await openSite(context);
    context.onStop('gateway', () => site.gateway?.stop(exitReason === 'restart'));
    signal.throwIfAborted();
    const stores = await openStores(context, site);
    signal.throwIfAborted();
    const sync = createSync(context, site, stores.coordinator);
    engine = sync.engine;
    engine.setMove(moveOf(config.move));
    const isRestored = (site.restored?.().atMs ?? 0) >= startedMs;
    await sync.engine.start(isRestored);
    context.onStop('sync', () => sync.engine.stop(drainMs, exitReason === 'restart'));
    site.suspension.follow(sync.engine);
    const suspended = site.suspension.view();
    if (suspended !== undefined)
      context.logger.warn({ ...suspended }, 'suspended until "syncer accept": see "syncer status"');
    const { reviewReason } = sync.engine.status();
    if (reviewReason !== undefined)
      context.logger.warn(
        { reviewReason },
        'paused until the rules are reviewed: see "syncer status"',
      );
    signal.throwIfAborted();
    await shareWithFirst(context, stores.coordinator);
    signal.throwIfAborted();

    const withReplication = await startReplication(context, { site, ...stores, ...sync });
    signal.throwIfAborted();
    const withGossip = await startGossip(context, withReplication);
    signal.throwIfAborted();
    const mesh = startMembership(context, withGossip);
    const replicas = startCoordinator(context, mesh);
    const admin = await startFirstPool(context, site, startPoolAdmin(context, mesh));
    const guide = startGuide(context, { ...stores, ...mesh, ...admin, cluster: replicas });
    if (site.security.pool) followDismissal(context, site.security.pool, sync.engine, guide);
    const stopCalls = async (): Promise<void> => {
      // The other replicas may serve the same address. If they have their own, the next leader writes it.
      const isServed = config.calls.advertise !== undefined && !mesh.isLast();
      // After a dismissal, the copies belong to another machine.
      if (exitReason !== 'restart' && exitReason !== 'dismissed' && !isServed)
        await sync.engine.stopCalls(drainMs);
    };
    const api = await startApi(context, {
      ...stores,
      ...mesh,
      ...admin,
      replicas,
      guide,
      // A waiting replica leads as soon as this syncer has left.
      leave: (forMs, reason, beforeGoodbye) =>
        stopCalls()
          .then(() => guide.stop())
          .then(() => mesh.leave(forMs, reason, beforeGoodbye)),
    });
    signal.throwIfAborted();
    const { control, metrics, web } = api;
    ({ onTrial } = api);
    const ports = [mesh.gossipAddress, mesh.rpc, metrics, web].map((each) => each?.port);
    sync.dialScope.started(runningSyncer(context, mesh, ports));
    context.onStop('calls', stopCalls);

    return {
      gossip: hostPort(mesh.gossipAddress.host, mesh.gossipAddress.port),
      rpc: hostPort(mesh.rpc.host, mesh.rpc.port),
      control: control.address.path,
      metrics: metrics && hostPort(metrics.host, metrics.port),
      ui: web && hostPort(web.host, web.port),
    };
  };

  return {
    exitRequested: exit.promise,
    async start() {
      try {
        return await shutdown.start(start);
      } catch (error) {
        throw asSyncerError(error);
      }
    },
    stop: () => shutdown.stop(),
    onTrial: () => onTrial,
    requestRestart: () => context.requestExit('restart'),
    setRules: (rules, limits) => engine?.setRules(rules, limits),
    setWebhooks: (settings) => context.webhooks.set(settings),
    setMove: (settings) => engine?.setMove(moveOf(settings)),
    lossesUnder: (rules) => (engine === undefined ? [] : finish(lossesUnder(engine, rules))),
    knowsLosses: () => engine !== undefined && knowsLosses(engine, context.clock.nowMs()),
    isMassLoss: (losses, limits) => engine !== undefined && isMassLoss(engine, losses, limits),
  };
}
