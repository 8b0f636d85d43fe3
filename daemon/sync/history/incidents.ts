// Groups decisions that belong together into one incident, for example a silence with the removals that it caused, or
// an import with its thousands of writes. Pure: decisions go in, in their order, and incidents come out.

import { isDeepStrictEqual } from 'node:util';
import { shownAction } from '../../../proto/text/shown-action.ts';
import { changeClauses } from '../../../proto/rules/change-text.ts';
import { textArgument } from '../../../proto/status/health.ts';
import type { Counter, Incident, IncidentKind } from '../../model/incident.ts';
import type { Reason } from '../../model/reason.ts';
import type { AuditEntry } from '../../store/ports.ts';
import { Replacements } from './replacements.ts';

/** If something starts again within this time, it is the same incident. */
const sameMs = 60_000;
/** Continuous changes become one incident per hour. */
const longestChangesMs = 3_600_000;
/** Copies that arrive later than this after an incident are new ones, not those that were removed during it. */
const returnMs = 600_000;

/** How many incidents are kept. The frequent kinds have their own limits, so that they displace no others. */
const maxIncidents = { notable: 500, changes: 200, configured: 300, down: 500 };
/** So that a quiet site still shows its last changes, however old they are. */
const alwaysKept = 100;

const beginnings: Readonly<Record<string, IncidentKind>> = {
  silent: 'silent',
  left: 'away',
  paused: 'paused',
  retired: 'closed',
  withdrawn: 'closed',
  'registry-away': 'registry',
  'origin-away': 'origin',
  down: 'down',
};

const endings: Readonly<Record<string, readonly IncidentKind[]>> = {
  heard: ['silent', 'away', 'closed'],
  resumed: ['paused'],
  reopened: ['closed'],
  'registry-back': ['registry'],
  'origin-back': ['origin'],
  // Nobody waits for a retired site.
  retired: ['silent', 'away', 'origin'],
};

const waits: Readonly<Record<string, IncidentKind>> = {
  'registry-waits': 'registry',
  'origin-waits': 'origin',
};

/** The incidents that a removal belongs to, by its reason. What merely happens at the same time is not its cause. */
const causesOfRemoval: Readonly<Record<string, readonly IncidentKind[]>> = {
  'reason.policy-over': ['silent', 'away'],
  'reason.retired': ['closed'],
  'reason.withheld': ['silent', 'away'],
  'reason.withdrawn': ['closed'],
  'reason.person-approved': ['held'],
};

const counterOfAction: Readonly<Record<string, Counter>> = {
  created: 'added',
  updated: 'changed',
  removed: 'removed',
  replaced: 'replaced',
  withheld: 'withheld',
  offered: 'offered',
  held: 'held',
  approved: 'approved',
  kept: 'kept',
  settled: 'settled',
  failed: 'failed',
  refused: 'failed',
};

export class Incidents {
  /** By id, oldest first. */
  readonly #all = new Map<number, Incident>();
  /** The last incident of each kind and subject (`keyOf`). */
  readonly #last = new Map<string, Incident>();
  readonly #replacements = new Replacements();
  #nextId = 1;

  #follows = false;

  constructor(existing: readonly Incident[] = []) {
    for (const incident of [...existing].sort((a, b) => a.id - b.id)) this.#put(incident);
  }

  /** Newest first. */
  get all(): readonly Incident[] {
    return [...this.#all.values()].reverse();
  }

  /** Whether an incident of this kind is going on. */
  isOpen(kind: IncidentKind, site: string): boolean {
    return this.open(kind, site) !== undefined;
  }
  /** Returns the incident of this kind that is going on. */
  open(kind: IncidentKind, site: string): Incident | undefined {
    const last = this.#last.get(`${kind} ${site}`);
    return last?.toMs === undefined ? last : undefined;
  }

  openOf(kind: IncidentKind): readonly Incident[] {
    return [...this.#last.values()].filter((last) => last.kind === kind && last.toMs === undefined);
  }

  /** Takes the next decision, and returns the changed incidents. One that has only an id was dropped. */
  take(entry: AuditEntry): readonly (Incident | Pick<Incident, 'id'>)[] {
    const before = this.#all.size;
    const changed = [...this.#changes(entry)].map((incident) => this.#marked(incident));
    for (const incident of changed) this.#put(incident);
    return this.#all.size > before ? [...changed, ...this.#trim()] : changed;
  }

  /**
   * Corrects the held incident of a site to the number of removals that really wait, and returns it if it changed.
   * The log here lacks decisions at other replicas, and the end of a `keep`.
   */
  setWaiting(
    site: string,
    waiting: number,
    entry: Omit<AuditEntry, 'action'>,
  ): Incident | undefined {
    const open = this.open('held', site);
    if (waiting === (open === undefined ? 0 : waitingOf(open))) return undefined;
    const { timeMs } = entry;
    const begun = this.#begin('held', { ...entry, action: 'held' }, timeMs);
    const { held, approved, kept } = begun.counters;
    const tally = { firstMs: timeMs, lastMs: timeMs };
    const count = Math.max(held?.count ?? 0, waiting);
    const settled = count - (approved?.count ?? 0) - (kept?.count ?? 0) - waiting;
    const counters = {
      ...begun.counters,
      held: { ...tally, ...held, count },
      settled: { ...tally, count: settled },
    };
    const incident = this.#marked({ ...begun, counters, ...(waiting === 0 && { toMs: timeMs }) });
    this.#put(incident);
    return incident;
  }

  /** Returns the changed incidents: what goes on when a replica takes the lead is now true of the site. */
  setFollowing(follows: boolean): readonly Incident[] {
    this.#follows = follows;
    if (follows) return [];
    const taken = [...this.#last.values()]
      .filter(({ following, toMs }) => following === true && toMs === undefined)
      .map((incident) => this.#marked(incident));
    for (const incident of taken) this.#put(incident);
    return taken;
  }

  /** Drops the outages and the periods of changes that ended before this time, and returns them. */
  forgetOld(beforeMs: number): readonly Pick<Incident, 'id'>[] {
    return this.all
      .filter(({ kind }) => kind === 'changes' || kind === 'down')
      .slice(alwaysKept)
      .filter(({ toMs = Infinity }) => toMs < beforeMs)
      .map((incident) => this.#drop(incident));
  }

  /** Returns the changed incidents. */
  redate(moved: (dateMs: number) => number): readonly Incident[] {
    const changed = [...this.#all.values()].flatMap((incident) => {
      const counters = Object.entries(incident.counters).map(
        ([name, tally]) =>
          [name, { ...tally, firstMs: moved(tally.firstMs), lastMs: moved(tally.lastMs) }] as const,
      );
      const fromMs = moved(incident.fromMs);
      const end = incident.toMs === undefined ? {} : { toMs: moved(incident.toMs) };
      const after = { ...incident, fromMs, ...end, counters: Object.fromEntries(counters) };
      return isDeepStrictEqual(after, incident) ? [] : after;
    });
    for (const incident of changed) {
      this.#all.set(incident.id, incident);
      if (this.#last.get(keyOf(incident))?.id === incident.id) this.#put(incident);
    }
    return changed;
  }

  #marked(incident: Incident): Incident {
    if (this.#follows)
      return this.#all.has(incident.id) ? incident : { ...incident, following: true };
    return incident.following ? { ...incident, following: undefined } : incident;
  }

  *#changes(entry: AuditEntry): Iterable<Incident> {
    const { action, cluster, timeMs } = entry;
    const begins = beginnings[action];
    if (begins !== undefined) {
      const noticedMs = begins === 'silent' || begins === 'down' ? durationOf(entry.reason) : 0;
      yield this.#begin(begins, entry, timeMs - noticedMs);
    }
    if (action === 'started' && !isBriefRestart(entry.reason)) {
      yield { ...this.#begin('restart', entry, timeMs - durationOf(entry.reason)), toMs: timeMs };
    }
    if (action === 'joined') yield { ...this.#begin('joined', entry, timeMs), toMs: timeMs };
    if (action === 'lead-taken' || entry.change !== undefined) yield momentOf(this.#nextId, entry);
    if (action === 'down-ended') {
      const open = this.#last.get(keyOf({ kind: 'down', cluster, service: entry.service }));
      if (open !== undefined) yield { ...open, toMs: timeMs };
    }
    const waited = waits[action] && this.open(waits[action], cluster);
    if (waited !== undefined) yield counted(waited, 'waits', timeMs);
    for (const kind of endings[action] ?? []) {
      for (const open of this.#last.values()) {
        // Resuming all sites also ends the pauses of single ones.
        const isMeant = open.cluster === cluster || (kind === 'paused' && cluster === '');
        if (open.kind === kind && open.toMs === undefined && isMeant)
          yield { ...open, toMs: timeMs };
      }
    }
    const counter = counterOfAction[shownAction(entry)];
    if (counter !== undefined) yield this.#count(counter, entry);
    if (action === 'imported') yield* this.#countImport(entry);
  }

  /** Of its copies, only as many can be back as were removed. */
  *#countImport(entry: AuditEntry): Iterable<Incident> {
    const { reason, timeMs } = entry;
    const cause = this.#returnOf(entry);
    const { removed, back } = cause?.counters ?? {};
    const returned = Math.min(countOf(reason), (removed?.count ?? 0) - (back?.count ?? 0));
    if (cause !== undefined) yield counted(cause, 'back', timeMs, returned);
    const added = countOf(reason) - returned;
    if (added > 0) yield counted(this.#period('changes', entry), 'added', timeMs, added);
  }

  #begin(
    kind: IncidentKind,
    { cluster, service, reason, by }: AuditEntry,
    fromMs: number,
  ): Incident {
    const subject = { kind, cluster, ...(kind === 'down' && { service }) };
    const last = this.#last.get(keyOf(subject));
    if (last !== undefined) {
      const { toMs, ...rest } = last;
      const { waits: waited, ...counters } = last.counters;
      if (toMs === undefined && waited === undefined) {
        // A pause may be extended to both directions.
        return textArgument(reason, 'direction') === undefined ? last : { ...last, reason };
      }
      // Each start has its own story: a crash must not be told as the stop before it.
      const isSame = ['how', 'direction'].every(
        (name) => textArgument(reason, name) === textArgument(last.reason, name),
      );
      if (isSame && fromMs - (toMs ?? fromMs) < sameMs) {
        return { ...rest, counters, times: last.times + 1 };
      }
    }
    const person = by === undefined || by.name === '' ? {} : { by: by.name };
    return { id: this.#nextId, ...subject, fromMs, times: 1, reason, ...person, counters: {} };
  }

  /** Counts a decision in the incident that it belongs to. */
  #count(counter: Counter, entry: AuditEntry): Incident {
    const { cluster, timeMs } = entry;
    if (counter === 'withheld' || counter === 'offered') {
      const cause =
        counter === 'withheld'
          ? this.#causeOfRemoval(entry)
          : this.#returnOf(entry, 'withheld', 'offered');
      return counted(cause ?? this.#period('changes', entry), counter, timeMs);
    }
    if (counter === 'removed' || counter === 'added') {
      const cause = counter === 'added' ? this.#returnOf(entry) : this.#causeOfRemoval(entry);
      if (cause !== undefined)
        return counted(cause, counter === 'added' ? 'back' : counter, timeMs);
    }
    if (counter === 'failed') {
      return { ...counted(this.#period('failed', entry), counter, timeMs), reason: entry.reason };
    }
    if (counter === 'added' || counter === 'replaced') {
      const period = counted(this.#period('changes', entry), counter, timeMs);
      return this.#replacements.completes(period.id, entry)
        ? counted(period, 'added', timeMs, -1)
        : period;
    }
    if (counter === 'changed' || counter === 'removed') {
      const period = counted(this.#period('changes', entry), counter, timeMs);
      return entry.reason.key === 'reason.address-changed'
        ? counted(period, 'rewritten', timeMs)
        : period;
    }
    // A decision belongs to the removals that were held last, however late it comes.
    const decided = counter === 'held' ? undefined : this.#last.get(`held ${cluster}`);
    const held = counted(decided ?? this.#begin('held', entry, timeMs), counter, timeMs);
    const { toMs: _, ...open } = held;
    return waitingOf(held) > 0 ? open : { toMs: timeMs, ...held };
  }

  #causeOfRemoval({ cluster, reason }: AuditEntry): Incident | undefined {
    const kinds = causesOfRemoval[reason.key] ?? [];
    // A held incident ends with the decision, before its removals.
    return this.#lastOf(kinds, cluster).find(
      ({ kind, toMs }) => toMs === undefined || kind === 'held',
    );
  }

  /** Returns the incident whose removed or withheld copies are coming back. */
  #returnOf(
    { cluster, timeMs }: AuditEntry,
    gone: Counter = 'removed',
    back: Counter = 'back',
  ): Incident | undefined {
    return this.#lastOf(['closed', 'silent', 'away'], cluster).find(
      ({ toMs = timeMs, counters }) =>
        timeMs - toMs < returnMs && (counters[gone]?.count ?? 0) > (counters[back]?.count ?? 0),
    );
  }

  /** Returns the last incidents of these kinds that are about a site, or about all. */
  #lastOf(kinds: readonly IncidentKind[], site: string): readonly Incident[] {
    return kinds
      .flatMap((kind) => [this.#last.get(`${kind} `), this.#last.get(`${kind} ${site}`)])
      .filter((incident) => incident !== undefined);
  }

  /** Continues the last period of this kind, or starts a new one. */
  #period(kind: 'changes' | 'failed', entry: AuditEntry): Incident {
    const { cluster, timeMs, reason } = entry;
    const last = this.#last.get(`${kind} ${cluster}`);
    const endMs = last?.toMs ?? Number.NEGATIVE_INFINITY;
    const goesOn = timeMs - endMs < sameMs && timeMs - (last?.fromMs ?? 0) < longestChangesMs;
    const found = last !== undefined && goesOn ? last : undefined;
    const begun = {
      id: this.#nextId,
      kind,
      cluster,
      fromMs: timeMs,
      times: 1,
      reason,
      counters: {},
    };
    return { ...(found ?? begun), toMs: timeMs };
  }

  #put(incident: Incident): void {
    this.#all.set(incident.id, incident);
    this.#last.set(keyOf(incident), incident);
    this.#nextId = Math.max(this.#nextId, incident.id + 1);
  }

  /** Drops the oldest incidents that are over. Outages go even while they last, because there may be any number. */
  #trim(): readonly Pick<Incident, 'id'>[] {
    const gone: Pick<Incident, 'id'>[] = [];
    for (const [group, limit] of Object.entries(maxIncidents)) {
      const some = [...this.#all.values()].filter(
        ({ kind }) => (kind in maxIncidents ? kind : 'notable') === group,
      );
      const over = some.filter(({ toMs }) => toMs !== undefined);
      if (group === 'down') over.push(...some.filter(({ toMs }) => toMs === undefined));
      for (const incident of over.slice(0, Math.max(0, some.length - limit))) {
        gone.push(this.#drop(incident));
      }
    }
    return gone;
  }

  #drop(incident: Incident): Pick<Incident, 'id'> {
    const { id } = incident;
    if (this.#last.get(keyOf(incident))?.id === id) this.#last.delete(keyOf(incident));
    this.#all.delete(id);
    return { id };
  }
}

/** Returns how many removals still wait for a person. */
export function waitingOf({ counters: { held, approved, kept, settled } }: Incident): number {
  const decided = (approved?.count ?? 0) + (kept?.count ?? 0) + (settled?.count ?? 0);
  return Math.max(0, (held?.count ?? 0) - decided);
}

function keyOf({
  kind,
  cluster,
  service = '',
}: Pick<Incident, 'kind' | 'cluster' | 'service'>): string {
  return `${kind} ${cluster}${service}`;
}

/** Each change of the leader or of the configuration stands alone, however soon the next one follows. */
function momentOf(id: number, { timeMs, reason, by, change }: AuditEntry): Incident {
  const moment = { id, cluster: '', fromMs: timeMs, toMs: timeMs, times: 1, reason, counters: {} };
  if (change === undefined) return { ...moment, kind: 'leader' };
  const what = change.effects === undefined ? 'settings' : 'rules';
  const summary = { what, source: change.source, clauses: changeClauses(change) } as const;
  return { ...moment, kind: 'configured', by: by?.name ?? '', change: summary };
}

function counted(incident: Incident, counter: Counter, atMs: number, by = 1): Incident {
  const { count = 0, firstMs = atMs } = incident.counters[counter] ?? {};
  const tally = { count: count + by, firstMs, lastMs: atMs };
  return { ...incident, counters: { ...incident.counters, [counter]: tally } };
}

/** Whether the syncer has restarted by itself, for example after an invitation, and was back at once. */
function isBriefRestart(reason: Reason): boolean {
  return textArgument(reason, 'how') === 'restarted' && durationOf(reason) < sameMs;
}

/** Returns how long an incident had lasted when it was noticed. */
function durationOf(reason: Reason): number {
  const value = reason.arguments.find(({ name }) => name === 'time')?.value;
  return value?.$case === 'durationMs' ? value.durationMs : 0;
}

/** Returns the number of copies in a decision `imported`. */
function countOf(reason: Reason): number {
  const value = reason.arguments.find(({ name }) => name === 'count')?.value;
  return value?.$case === 'number' ? value.number : 0;
}
