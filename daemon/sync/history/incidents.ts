// Groups decisions that belong together into one incident, for example a silence with the removals that it caused, or
// an import with its thousands of writes. Pure: decisions go in, in their order, and incidents come out.

import type { Counter, Incident, IncidentKind } from '../../model/incident.ts';
import type { Reason } from '../../model/reason.ts';
import type { AuditEntry } from '../../store/ports.ts';

/** If something starts again within this time, it is the same incident. */
const sameMs = 60_000;
/** Continuous changes become one incident per hour. */
const longestChangesMs = 3_600_000;
/** Copies that arrive later than this after an incident are new ones, not those that were removed during it. */
const returnMs = 600_000;

/** How many incidents are kept, and how many periods of mere changes. */
const maxIncidents = { notable: 500, changes: 200 };

const beginnings: Readonly<Record<string, IncidentKind>> = {
  silent: 'silent',
  left: 'away',
  paused: 'paused',
  retired: 'closed',
  withdrawn: 'closed',
  'registry-away': 'registry',
};

const endings: Readonly<Record<string, readonly IncidentKind[]>> = {
  heard: ['silent', 'away', 'closed'],
  resumed: ['paused'],
  reopened: ['closed'],
  'registry-back': ['registry'],
};

const counterOfAction: Readonly<Record<string, Counter>> = {
  created: 'added',
  updated: 'changed',
  removed: 'removed',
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
  /** The last incident of each kind and cluster. */
  readonly #last = new Map<string, Incident>();
  #nextId = 1;

  constructor(existing: readonly Incident[] = []) {
    for (const incident of [...existing].sort((a, b) => a.id - b.id)) this.#put(incident);
  }

  /** Newest first. */
  get all(): readonly Incident[] {
    return [...this.#all.values()].reverse();
  }

  /** Whether an incident of this kind is going on. */
  isOpen(kind: IncidentKind, cluster: string): boolean {
    return this.open(kind, cluster) !== undefined;
  }
  /** Returns the incident of this kind that is going on. */
  open(kind: IncidentKind, cluster: string): Incident | undefined {
    const last = this.#last.get(`${kind} ${cluster}`);
    return last?.toMs === undefined ? last : undefined;
  }

  /** Takes the next decision, and returns the changed incidents. One that has only an id was dropped. */
  take(entry: AuditEntry): readonly (Incident | Pick<Incident, 'id'>)[] {
    const before = this.#all.size;
    const changed = [...this.#changes(entry)];
    for (const incident of changed) this.#put(incident);
    return this.#all.size > before ? [...changed, ...this.#trim()] : changed;
  }

  *#changes(entry: AuditEntry): Iterable<Incident> {
    const { action, cluster, timeMs } = entry;
    const begins = beginnings[action];
    if (begins !== undefined) {
      const noticedMs = begins === 'silent' ? durationOf(entry.reason) : 0;
      yield this.#begin(begins, entry, timeMs - noticedMs);
    }
    if (action === 'started') {
      yield { ...this.#begin('restart', entry, timeMs - durationOf(entry.reason)), toMs: timeMs };
    }
    for (const kind of endings[action] ?? []) {
      for (const open of this.#last.values()) {
        // Resuming all sites also ends the pauses of single ones.
        const isMeant = open.cluster === cluster || (kind === 'paused' && cluster === '');
        if (open.kind === kind && open.toMs === undefined && isMeant)
          yield { ...open, toMs: timeMs };
      }
    }
    const counter = counterOfAction[action];
    if (counter !== undefined) yield this.#count(counter, entry);
  }

  #begin(kind: IncidentKind, { cluster, reason }: AuditEntry, fromMs: number): Incident {
    const last = this.#last.get(`${kind} ${cluster}`);
    if (last !== undefined) {
      const { toMs, ...rest } = last;
      if (toMs === undefined) return last;
      if (fromMs - toMs < sameMs) return { ...rest, times: last.times + 1 };
    }
    return { id: this.#nextId, kind, cluster, fromMs, times: 1, reason, counters: {} };
  }

  /** Counts a decision in the incident that it belongs to. */
  #count(counter: Counter, entry: AuditEntry): Incident {
    const { cluster, timeMs } = entry;
    if (counter === 'removed' || counter === 'added') {
      const cause = this.#causeOf(counter, cluster, timeMs);
      if (cause !== undefined)
        return counted(cause, counter === 'added' ? 'back' : counter, timeMs);
    }
    if (counter === 'failed') {
      return { ...counted(this.#period('failed', entry), counter, timeMs), reason: entry.reason };
    }
    if (counter === 'added' || counter === 'changed' || counter === 'removed') {
      return counted(this.#period('changes', entry), counter, timeMs);
    }
    const held = counted(this.#begin('held', entry, timeMs), counter, timeMs);
    const { toMs: _, ...open } = held;
    return waitingOf(held) > 0 ? open : { ...held, toMs: timeMs };
  }

  /** Returns the incident that explains why copies of a cluster go or come back. */
  #causeOf(counter: 'removed' | 'added', cluster: string, nowMs: number): Incident | undefined {
    const closed = [this.#last.get('closed '), this.#last.get(`closed ${cluster}`)];
    const absent = [this.#last.get(`silent ${cluster}`), this.#last.get(`away ${cluster}`)];
    const existing = [...closed, ...absent].filter((incident) => incident !== undefined);
    if (counter === 'added') {
      return existing.find(
        ({ toMs = nowMs, counters: { removed, back } }) =>
          nowMs - toMs < returnMs && (removed?.count ?? 0) > (back?.count ?? 0),
      );
    }
    const held = this.#last.get(`held ${cluster}`);
    const { approved, removed } = held?.counters ?? {};
    const isApproved = (approved?.count ?? 0) > (removed?.count ?? 0);
    return existing.find(({ toMs }) => toMs === undefined) ?? (isApproved ? held : undefined);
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
    this.#last.set(`${incident.kind} ${incident.cluster}`, incident);
    this.#nextId = Math.max(this.#nextId, incident.id + 1);
  }

  /** Drops the oldest incidents that are over. */
  #trim(): readonly Pick<Incident, 'id'>[] {
    const gone: Pick<Incident, 'id'>[] = [];
    for (const isChanges of [true, false]) {
      const some = [...this.#all.values()].filter(({ kind }) => (kind === 'changes') === isChanges);
      const limit = isChanges ? maxIncidents.changes : maxIncidents.notable;
      const over = some.filter(({ toMs }) => toMs !== undefined);
      for (const { id } of over.slice(0, Math.max(0, some.length - limit))) {
        this.#all.delete(id);
        gone.push({ id });
      }
    }
    return gone;
  }
}

/** Returns how many removals still wait for a person. */
export function waitingOf({ counters: { held, approved, kept, settled } }: Incident): number {
  const decided = (approved?.count ?? 0) + (kept?.count ?? 0) + (settled?.count ?? 0);
  return Math.max(0, (held?.count ?? 0) - decided);
}

function counted(incident: Incident, counter: Counter, atMs: number): Incident {
  const { count = 0, firstMs = atMs } = incident.counters[counter] ?? {};
  const tally = { count: count + 1, firstMs, lastMs: atMs };
  return { ...incident, counters: { ...incident.counters, [counter]: tally } };
}

/** Returns how long an incident had lasted when it was noticed. */
function durationOf(reason: Reason): number {
  const value = reason.arguments.find(({ name }) => name === 'time')?.value;
  return value?.$case === 'durationMs' ? value.durationMs : 0;
}
