// Decides about copies that are missing at their origin without a tombstone. All missing copies of a site are judged
// together. A few may go at once, and so may those that were replaced or whose endpoints refuse connections. The rest
// wait for a person (README.md).

import { because } from '../../model/reason.ts';
import { isAlias } from '../../model/stamp.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { LocalService } from '../local/local-view.ts';
import type { DesiredService } from '../plan/desired.ts';
import { judgeAbsences } from '../plan/guard.ts';
import type { MissingCopy, ServicePlan } from '../plan/plan.ts';
import type { SyncState } from '../plan/state.ts';
import { copyIdOf, firstIdOf } from '../rules/copy.ts';
import type { HeldRemovals } from './held-removals.ts';
import { MassLosses, type Certainty } from './mass-losses.ts';
import type { RefusedEndpoints } from './refused-endpoints.ts';
import { Replacements } from './replacements.ts';

/** How long a large loss may settle before a person is asked: replacements or tombstones may be on their way. */
const settleMs = 2_000;
/** The same while applications keep restarting, so that one between two rounds does not have all losses held. */
const restartingSettleMs = 5_000;

/** The instances of one service from one site (`MassLosses.named`). */
interface Counts {
  named: number;
  copies: number;
  departed: number;
}

export interface AbsenceGuardOptions {
  readonly state: SyncState;
  readonly held: HeldRemovals;
  readonly refused: RefusedEndpoints;
  readonly clock: Clock;
  /** Whether a write of this copy is already queued. */
  readonly isQueued: (missingCopy: MissingCopy) => boolean;
  readonly remove: (missingCopy: MissingCopy) => void;
  /** Runs when all missing copies have to be judged again. */
  readonly recheck: () => void;
}

export class AbsenceGuard {
  readonly #options: AbsenceGuardOptions;
  readonly #losses: MassLosses;
  /** By site. */
  readonly #replacements = new Map<string, Replacements>();
  /** By site: since when too many copies have been missing. */
  readonly #massSince = new Map<string, number>();
  /**
   * By site and `keyText`: the service to which adopted copies have moved. The Go syncer had its own names for
   * services, and what is missing under such a name is replaced by the instances under ours.
   */
  readonly #movedTo = new Map<string, string>();
  #timer: Timer | undefined;

  constructor(options: AbsenceGuardOptions) {
    this.#options = options;
    this.#losses = new MassLosses(options.clock);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Notes from a new plan how many instances of its service each site exports. */
  planned(
    { keyText, desired, unwanted, adds }: ServicePlan,
    before: ServicePlan | undefined,
    local: LocalService | undefined,
  ): void {
    this.#noteArrivals(keyText, desired, before?.desired, local);
    const counts = new Map<string, Counts>();
    const of = (site: string): Counts => {
      const count = counts.get(site) ?? { named: 0, copies: 0, departed: 0 };
      counts.set(site, count);
      return count;
    };
    const counted = new Set(before?.unwanted.map(({ copy }) => copy.instance.instanceId));
    for (const { copy, cause } of unwanted) {
      const isNew = !counted.has(copy.instance.instanceId);
      if (isNew && cause.kind === 'tombstone') of(copy.stamp.originCluster).departed += 1;
    }
    for (const { contribution } of desired.instances) of(contribution.peer.cluster).named += 1;
    for (const { contribution } of desired.leftOut) of(contribution.peer.cluster).named += 1;
    for (const { stamp } of local?.copies.values() ?? []) of(stamp.originCluster).copies += 1;
    for (const { adopted, contribution } of adds) {
      const former = adopted && this.#options.state.view.byId(adopted.serviceId);
      if (former === undefined) continue;
      const { cluster } = contribution.peer;
      if (this.#movedTo.has(`${cluster}\n${former.keyText}`)) continue;
      this.#movedTo.set(`${cluster}\n${former.keyText}`, keyText);
      for (const { stamp } of former.copies.values()) {
        if (stamp.originCluster === cluster) of(cluster).copies += 1;
      }
    }
    // Also if a service has nothing more from a site.
    for (const site of this.#losses.clustersOf(keyText)) of(site);
    for (const [site, { named, copies, departed }] of counts) {
      this.#losses.named(site, keyText, named, copies, departed);
    }
  }

  #noteArrivals(
    keyText: string,
    now: DesiredService,
    before: DesiredService | undefined,
    local: LocalService | undefined,
  ): void {
    const { addresses } = this.#options.state.view;
    const gone = new Map<string, string>();
    for (const { copyId, contribution } of before ? [...before.instances, ...before.leftOut] : []) {
      gone.set(firstIdOf(copyId), contribution.peer.cluster);
    }
    for (const { copyId, contribution } of [...now.instances, ...now.leftOut]) {
      // A new address is no new instance, which could replace a missing one.
      const ref = { keyText, copyId: firstIdOf(copyId) };
      if (gone.delete(ref.copyId)) continue;
      const hasCopy = addresses.present(ref.copyId, local?.copies) !== undefined;
      this.#replacementsOf(contribution.peer.cluster).arrived(ref, hasCopy);
    }
    for (const [copyId, site] of gone) this.#replacementsOf(site).left({ keyText, copyId });
  }

  #replacementsOf(site: string): Replacements {
    const replacements = this.#replacements.get(site) ?? new Replacements(this.#options.clock);
    this.#replacements.set(site, replacements);
    replacements.setCertainty(this.#certaintyOf(site));
    return replacements;
  }

  #certaintyOf(site: string): Certainty {
    const peer = this.#options.state.peers.all.get(site);
    if (peer?.streamState !== 'connected') return 'unheard';
    if (peer.health.state !== 'healthy') return 'unsure';
    return peer.position === undefined ? 'partial' : 'sure';
  }

  /** Judges all missing copies. These include those that wait for a person or were already decided. */
  judge(missingCopies: Iterable<MissingCopy>): void {
    const { state, held, isQueued } = this.#options;
    this.#losses.settle((site) => this.#certaintyOf(site));
    this.#losses.forgetEnded(state.limits.windowSeconds * 1000);
    for (const site of this.#replacements.keys()) {
      this.#replacementsOf(site).forgetOld((name) => this.#losses.surplusOf(site, name) > 0);
    }
    const bySite = new Map<string, MissingCopy[]>();
    const present = new Set<string>();
    const aliases: MissingCopy[] = [];
    for (const missingCopy of missingCopies) {
      const { copy, cause } = missingCopy.unwanted;
      const site = copy.stamp.originCluster;
      const id = copy.instance.instanceId;
      present.add(id);
      const decided = (held.get(id)?.decision ?? 'waiting') !== 'waiting';
      if (cause.kind !== 'absence' || decided || isQueued(missingCopy) || !state.isAnswering)
        continue;
      if (state.peers.isPaused(site) || !held.isOpen) continue;
      const missingOfCluster = bySite.get(site);
      if (isAlias(copy.instance)) aliases.push(missingCopy);
      else if (missingOfCluster === undefined) bySite.set(site, [missingCopy]);
      else missingOfCluster.push(missingCopy);
    }
    // An alias is no loss of its own: it follows the copy that it repeats.
    const repeated = new Set(aliases.length === 0 ? [] : Array.from(present, firstIdOf));
    for (const alias of aliases) {
      const { instance, stamp } = alias.unwanted.copy;
      if (!repeated.has(copyIdOf(instance, stamp))) this.#allowRemoval(alias);
    }
    for (const site of this.#massSince.keys()) {
      if (!bySite.has(site)) this.#massSince.delete(site);
    }
    for (const [site, missingOfCluster] of bySite) this.#judgeCluster(site, missingOfCluster);
    this.#settleHeld(present);
  }

  #judgeCluster(site: string, missingOfCluster: readonly MissingCopy[]): void {
    const { state, refused, clock } = this.#options;
    const { view, limits } = state;
    const missingCopies = missingOfCluster.filter((missingCopy) => {
      const endpoint = refused.refusalOf(missingCopy.unwanted.copy);
      if (endpoint === undefined) return true;
      const cause = { kind: 'absence', reason: because('absent-refused', { endpoint }) } as const;
      this.#allowRemoval({ ...missingCopy, unwanted: { ...missingCopy.unwanted, cause } });
      return false;
    });
    const absent = missingCopies.map(({ keyText, unwanted }) => {
      const counted = this.#movedTo.get(`${site}\n${keyText}`) ?? keyText;
      return { keyText: counted, copyId: firstIdOf(unwanted.copy.instance.instanceId) };
    });
    const replacements = this.#replacementsOf(site);
    const unreplaced = replacements.unreplaced(absent);
    const losses = this.#losses.of(site, absent, limits.windowSeconds * 1000, unreplaced);
    // Amid restarts, the loss includes applications that are between two rounds, so every round counts for the share, too.
    const isRestarting = replacements.isRestarting(absent);
    const doubled = isRestarting ? 0 : losses.doubled;
    const toWait = judgeAbsences({
      lost: losses.total,
      copies: view.copiesOf(site) - view.aliasesOf(site) + losses.recent - doubled,
      limits,
    });
    const left = missingCopies.filter(({ keyText, unwanted }, index) => {
      const each = absent[index];
      // A copy that a person was asked about keeps waiting even if few are left: a new leader does not know the
      // earlier losses.
      const isAsked = this.#options.held.get(unwanted.copy.instance.instanceId) !== undefined;
      const waits = toWait !== undefined || isAsked;
      if (each === undefined || (waits && !losses.isReplaced(each.keyText))) return true;
      this.#losses.noteRemoval(site, each);
      this.#allowRemoval({ keyText, unwanted });
      return false;
    });
    if (toWait === undefined || left.length === 0) {
      this.#massSince.delete(site);
      return;
    }
    void refused.probe(
      site,
      left.map(({ unwanted }) => unwanted.copy),
    );
    const sinceMs = this.#massSince.get(site) ?? clock.monotonicMs();
    this.#massSince.set(site, sinceMs);
    const restMs = sinceMs + (isRestarting ? restartingSettleMs : settleMs) - clock.monotonicMs();
    if (restMs > 0) {
      this.#timer?.cancel();
      this.#timer = clock.after(restMs, () => this.#options.recheck());
      return;
    }
    for (const { keyText, unwanted } of left) {
      const { originService: originServiceId, originInstance: originInstanceId } =
        unwanted.copy.stamp;
      const id = unwanted.copy.instance.instanceId;
      const service = view.byKey(keyText)?.service.name ?? originServiceId;
      this.#options.held.hold(
        { id, cluster: site, originServiceId, originInstanceId, reason: toWait },
        service,
      );
    }
  }

  #allowRemoval(missingCopy: MissingCopy): void {
    // There is nothing left for a person to decide.
    this.#options.held.release(missingCopy.unwanted.copy.instance.instanceId);
    this.#options.remove(missingCopy);
  }

  /**
   * Releases held removals that no longer need an answer: the origin exports the instance again, or the copy is gone.
   */
  #settleHeld(present: ReadonlySet<string>): void {
    const { held, state } = this.#options;
    if (held.size === 0 || !state.isAnswering) return;
    const there = new Set(Array.from(state.lost.all(), ({ copy }) => copy.instance.instanceId));
    for (const { copies } of state.view.services()) for (const id of copies.keys()) there.add(id);
    for (const { id, cluster, originServiceId, originInstanceId } of held.list()) {
      if (present.has(id) || (state.isBehind && held.isKept(id))) continue;
      // What we know of a silent peer may be older than the hold, which may be from another replica.
      const peer = state.peers.all.get(cluster);
      const source = peer?.isCurrent === true ? peer.service(originServiceId) : undefined;
      const named = source?.instances.get(originInstanceId)?.unproven === false;
      if (named || (!there.has(id) && !state.isBehind)) held.release(id);
    }
  }
}
