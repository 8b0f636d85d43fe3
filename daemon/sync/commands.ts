// Commands from people: new rules, pauses, decisions about held removals, closing a site. Commands that another replica
// received arrive here as overrides.

import type { Person } from '../model/person.ts';
import { because } from '../model/reason.ts';
import { sleep, type Clock } from '../support/clock.ts';
import type { LeaseKeeper } from './apply/lease-keeper.ts';
import type { WriteQueue } from './apply/write-queue.ts';
import { isStopped } from './apply/writer.ts';
import type { ExportLog } from './export/export-log.ts';
import type { Exporter } from './export/exporter.ts';
import type { DecisionLog } from './history/decision-log.ts';
import type { Canary } from './measure/canary.ts';
import type { DownWatch } from './measure/down-watch.ts';
import type { MoveMemory } from './move-memory.ts';
import type { DirtySet } from './plan/dirty-set.ts';
import type { SyncState } from './plan/state.ts';
import type { Reachability } from './reach/reachability.ts';
import { RecoveryWait, type RecoveryWaitDependencies } from './recovery-wait.ts';
import type { HeldRemovals } from './removal/held-removals.ts';
import type { SiteKeys } from './site-keys.ts';
import type { Commands } from './types.ts';

/** How much longer leases last than an announced absence, in case the syncer returns late. */
const extensionMarginMs = 600_000;
/** If no lease has been extended for this long, the registry allows no more. */
const extensionTimeoutMs = 10_000;

interface CommandDependencies extends RecoveryWaitDependencies {
  readonly state: SyncState;
  readonly dirty: DirtySet;
  readonly held: HeldRemovals;
  readonly queue: WriteQueue;
  readonly leases: LeaseKeeper;
  readonly exporter: Exporter;
  readonly moveMemory: MoveMemory;
  readonly siteKeys: SiteKeys;
  readonly log: ExportLog;
  readonly decisions: DecisionLog;
  readonly canary: Canary;
  readonly downWatch: DownWatch;
  readonly reachability: Reachability;
  readonly clock: Clock;
  readonly changed: () => void;
}

/** What follows from commands later, or from those at other replicas. */
export interface CommandHooks {
  /** Another replica has set an override or, without a `value`, ended it. */
  readonly overrideChanged: (key: string, value: string | undefined) => void;
  /** Somebody has decided about held removals of these clusters, here or at another replica. */
  readonly heldChanged: (sites: ReadonlySet<string>) => void;
  readonly endDuePauses: () => void;
  /** No command has caused the pause after an upgrade or a restore, so each start records it. */
  readonly noteReview: () => void;
  /** Records the end of a former name once all its copies are replaced. Earlier, another replica might just remove them. */
  readonly retireFormerNames: () => void;
}

export function createCommands(deps: CommandDependencies): {
  readonly commands: Commands;
  readonly hooks: CommandHooks;
} {
  const { state, dirty, held, queue, leases, clock, changed } = deps;
  const { peers } = state;
  const recoveryWait = new RecoveryWait(deps);

  const applyPauses = (): void => {
    queue.cancelWhere((job) => isStopped(job, peers));
    deps.log.notify();
  };

  const note = (
    action:
      | 'paused'
      | 'resumed'
      | 'retired'
      | 'withdrawn'
      | 'reopened'
      | 'quarantined'
      | 'quarantine-ended',
    site: string | undefined,
    by: Person | undefined,
    reason = site === undefined ? because('all-peers') : because('one-peer', { cluster: site }),
  ): void => {
    const person = by === undefined ? {} : { by };
    const about = { cluster: site ?? '', service: '', instance: '' };
    deps.decisions.add({ action, ...about, reason, ...person });
    changed();
  };

  const heldChanged = (sites: ReadonlySet<string>): void => {
    dirty.markMissing();
    for (const site of sites) dirty.markPeer(site);
    changed();
  };

  const commands: Commands = {
    stopWaiting: (by) => recoveryWait.stop(by),

    setRules(rules, limits) {
      state.setRules(rules, limits);
      deps.moveMemory.refresh();
      deps.exporter.setRules(state.rules, clock.nowMs());
      dirty.markAll();
      changed();
    },

    setMove(move) {
      state.moves.own = move;
      deps.log.updateHealth({ move });
      if (state.moves.refresh()) dirty.markAll();
      deps.moveMemory.refresh();
      changed();
    },
    setSelective(isSelective) {
      if (isSelective === (deps.log.health.limited === true)) return;
      deps.log.updateHealth({ limited: isSelective });
      changed();
    },
    acceptKey(site) {
      deps.siteKeys.accept(site);
      deps.moveMemory.refresh();
      changed();
    },
    setSuccessions(successions, identities) {
      deps.moveMemory.setSuccessions(successions, identities);
      applyPauses();
      changed();
    },

    pause(site, untilMs, by, direction) {
      peers.pauses.pause(site, untilMs, direction);
      applyPauses();
      const isBoth = (site === undefined ? peers.pauses.all : peers.pauses.of(site))?.stopsExport;
      note('paused', site, by, isBoth && because('both-directions', { direction: 'both' }));
    },
    resume(site, by) {
      peers.pauses.resume(site);
      applyPauses();
      dirty.markAll();
      note('resumed', site, by);
    },
    confirmState() {
      if (peers.pauses.unconfirmed === undefined) return;
      peers.pauses.confirm();
      applyPauses();
      dirty.markAll();
      if (peers.pauses.all === undefined) note('resumed', undefined, undefined);
      else changed();
    },

    quarantine(site, isOn, by) {
      if (!peers.setQuarantined(site, isOn)) return;
      dirty.markPeer(site);
      note(isOn ? 'quarantined' : 'quarantine-ended', site, by);
    },

    async approve(selection, by) {
      const approved = await held.approve(selection, by);
      heldChanged(new Set(approved.map(({ cluster }) => cluster)));
      return approved.length;
    },
    async keep(selection, untilMs, by) {
      const kept = await held.keep(selection, untilMs, by);
      heldChanged(new Set(kept.map(({ cluster }) => cluster)));
      return kept.length;
    },

    close(site, by) {
      peers.close(site);
      state.moves.refresh();
      deps.canary.tick();
      dirty.markAll();
      note(closeAction(site), site, by);
    },
    reopen(site, by) {
      peers.reopen(site);
      state.moves.refresh();
      dirty.markAll();
      note('reopened', site, by);
    },

    dismissServices(names, by) {
      const dismissed = deps.downWatch.dismiss(names, by);
      changed();
      return dismissed;
    },

    async extendLeases(durationMs) {
      if (!state.leads) return 0;
      state.setMinLease(Math.ceil((durationMs + extensionMarginMs) / 1000));
      dirty.markAll();
      leases.renewSoon();
      let short = Number.POSITIVE_INFINITY;
      let progressMs = clock.monotonicMs();
      while (short > 0) {
        const now = leases.endingWithin(durationMs);
        if (now < short) progressMs = clock.monotonicMs();
        if (clock.monotonicMs() - progressMs > extensionTimeoutMs) break;
        short = now;
        await sleep(clock, 250);
      }
      return short;
    },
  };

  const hooks: CommandHooks = {
    heldChanged,
    retireFormerNames() {
      if (!state.leads || !state.isAnswering) return;
      for (const [from, to] of peers.renames) {
        if (peers.retired.includes(from) || state.view.copiesOf(from) > 0) continue;
        peers.close(from);
        note('retired', from, undefined, because('renamed', { from, to }));
      }
    },
    noteReview() {
      if (peers.pauses.unconfirmed !== undefined)
        note('paused', undefined, undefined, because('state-unconfirmed', { direction: 'both' }));
      if (peers.pauses.reviewReason === undefined) return;
      note('paused', undefined, undefined, because('upgrade-review', { direction: 'both' }));
    },
    endDuePauses() {
      const ended = peers.pauses.endDue();
      if (ended.length === 0) return;
      applyPauses();
      dirty.markAll();
      for (const site of ended) note('resumed', site, undefined, because('pause-over'));
    },
    overrideChanged(key, value) {
      // No plan depends on these.
      if (deps.downWatch.overrideChanged(key, value)) return;
      if (deps.reachability.overrideChanged(key, value)) return;
      const closure = peers.applyOverride(key, value);
      applyPauses();
      state.moves.refresh();
      dirty.markAll();
      // Any replica may lead, so each needs the incident that explains why copies go or come back.
      if (closure !== undefined) {
        note(
          value === undefined ? 'reopened' : closeAction(closure.cluster),
          closure.cluster,
          undefined,
        );
      }
      deps.moveMemory.overrideChanged(key, value);
      recoveryWait.overrideChanged(key, value);
      changed();
    },
  };

  return { commands, hooks };
}

function closeAction(site: string | undefined): 'withdrawn' | 'retired' {
  return site === undefined ? 'withdrawn' : 'retired';
}
