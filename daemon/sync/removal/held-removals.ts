// Removals that wait for a person, and what was decided about them. The list is stored (store/held-list.ts), so that no
// decision is lost or asked for again after a restart or a change of leader.

import type { Person } from '../../model/person.ts';
import { because, type Reason } from '../../model/reason.ts';
import { isSameRemoval } from '../../store/held-list.ts';
import type { AuditEntry, HeldList, HeldRemoval } from '../../store/ports.ts';
import { ClockSteps, ClockWatch, Moment, type Clock } from '../../support/clock.ts';
import { boundedMap } from '../../support/expiring-map.ts';
import type { HeldSelection } from '../types.ts';
import type { LocalView } from '../local/local-view.ts';

export class HeldRemovals {
  readonly #clock: Clock;
  readonly #audit: (entry: Omit<AuditEntry, 'timeMs'>) => void;
  readonly #view: Pick<LocalView, 'namesOf'>;
  #list: HeldList | undefined;
  /** By copy id: the name of its service, for removals that this process has held. */
  readonly #services = new Map<string, string>();
  /** Removals that became moot while this replica did not lead: the leader may not have noticed. */
  readonly #over = new Map<string, HeldRemoval>();
  /** Counted once per change of the list, or end of a `keep`: each status asks for every site. */
  #waiting: { readonly counts: ReadonlyMap<string, number>; readonly untilMs: number } | undefined;

  readonly #clockSteps: ClockSteps;
  readonly #clockWatch: ClockWatch;
  /** The ends of decisions to keep, by their stored date. */
  readonly #keepEnds = boundedMap<number, Moment>(1_000);

  constructor(
    clock: Clock,
    audit: (entry: Omit<AuditEntry, 'timeMs'>) => void,
    view: Pick<LocalView, 'namesOf'>,
  ) {
    this.#clock = clock;
    this.#clockWatch = new ClockWatch(clock);
    this.#clockSteps = new ClockSteps(clock);
    this.#audit = audit;
    this.#view = view;
  }

  /** Starts using `list`. `changed` is called when somebody else changed it, with the affected sites. */
  use(list: HeldList, changed: (sites: ReadonlySet<string>) => void): () => void {
    this.#list = list;
    this.#waiting = undefined;
    return list.onChange((sites) => {
      if (list.isOpen) this.#settle(list);
      this.#waiting = undefined;
      changed(sites);
    });
  }

  /** Whether removals may be held or allowed now: this syncer is the one that writes, and has read the list. */
  get isOpen(): boolean {
    return this.#list?.isOpen === true;
  }
  list(): readonly HeldRemoval[] {
    return [...(this.#list?.all.values() ?? [])].map((held) => this.#atPresent(held));
  }
  get size(): number {
    return this.#list?.all.size ?? 0;
  }
  /** Returns the held removal of a copy. After a `keep` has expired, it waits again. */
  get(id: string): HeldRemoval | undefined {
    const held = this.#list?.all.get(id);
    return held === undefined ? undefined : this.#atPresent(held);
  }
  isApproved(id: string): boolean {
    return this.get(id)?.decision === 'approved';
  }
  /** Whether a person keeps the copy, and that decision has not expired. */
  isKept(id: string): boolean {
    return this.get(id)?.decision === 'keep';
  }
  /** Whether a removal without a tombstone may happen: no decision is needed, or it was approved. */
  mayRemove(id: string): boolean {
    return this.isOpen && (this.get(id)?.decision ?? 'approved') === 'approved';
  }
  /** Returns what prevents a removal: it waits for a person, or a person keeps the copy. */
  holding(id: string): HeldRemoval | undefined {
    const held = this.get(id);
    return held?.decision === 'approved' ? undefined : held;
  }
  waitingOf(site: string): number {
    return this.waiting.get(site) ?? 0;
  }
  /** How many removals wait for a person, by site. */
  get waiting(): ReadonlyMap<string, number> {
    const nowMs = this.#clock.monotonicMs();
    if (
      this.#clockWatch.wasSet() ||
      this.#waiting === undefined ||
      nowMs >= this.#waiting.untilMs
    ) {
      const counts = new Map<string, number>();
      let untilMs = Infinity;
      for (const { cluster, decision, keepUntilMs } of this.list()) {
        if (decision === 'waiting') counts.set(cluster, (counts.get(cluster) ?? 0) + 1);
        untilMs = Math.min(untilMs, nowMs + (keepUntilMs ?? Infinity) - this.#clock.nowMs());
      }
      this.#waiting = { counts, untilMs };
    }
    return this.#waiting.counts;
  }

  /** Asks a person about a removal; `service` is the name of the copy's service. */
  hold(held: Omit<HeldRemoval, 'heldSinceMs' | 'decision'>, service: string): void {
    if (!this.isOpen || this.#list?.all.has(held.id) === true) return;
    this.followClock();
    this.#list?.put({ ...held, heldSinceMs: this.#clock.nowMs(), decision: 'waiting' });
    this.#waiting = undefined;
    this.#services.set(held.id, service);
    this.#record('held', held, service, held.reason);
  }

  /** With the dates of a clock that was behind, the next start would end each decision to keep. */
  followClock(): void {
    const redate = this.#clockSteps.take();
    if (redate === undefined) return;
    for (const held of this.list()) {
      const { keepUntilMs: untilMs } = held;
      if (untilMs !== undefined) this.#keepEnds.set(untilMs, new Moment(this.#clock, untilMs));
      this.#list?.put({ ...held, heldSinceMs: redate(held.heldSinceMs) });
    }
  }

  /** Drops a removal that needs no decision any more: the origin names the instance again, or the copy is gone. */
  release(id: string): void {
    const held = this.#list?.all.get(id);
    if (held === undefined) return;
    if (!this.isOpen) {
      this.#over.set(id, held);
      return;
    }
    this.#list?.delete(id);
    this.#waiting = undefined;
    const service = this.#services.get(id) ?? '';
    this.#services.delete(id);
    if (held.decision === 'waiting')
      this.#record('settled', held, service, because('held-settled'));
  }

  /**
   * Approves the selected removals that are waiting, and returns them. Copies that a person keeps need
   * `selection.kept`, so that a script which approves everything does not undo that decision. Rejects like `HeldList.decide`.
   */
  approve(selection: HeldSelection, by?: Person): Promise<readonly HeldRemoval[]> {
    const open = this.#select(selection).filter(
      ({ decision }) => decision === 'waiting' || (decision === 'keep' && selection.kept === true),
    );
    return this.#decide('approved', open, undefined, because('person-approved'), by);
  }

  /**
   * Keeps the selected copies until `untilMs`, or until their origin names them again. Returns and rejects like
   * `approve`.
   */
  keep(
    selection: HeldSelection,
    untilMs: number | undefined,
    by?: Person,
  ): Promise<readonly HeldRemoval[]> {
    const reason =
      untilMs === undefined
        ? because('person-keeps')
        : because('person-keeps-for', { time: { durationMs: untilMs - this.#clock.nowMs() } });
    if (untilMs !== undefined) this.#keepEnds.set(untilMs, new Moment(this.#clock, untilMs));
    return this.#decide('keep', this.#select(selection), untilMs, reason, by);
  }

  async #decide(
    decision: 'approved' | 'keep',
    about: readonly HeldRemoval[],
    keepUntilMs: number | undefined,
    reason: Reason,
    by: Person | undefined,
  ): Promise<readonly HeldRemoval[]> {
    const decided = about.map(({ keepUntilMs: _before, ...held }) => ({
      ...held,
      decision,
      ...(keepUntilMs === undefined ? {} : { keepUntilMs }),
    }));
    const deciding = this.#list?.decide(decided).finally(() => (this.#waiting = undefined));
    const taken = (await deciding) ?? [];
    const names = this.#view.namesOf(new Set(taken.map(({ id }) => id)));
    for (const held of taken) {
      const service = names.get(held.id)?.service ?? held.originServiceId;
      this.#record(decision === 'keep' ? 'kept' : decision, held, service, reason, by);
    }
    return taken;
  }

  #settle(list: HeldList): void {
    for (const [id, held] of this.#over) {
      // A follower's knowledge may be older than a person's decision. If that is moot, the guard releases it.
      if (isSameRemoval(list.all.get(id), held) && !this.isKept(id)) list.delete(id);
    }
    this.#over.clear();
  }

  #atPresent(held: HeldRemoval): HeldRemoval {
    const { keepUntilMs, ...rest } = held;
    if (keepUntilMs === undefined) return held;
    const end =
      this.#keepEnds.get(keepUntilMs) ?? Moment.stored(this.#clock, keepUntilMs, held.heldSinceMs);
    this.#keepEnds.set(keepUntilMs, end);
    return end.agoMs < 0 ? { ...rest, keepUntilMs: end.dueMs } : { ...rest, decision: 'waiting' };
  }

  #select(selection: HeldSelection): readonly HeldRemoval[] {
    const all = this.list();
    if ('all' in selection) return all;
    if ('cluster' in selection) return all.filter(({ cluster }) => cluster === selection.cluster);
    const ids = new Set(selection.ids);
    return all.filter(({ id }) => ids.has(id));
  }

  /** Records a decision, with the local name of the service like all other entries. */
  #record(
    action: string,
    { cluster, id }: Pick<HeldRemoval, 'cluster' | 'id'>,
    service: string,
    reason: Reason,
    by?: Person,
  ): void {
    const person = by === undefined ? {} : { by };
    this.#audit({ action, cluster, service, instance: id, reason, ...person });
  }
}
