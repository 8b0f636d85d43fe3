// The sync engine of one registry: starts and stops its parts (parts.ts), and presents them as a `SyncEngine`.
//
//   an event            events.ts        updates the state, and marks the services that it affects
//   a command           commands.ts      does the same
//   a moment later      reconciler.ts    plans the dirty services, and queues writes
//   as fast as allowed  apply/writer.ts  writes; the view shows accepted writes at once

import { Emitter } from '../../proto/system/emitter.ts';
import type { WriteCheck } from '../model/canary.ts';
import type { ImportSink } from '../model/records.ts';
import { sampleOf } from '../model/registry-sample.ts';
import type { UnconfirmedCause } from '../model/review.ts';
import type { Rule } from '../model/rules.ts';
import type { RegistryCondition } from '../registry/driver.ts';
import { stateKeys } from '../store/state-keys.ts';
import { every } from '../support/clock.ts';
import { createAgeing } from './ageing.ts';
import { createCommands, type CommandHooks } from './commands.ts';
import { withheldRules } from './export/inferred-rules.ts';
import type { LocalView } from './local/local-view.ts';
import type { Canary } from './measure/canary.ts';
import { checkWrites } from './measure/write-check.ts';
import { createParts, type EngineParts, type SyncEngineOptions } from './parts.ts';
import type { HeldSources } from './removal/held-review.ts';
import type { EngineCoordinator } from './role.ts';
import type { DecisionLog } from './history/decision-log.ts';
import type { SyncEngine } from './types.ts';
import { createQueries } from './views/queries.ts';
import { ruleInventory } from './views/rule-inventory.ts';

/** The engine as membership and the other replicas need it. */
export interface ReplicaEngine extends SyncEngine {
  /** Receives the leader's export while this replica is a follower. */
  readonly followerLog: ImportSink;
  /** Whether the registry has been read completely once. */
  readonly viewed: boolean;
  /** The condition of the registry; cheaper than `status()`. */
  readonly condition: RegistryCondition;
  /** The highest writer epoch in any stamp in the registry. */
  readonly newestEpoch: number;
  /** A sample of the registry's content (model/registry-sample.ts); empty while that is unknown. */
  readonly registrySample: string;
  /** The content of the registry, as far as it has been reported. */
  readonly view: Pick<LocalView, 'services' | 'nativeInstances' | 'copiesOf'>;
  readonly showCanary: Canary['show'];
  /** Export rules that withhold what the former leader withheld (export/inferred-rules.ts). */
  withheldRules(): readonly Rule[];
  /** Names all sites that were expelled, or whose syncers run under another name. */
  setEnded(sites: readonly string[]): void;
  /** Adds to the history what has happened outside the engine. */
  readonly record: DecisionLog['note'];
  /** What the review of held removals is made from. */
  readonly heldSources: HeldSources;
  /** Whether this replica writes to the registry. */
  readonly leads: boolean;
  /** As in `status()`, but cheaper. */
  readonly unconfirmed: UnconfirmedCause | undefined;
  /** Writes a canary and removes it again, whatever the role and the settings. */
  checkWrites(): Promise<WriteCheck>;
  /** `isRestored`: the store has just come from a backup. */
  start(isRestored?: boolean): Promise<void>;
  /** Takes the copies that are called through the pool out of service, before the gateway ends. */
  stopCalls(timeoutMs: number): Promise<void>;
  /** The first step of `stop`: plans nothing more, and drops the writes that are not done after `drainMs`. */
  stopWriting(drainMs: number): Promise<void>;
  /** With `restarts`, the syncer starts again by itself, which is no incident. */
  stop(drainMs: number, restarts?: boolean): Promise<void>;
}

const housekeepingMs = 5_000;

/** Creates the engine; nothing happens before `start`. */
export function createSyncEngine(options: SyncEngineOptions): ReplicaEngine {
  const changes = new Emitter();
  const parts = createParts(options, changes.emit);
  const { state, log, driver } = parts;
  const { commands, hooks } = createCommands(parts);
  if (parts.grants !== undefined) changes.on(parts.grants.update);
  let sample = { changes: -1, value: '' };

  const queries = createQueries(parts);
  return {
    ...queries,
    status() {
      const status = queries.status();
      // A site that has become a workstation counts as absent for as long as it has copies here.
      const peers = status.peers.filter(
        ({ cluster, copies }) => copies > 0 || options.isWorkstation?.(cluster) !== true,
      );
      return { ...status, peers };
    },
    ...commands,
    ...createLifecycle(parts, options.coordinator, hooks),
    onChange: changes.on,
    exportSource: log,
    followerLog: parts.followerLog,
    heldSources: parts.heldSources,
    view: state.view,
    showCanary: () => parts.canary.show(),
    record(entry) {
      parts.decisions.note(entry);
      changes.emit();
    },
    setEnded(sites) {
      for (const { cluster } of state.peers.setEnded(sites)) parts.dirty.markPeer(cluster);
    },
    allowsCalls: () => state.rules.hasCalls,
    callRequests: () => parts.grants?.requests() ?? [],
    ruleInventory: () => ruleInventory(parts),
    stopCalls: (timeoutMs) => parts.portKeeper.markAll(timeoutMs),
    checkWrites: () =>
      checkWrites({ ...parts, driver: state.leads ? driver : (options.unfencedDriver ?? driver) }),
    withheldRules: () => withheldRules(state, log),
    peer(site) {
      const peer = state.peers.get(site);
      // The driver reads less often while there is no other site.
      driver.awaited?.(true);
      return peer;
    },
    asked() {
      if (state.viewed) driver.awaited?.(state.peers.all.size > 0);
    },
    get memberSinceMs() {
      return parts.decisions.memberSinceMs;
    },
    get incidents() {
      return parts.decisions.incidents;
    },
    get viewed() {
      return state.viewed;
    },
    get leads() {
      return state.leads;
    },
    get unconfirmed() {
      return state.peers.pauses.unconfirmed;
    },
    get condition() {
      return state.condition;
    },
    get newestEpoch() {
      return state.view.newestEpoch;
    },
    get registrySample() {
      // A clone misses all that the original exported, and needs its sample to recognise itself.
      const isRead = state.isAnswering || parts.exporter.awaitsEarlierExport;
      if (!state.viewed || !isRead) return '';
      const { nativeChanges } = state.view;
      if (sample.changes !== nativeChanges) {
        sample = { changes: nativeChanges, value: sampleOf(state.view.natives()) };
      }
      return sample.value;
    },
  };
}

function createLifecycle(
  parts: EngineParts,
  coordinator: EngineCoordinator,
  hooks: CommandHooks,
): Pick<ReplicaEngine, 'start' | 'stopWriting' | 'stop'> {
  const { state, store, driver, log, decisions, objectives, canary, events, markers } = parts;
  const subscriptions: (() => void)[] = [];

  const saveMarkers = (): void => {
    // The log of a follower may be ahead of its view, so its revision says nothing about the markers.
    if (state.isAnswering) markers.save(state.leads ? log.revision : undefined);
  };

  const followClock = (): void => {
    for (const part of [log, parts.held, ...state.peers.all.values()]) part.followClock();
    if (parts.exporter.awaitsEarlierExport) parts.exporter.review(parts.clock.nowMs());
  };

  const forgetOld = createAgeing(parts);
  const housekeeping = (): void => {
    followClock();
    forgetOld();
    state.peers.saveLastHeard();
    hooks.endDuePauses();
    parts.keepRecords();
    parts.moveMemory.save();
    parts.siteKeys.review();
    hooks.retireFormerNames();
    parts.noteUnexported();
    parts.grants?.review();
    const observed = objectives.observed(state.peers, parts.readBack, state.isAnswering);
    objectives.tick(state.leads ? observed : undefined);
    canary.tick();
    parts.portKeeper.tick();
    saveMarkers();
  };

  let writesEnded: Promise<void> | undefined;
  const endWrites = async (drainMs: number): Promise<void> => {
    parts.reconciler.stop();
    parts.portKeeper.stop();
    parts.absenceWatch.stop();
    parts.reachability.stop();
    parts.consumerViews.stop();
    await parts.queue.drain(drainMs);
    parts.largeImports.flush();
    await canary.stop();
  };
  const stopWriting = (drainMs: number): Promise<void> => (writesEnded ??= endWrites(drainMs));

  return {
    stopWriting,

    async start(isRestored = false) {
      const saved = await store.loadState();
      await parts.portKeeper.start(saved);
      await decisions.load(saved);
      objectives.load(saved);
      const hasLog = await log.load(saved);
      parts.exporter.markersStoredAt(markers.revisionOf(saved));
      if (isRestored && log.unconfirmedKeys().length > 0) parts.exporter.restored();
      if (saved.has(stateKeys.exportBehind)) parts.exporter.lostNewest();
      subscriptions.push(parts.held.use(await coordinator.openHeldList(), hooks.heldChanged));
      state.peers.load(saved);
      state.lost.load(saved);
      for (const { copy } of state.lost.all()) {
        state.view.addresses.removed(copy.instance);
        parts.writeAudit.noteWithheld(copy.instance.instanceId);
      }
      parts.moveMemory.load(saved);
      parts.downWatch.load(saved);
      subscriptions.push(parts.overrides.onChange(hooks.overrideChanged));
      const mappings = await store.loadMappings();
      parts.role.start({ saved, mappings, hasLog }, () => events.roleChanged());
      decisions.setFollowing(parts.role.name === 'follower');

      hooks.noteReview();
      parts.reachability.load(saved);
      parts.absenceWatch.start(() => parts.reachability.look());
      housekeeping();
      const timer = every(parts.clock, housekeepingMs, housekeeping);
      subscriptions.push(() => timer.cancel());
      driver.start(events, markers.recall(saved, log.unconfirmedKeys(), mappings.length));
    },

    async stop(drainMs, restarts) {
      for (const unsubscribe of subscriptions) unsubscribe();
      followClock();
      parts.role.stop();
      await stopWriting(drainMs);
      for (const part of [parts.leases, parts.readBack, parts.verifier, parts.prober]) part.stop();
      saveMarkers();
      parts.downWatch.stop();
      await driver.stop();
      parts.startGap.stop();
      state.peers.saveLastHeard(true);
      decisions.stop(restarts);
      objectives.save();
      await store.flush();
    },
  };
}
