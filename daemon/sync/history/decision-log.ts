// Records every decision, and every event at the sites and at this syncer. Incidents are made from both, and are kept
// longer than the record itself.

import { textArgument } from '../../../proto/status/health.ts';
import type { Incident } from '../../model/incident.ts';
import { because, causeOf } from '../../model/reason.ts';
import type { RegistryCondition } from '../../registry/driver.ts';
import type { AuditEntry, Store } from '../../store/ports.ts';
import { stateKeys } from '../../store/state-keys.ts';
import { ClockSteps, toleranceMs, type Clock } from '../../support/clock.ts';
import type { Pauses } from '../peers/pauses.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { Incidents } from './incidents.ts';

/** Version 0.5.0 writes each kind under its own prefix. With another prefix here, it would store an incident twice. */
const prefixes = ['incident/', 'incident-2/', 'incident-3/'] as const;
const laterKinds: Readonly<Partial<Record<Incident['kind'], 1 | 2>>> = {
  origin: 1,
  joined: 1,
  down: 1,
  leader: 2,
  configured: 2,
};
/** State key: when this machine became a replica of its site. What it has recorded before is not about that site. */
export const memberSinceKey = 'replica-since';
/** What only this replica records, even while it follows. */
const ownActions: ReadonlySet<string> = new Set([
  'started',
  'configured',
  'lead-taken',
  'created',
  'imported',
  'updated',
  'removed',
]);
/** Sites that connect this soon after we came into the pool were there before us. */
const arrivalMs = 60_000;
const aliveKey = stateKeys.alive;
/** How often `aliveKey` is renewed. After a crash, the recorded outage may be `periodicSaveMs` too long. */
const aliveIntervalMs = 10_000;
/** How many old decisions are read, once, after an upgrade from a version without incidents. */
const longestPast = 10_000;

export class DecisionLog {
  /** See `memberSinceKey`. */
  memberSinceMs = 0;
  readonly #store: Pick<Store, 'audit' | 'putState' | 'deleteState'>;
  readonly #clock: Clock;
  #incidents = new Incidents();
  /** Incidents that changed since they were last stored. */
  readonly #changed = new Map<number, Incident>();
  #aliveMs = Number.NEGATIVE_INFINITY;
  /** Sites whose first contact was noted in this run. */
  readonly #met = new Set<string>();
  /** Until when, on the monotonic clock, this syncer is the new one in the pool. */
  #newUntilMs = Number.NEGATIVE_INFINITY;
  #follows = false;
  /** When this run began, as the incidents have it. */
  readonly #clockSteps: ClockSteps;

  constructor(store: Pick<Store, 'audit' | 'putState' | 'deleteState'>, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
    this.#clockSteps = new ClockSteps(clock);
  }

  /** Loads the incidents of earlier runs, and notes for how long no syncer ran. */
  async load(state: ReadonlyMap<string, string>): Promise<void> {
    this.#incidents = new Incidents(this.#stored(state));
    this.memberSinceMs = Number(state.get(memberSinceKey) ?? 0);
    const alive = state.get(aliveKey)?.split(' ');
    if (alive === undefined || (alive[1] === 'restarted' && (await this.#hasJustJoined()))) {
      this.#newUntilMs = this.#clock.monotonicMs() + arrivalMs;
    }
    if (alive === undefined) {
      const past = await this.#store.audit.read({ limit: longestPast });
      for (const entry of [...past].reverse()) this.#take(entry);
    } else {
      const awayMs = this.#clock.nowMs() - Number(alive[0]);
      const time = { durationMs: Math.max(0, awayMs) };
      this.#note(
        'started',
        '',
        because(awayMs < -toleranceMs ? 'ran-again-clock' : 'ran-again', {
          time,
          how: alive[1] ?? 'ended',
        }),
      );
    }
    this.save();
  }

  /** Newest first. */
  get incidents(): readonly Incident[] {
    return this.#incidents.all;
  }

  readonly add = (entry: Omit<AuditEntry, 'timeMs'>): void => {
    const dated = { timeMs: this.#clock.nowMs(), ...entry };
    const isObserved = this.#follows && entry.by === undefined && !ownActions.has(entry.action);
    this.#store.audit.append(isObserved ? { ...dated, following: true } : dated);
    this.#take(dated);
  };

  /** Like `add`, and passes the incident to the store at once, for example because people were notified of it. */
  note(entry: Omit<AuditEntry, 'timeMs'>): void {
    this.add(entry);
    this.save();
  }

  /** All replicas observe the same events. The history of the site has those of its leader. */
  setFollowing(follows: boolean): void {
    this.#follows = follows;
    for (const incident of this.#incidents.setFollowing(follows))
      this.#changed.set(incident.id, incident);
  }

  /** Returns the absence of a site that is going on, which may have begun in an earlier run. */
  absenceOf(site: string): Incident | undefined {
    return this.#incidents.open('away', site) ?? this.#incidents.open('silent', site);
  }

  /** The names of the services whose incident `down` is going on. */
  get servicesDown(): readonly string[] {
    return this.#incidents.openOf('down').map(({ service = '' }) => service);
  }

  /** Notes if the stream to a site, or what the site reports about its registry, has changed. */
  peer(peer: PeerState): void {
    const { cluster, streamState, lastHeardMs, silentForMs, health } = peer;
    const isOpen = (kind: Incident['kind']): boolean => this.#incidents.isOpen(kind, cluster);
    const isAbsent = isOpen('silent') || isOpen('away') || isOpen('closed');
    if (streamState === 'connected') {
      if (isAbsent) this.#note('heard', cluster, because('heard-again'));
      if (peer.isNew && !this.#met.has(cluster)) this.#meet(cluster);
      const problem = health.state === 'healthy' ? undefined : causeOf(peer.healthCode, 'none');
      this.#registryOf('origin', cluster, problem);
    } else if (streamState !== 'connecting' && !isAbsent && lastHeardMs !== undefined) {
      const time = { durationMs: Math.max(0, Math.round(silentForMs)) };
      if (streamState === 'silent') this.#note('silent', cluster, because('silent-for', { time }));
      else this.#note('left', cluster, because(peer.hasEnded ? 'site-ended' : 'said-goodbye'));
    }
  }

  /** Notes if the registry has gone away or come back. */
  registry(condition: RegistryCondition): void {
    if (condition.state === 'answering') {
      this.#registryOf('registry', '', undefined);
      return;
    }
    const detail = condition.missing === undefined ? condition.detail : 'none';
    this.#registryOf('registry', '', causeOf(condition.reason, detail));
  }

  /** Makes the held incidents agree with the number of removals that wait, by site. */
  held(waiting: ReadonlyMap<string, number>): void {
    this.#followClock();
    const open = this.#incidents.openOf('held').map(({ cluster }) => cluster);
    for (const site of new Set([...open, ...waiting.keys()])) {
      const reason = because('absent', { cluster: site });
      const entry = {
        timeMs: this.#clock.nowMs(),
        cluster: site,
        service: '',
        instance: '',
        reason,
      };
      const changed = this.#incidents.setWaiting(site, waiting.get(site) ?? 0, entry);
      if (changed !== undefined) this.#changed.set(changed.id, changed);
    }
  }

  /** Makes the incidents agree with the pauses. Only the replica that got a command has it in its log. */
  paused(pauses: Pick<Pauses, 'all' | 'of'>, sites: Iterable<string>): void {
    const open = this.#incidents.openOf('paused').map(({ cluster }) => cluster);
    for (const site of new Set(['', ...open, ...sites])) {
      const pause = site === '' ? pauses.all : pauses.of(site);
      // `of` also returns the pause of all sites.
      const own = site !== '' && pause === pauses.all ? undefined : pause;
      if ((own !== undefined) === this.#incidents.isOpen('paused', site)) continue;
      this.#take({
        timeMs: own?.sinceMs ?? this.#clock.nowMs(),
        action: own === undefined ? 'resumed' : 'paused',
        cluster: site,
        service: '',
        instance: '',
        reason: own?.stopsExport
          ? because('both-directions', { direction: 'both' })
          : because('one-peer', { cluster: site }),
      });
    }
  }

  /** See `Incidents`. */
  forgetOld(beforeMs: number): void {
    for (const { id } of this.#incidents.forgetOld(beforeMs)) this.#delete(id);
  }

  /** Stores changed incidents, and the fact that we are alive. */
  save(): void {
    this.#followClock();
    for (const incident of this.#changed.values()) {
      this.#store.putState(keyOf(incident), encodeIncident(incident));
    }
    this.#changed.clear();
    const nowMs = this.#clock.nowMs();
    if (Math.abs(nowMs - this.#aliveMs) < aliveIntervalMs) return;
    this.#aliveMs = nowMs;
    this.#store.putState(aliveKey, String(nowMs));
  }

  /** With `restarts`, the syncer starts again by itself. */
  stop(restarts = false): void {
    const how = restarts ? 'restarted' : 'stopped';
    this.save();
    this.#store.putState(aliveKey, `${this.#clock.nowMs()} ${how}`);
  }

  #stored(state: ReadonlyMap<string, string>): readonly Incident[] {
    const stored = [...state].flatMap(([key, value]) =>
      prefixes.some((prefix) => key.startsWith(prefix)) ? [decodeIncident(value)] : [],
    );
    if (new Set(stored.map(({ id }) => id)).size === stored.length) return stored;
    // Stored incidents with different prefixes may share an id.
    for (const incident of stored) this.#store.deleteState(keyOf(incident));
    stored.sort((a, b) => a.id - b.id || a.fromMs - b.fromMs);
    const renumbered = stored.map((incident, index) => ({ ...incident, id: index + 1 }));
    for (const incident of renumbered) this.#changed.set(incident.id, incident);
    return renumbered;
  }

  #meet(site: string): void {
    this.#met.add(site);
    if (this.#clock.monotonicMs() < this.#newUntilMs)
      this.#note('met', site, because('met', { cluster: site }));
    else this.#note('joined', site, because('joined', { cluster: site }));
  }

  /** Notes a change of the registry here or at another site. Without `problem` it is reliable. */
  #registryOf(
    kind: 'registry' | 'origin',
    site: string,
    problem: Readonly<Record<string, string>> | undefined,
  ): void {
    const open = this.#incidents.open(kind, site);
    if (problem === undefined) {
      if (open !== undefined) this.#note(`${kind}-back`, site, because('registry-back'));
      return;
    }
    const { cause = '' } = problem;
    // These belong to every start, or say nothing about the registry.
    if (cause === 'starting' || cause === 'paused' || cause === 'other') return;
    const isWait = cause === 'waiting_for_owners' || cause === 'suspicious_loss';
    const wasWait =
      open?.counters.waits !== undefined ||
      textArgument(open?.reason, 'cause') === 'suspicious_loss';
    if (open !== undefined && isWait) {
      if (!wasWait) this.#note(`${kind}-waits`, site, because('registry-waits'));
    } else if (
      cause !== 'waiting_for_owners' &&
      (open === undefined || open.counters.waits !== undefined)
    ) {
      this.#note(`${kind}-away`, site, because('registry-away', problem));
    }
  }

  /** Whether this syncer has just accepted an invitation, after which it restarts. */
  async #hasJustJoined(): Promise<boolean> {
    const [entry] = await this.#store.audit.read({ action: 'joined-pool', limit: 1 });
    return entry !== undefined && this.#clock.nowMs() - entry.timeMs < arrivalMs;
  }

  #note(action: string, site: string, reason: AuditEntry['reason']): void {
    this.note({ action, cluster: site, service: '', instance: '', reason });
  }

  /** Corrects the dates that this run has given to incidents, after the wall clock was set. */
  #followClock(): void {
    const redate = this.#clockSteps.take();
    if (redate === undefined) return;
    for (const incident of this.#incidents.redate(redate)) this.#changed.set(incident.id, incident);
  }

  #take(entry: AuditEntry): void {
    this.#followClock();
    for (const incident of this.#incidents.take(entry)) {
      if ('kind' in incident) this.#changed.set(incident.id, incident);
      else this.#delete(incident.id);
    }
  }

  #delete(id: number): void {
    this.#changed.delete(id);
    for (const each of prefixes) this.#store.deleteState(`${each}${id}`);
  }
}

function keyOf({ kind, id }: Incident): string {
  return `${prefixes[laterKinds[kind] ?? 0]}${id}`;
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
