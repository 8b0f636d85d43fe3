// Records every decision, and every event at the sites and at this syncer. Incidents are made from both, and are kept
// longer than the record itself.

import type { Incident } from '../../model/incident.ts';
import { because, causeOf } from '../../model/reason.ts';
import type { RegistryCondition } from '../../registry/driver.ts';
import type { AuditEntry, Store } from '../../store/ports.ts';
import type { Clock } from '../../support/clock.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { Incidents } from './incidents.ts';

const prefix = 'incident/';
/** State key: when this syncer was last alive, followed by ` stopped` after a regular stop. */
const aliveKey = 'alive';
/** How often `aliveKey` is stored. After a crash, the recorded outage may be this much too long. */
const aliveIntervalMs = 10_000;
/** How many old decisions are read, once, after an upgrade from a version without incidents. */
const longestPast = 10_000;

export class DecisionLog {
  readonly #store: Pick<Store, 'audit' | 'putState' | 'deleteState'>;
  readonly #clock: Clock;
  #incidents = new Incidents();
  /** Incidents that changed since they were last stored. */
  readonly #changed = new Map<number, Incident>();
  #aliveMs = Number.NEGATIVE_INFINITY;

  constructor(store: Pick<Store, 'audit' | 'putState' | 'deleteState'>, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  /** Loads the incidents of earlier runs, and notes for how long no syncer ran. */
  async load(state: ReadonlyMap<string, string>): Promise<void> {
    const kept = [...state].flatMap(([key, value]) =>
      key.startsWith(prefix) ? [decodeIncident(value)] : [],
    );
    this.#incidents = new Incidents(kept);
    const alive = state.get(aliveKey)?.split(' ');
    if (alive === undefined) {
      const past = await this.#store.audit.read({ limit: longestPast });
      for (const entry of [...past].reverse()) this.#take(entry);
    } else {
      const time = { durationMs: Math.max(0, this.#clock.nowMs() - Number(alive[0])) };
      this.#note('started', '', because('ran-again', { time, how: alive[1] ?? 'ended' }));
    }
    this.save();
  }

  /** Newest first. */
  get incidents(): readonly Incident[] {
    return this.#incidents.all;
  }

  /** Without `isSeen`, consumers notice nothing, so no incident counts it. */
  readonly add = (entry: Omit<AuditEntry, 'timeMs'>, isSeen = true): void => {
    const dated = { timeMs: this.#clock.nowMs(), ...entry };
    this.#store.audit.append(dated);
    if (isSeen) this.#take(dated);
  };

  /** Returns the absence of a site that is going on, which may have begun in an earlier run. */
  absenceOf(cluster: string): Incident | undefined {
    return this.#incidents.open('away', cluster) ?? this.#incidents.open('silent', cluster);
  }

  /** Notes if the link to a site has changed. */
  peer({ cluster, linkState, lastHeardMs, silentForMs }: PeerState): void {
    const isOpen = (kind: Incident['kind']): boolean => this.#incidents.isOpen(kind, cluster);
    const isAbsent = isOpen('silent') || isOpen('away');
    if (linkState === 'connected') {
      if (isAbsent || isOpen('closed')) this.#note('heard', cluster, because('heard-again'));
    } else if (linkState !== 'connecting' && !isAbsent && lastHeardMs !== undefined) {
      const time = { durationMs: Math.max(0, Math.round(silentForMs)) };
      if (linkState === 'silent') this.#note('silent', cluster, because('silent-for', { time }));
      else this.#note('left', cluster, because('said-goodbye'));
    }
  }

  /** Notes if the registry has gone away or come back. */
  registry(condition: RegistryCondition): void {
    const isAway = this.#incidents.isOpen('registry', '');
    if (condition.state === 'answering') {
      if (isAway) this.#note('registry-back', '', because('registry-back'));
      return;
    }
    const { reason, missing } = condition;
    // These belong to every start.
    if (isAway || reason === 'starting' || reason === 'waiting-for-owners') return;
    const detail = missing === undefined ? condition.detail : 'none';
    this.#note('registry-away', '', because('registry-away', causeOf(reason, detail)));
  }

  /** Stores changed incidents, and the fact that we are alive. */
  save(): void {
    for (const [id, incident] of this.#changed) {
      this.#store.putState(`${prefix}${id}`, encodeIncident(incident));
    }
    this.#changed.clear();
    const nowMs = this.#clock.nowMs();
    if (Math.abs(nowMs - this.#aliveMs) < aliveIntervalMs) return;
    this.#aliveMs = nowMs;
    this.#store.putState(aliveKey, String(nowMs));
  }

  stop(): void {
    this.save();
    this.#store.putState(aliveKey, `${this.#clock.nowMs()} stopped`);
  }

  #note(action: string, cluster: string, reason: AuditEntry['reason']): void {
    this.add({ action, cluster, service: '', instance: '', reason });
    // People may have been notified of this incident, so it must survive a crash.
    this.save();
  }

  #take(entry: AuditEntry): void {
    for (const incident of this.#incidents.take(entry)) {
      if ('kind' in incident) this.#changed.set(incident.id, incident);
      else {
        this.#changed.delete(incident.id);
        this.#store.deleteState(`${prefix}${incident.id}`);
      }
    }
  }
}

/** The store calls the counters `deeds`. */
type StoredIncident = Omit<Incident, 'counters'> & { readonly deeds: Incident['counters'] };

function encodeIncident({ counters, ...rest }: Incident): string {
  return JSON.stringify({ ...rest, deeds: counters } satisfies StoredIncident);
}

function decodeIncident(value: string): Incident {
  const { deeds, ...rest } = JSON.parse(value) as StoredIncident;
  return { ...rest, counters: deeds };
}
