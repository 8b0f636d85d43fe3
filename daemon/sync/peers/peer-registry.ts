// All known peers, and what is stored about them: when each was last heard from, and which are away, paused, quarantined or closed.

import type { Successions } from '../../model/succession.ts';
import { overrideKeys, type OverrideStore } from '../../store/overrides.ts';
import type { StateStore } from '../../store/ports.ts';
import { periodicSaveMs, stateKeys } from '../../store/state-keys.ts';
import { isBehind, type Clock } from '../../support/clock.ts';
import { Pauses, type Pause } from './pauses.ts';
import { PeerState, type PeerObserver } from './peer-state.ts';

const heardPrefix = stateKeys.peerHeard;
/** Followed by a site. Set while its stored last contact may be outdated, because that is written seldom. */
const connectedPrefix = 'peer-connected/';
const awayPrefix = 'peer-away/';
const {
  retired: retiredPrefix,
  withdrawn: withdrawnKey,
  quarantined: quarantinedPrefix,
} = overrideKeys;

/** How often the last contact is stored. */
const saveIntervalMs = 10_000;
/** How much later than the stored one the last contact may have been: `saveLastHeard` runs only every 5 s. */
const unsavedMs = saveIntervalMs + 5_000;
/** With a higher value, a large pool is stored less often, but a grace that began during our absence lasts longer. */
const heartbeatsAhead = 3;

export class PeerRegistry {
  readonly #store: StateStore;
  readonly #overrides: OverrideStore;
  readonly #clock: Clock;
  readonly #observer: PeerObserver;
  readonly #peers = new Map<string, PeerState>();
  readonly #heard = new Map<string, number>();
  readonly #connected = new Set<string>();
  readonly #away = new Map<string, number>();
  readonly pauses: Pauses;
  readonly #retired = new Set<string>();
  readonly #quarantined = new Set<string>();
  #ended: ReadonlySet<string> = new Set();
  #withdrawn = false;
  /** When the last run was last alive. */
  #aliveMs = 0;
  #renames: ReadonlyMap<string, string> = new Map();

  constructor(store: StateStore, overrides: OverrideStore, clock: Clock, observer: PeerObserver) {
    this.#store = store;
    this.#overrides = overrides;
    this.#clock = clock;
    this.#observer = observer;
    this.pauses = new Pauses(overrides, clock);
  }

  load(state: ReadonlyMap<string, string>): void {
    for (const [key, value] of state) {
      this.#take(key, value);
      if (key.startsWith(heardPrefix)) this.#heard.set(key.slice(heardPrefix.length), +value);
      if (key.startsWith(awayPrefix)) this.#away.set(key.slice(awayPrefix.length), +value);
    }
    this.#aliveMs = Number.parseInt(state.get(stateKeys.alive) ?? '0', 10);
    for (const [site, heardMs] of this.#heard) {
      if (!state.has(connectedPrefix + site)) continue;
      // The last run has crashed. What it could not store must not shorten the peer's grace.
      const unknownMs = Math.max(0, Math.min(periodicSaveMs, this.#latestMs - heardMs));
      this.#saveHeard(site, heardMs + unknownMs);
      this.#store.deleteState(connectedPrefix + site);
    }
  }

  /**
   * Applies an override from another replica; without a `value` it has ended. If that closes or reopens anything,
   * returns the site, which is `undefined` for all.
   */
  applyOverride(
    key: string,
    value: string | undefined,
  ): { readonly cluster: string | undefined } | undefined {
    this.#forgetReopened();
    const site = key.startsWith(retiredPrefix) ? key.slice(retiredPrefix.length) : undefined;
    const peer = site === undefined || value === undefined ? undefined : this.#peers.get(site);
    if (peer?.streamState === 'connected' && !peer.isClosed) {
      // Only a silent site can be closed, so it has come back since.
      this.#overrides.deleteState(key);
      return undefined;
    }
    const isClosed = (): boolean =>
      site === undefined ? this.#withdrawn : this.#retired.has(site);
    const wasClosed = isClosed();
    this.#take(key, value);
    this.#applyClosures();
    return isClosed() === wasClosed ? undefined : { cluster: site };
  }

  #take(key: string, value: string | undefined): void {
    this.pauses.take(key, value);
    if (key.startsWith(quarantinedPrefix)) {
      const site = key.slice(quarantinedPrefix.length);
      this.#markQuarantined(site, value !== undefined);
      // It has come back since another replica received the command.
      if (this.#peers.get(site)?.streamState === 'connected') this.setQuarantined(site, false);
    }
    if (key === withdrawnKey) this.#withdrawn = value !== undefined;
    if (!key.startsWith(retiredPrefix)) return;
    const siteName = key.slice(retiredPrefix.length);
    if (value === undefined) this.#retired.delete(siteName);
    else this.#retired.add(siteName);
  }

  get all(): ReadonlyMap<string, PeerState> {
    return this.#peers;
  }

  /** With the sites that only an earlier process has heard or retired. */
  get knownNames(): ReadonlySet<string> {
    return new Set([...this.#peers.keys(), ...this.#heard.keys(), ...this.#retired]);
  }

  /** The sites that only an earlier process has heard. They have no copies here, but may have ours. */
  get remembered(): readonly string[] {
    const others = [this.#peers, this.#retired, this.#ended, this.#renames];
    return [...this.#heard.keys()].filter((site) => !others.some((some) => some.has(site)));
  }

  setSuccessions(successions: Successions): void {
    this.#forgetReopened();
    this.pauses.successions = successions;
    this.#renames = new Map(
      [...successions].flatMap(([site, { renamedFrom = [] }]) =>
        renamedFrom.map((name) => [name, site] as const),
      ),
    );
    this.#applyClosures();
  }
  /** The present name for each former one. A former name is closed, but its copies stay until they are replaced. */
  get renames(): ReadonlyMap<string, string> {
    return this.#renames;
  }
  /** Returns the name of today for the site in a copy's stamp. */
  presentNameOf(site: string): string {
    return this.#renames.get(site) ?? site;
  }
  /** Returns the names that the stamps of a site's copies may have. */
  namesOf(site: string): readonly string[] {
    return [site, ...(this.pauses.successions.get(site)?.renamedFrom ?? [])];
  }
  /** Returns the peer whose export decides about the copies with this site in their stamp. */
  originOf(site: string): PeerState | undefined {
    const renamed = this.#renames.get(site);
    return renamed === undefined ? this.#peers.get(site) : this.get(renamed);
  }
  firstNameOf(site: string): string {
    return this.pauses.successions.get(site)?.renamedFrom?.at(-1) ?? site;
  }
  /** Returns the proven ones, the nearest first, without those whose name another site uses now. */
  predecessorsOf(site: string): readonly string[] {
    const succession = this.pauses.successions.get(site);
    if (succession?.isProven !== true) return [];
    return succession.predecessors.filter((name) => {
      const peer = this.#peers.get(name);
      return peer?.isCurrent !== true || peer.health.move !== undefined;
    });
  }

  get awayUntilMs(): ReadonlyMap<string, number> {
    return this.#away;
  }

  /** Returns the state of a peer, created on first use. */
  get(site: string): PeerState {
    let peer = this.#peers.get(site);
    if (peer === undefined) {
      const savedMs = this.#heard.get(site);
      // The peer may have been heard from since then, and that must not shorten its grace.
      const heardMs =
        savedMs === undefined ? undefined : Math.min(this.#latestMs, savedMs + unsavedMs);
      const awayUntilMs = this.#away.get(site);
      peer = new PeerState(site, heardMs, this.#clock, this.#observer, awayUntilMs);
      peer.closed = this.#closureOf(site);
      peer.isQuarantined = this.#quarantined.has(site);
      peer.hasEnded = this.#ended.has(site);
      this.#peers.set(site, peer);
    }
    return peer;
  }

  /** Stores when each peer was last heard from, and which are away. `isLast` before a regular end. */
  saveLastHeard(isLast = false): void {
    this.#forgetReopened();
    for (const [site, peer] of this.#peers) {
      const { intervalMs, excusedMs, streamState } = peer;
      const { lastHeardMs, awayUntilMs } = peer.dates;
      this.#saveConnected(site, streamState === 'connected' && !isLast);
      this.#saveAway(site, awayUntilMs);
      if (lastHeardMs === undefined) continue;
      // In a large pool, a peer counts as heard until its next heartbeat is due. The stored time is further ahead
      // than that, so that it lasts for several heartbeats.
      const heardMs = lastHeardMs + intervalMs + excusedMs;
      const aheadMs = intervalMs * heartbeatsAhead;
      const kept = this.#heard.get(site) ?? -Infinity;
      if (kept > heardMs - saveIntervalMs && kept < heardMs + aheadMs + saveIntervalMs) continue;
      this.#saveHeard(site, heardMs + aheadMs);
    }
  }

  /** Returns the peers for which that is a change. */
  setEnded(sites: readonly string[]): readonly PeerState[] {
    this.#ended = new Set(sites);
    const changed = [...this.#peers.values()].filter(
      ({ cluster, hasEnded }) => hasEnded !== this.#ended.has(cluster),
    );
    for (const peer of changed) peer.hasEnded = !peer.hasEnded;
    return changed;
  }

  /** Returns whether that is a change. */
  setQuarantined(site: string, isOn: boolean): boolean {
    if (this.#quarantined.has(site) === isOn) return false;
    this.#markQuarantined(site, isOn);
    if (isOn) this.#overrides.putState(quarantinedPrefix + site, 'true');
    else this.#overrides.deleteState(quarantinedPrefix + site);
    return true;
  }
  #markQuarantined(site: string, isOn: boolean): void {
    if (isOn) this.#quarantined.add(site);
    else this.#quarantined.delete(site);
    const peer = this.#peers.get(site);
    if (peer !== undefined) peer.isQuarantined = isOn;
  }

  /** Whether `syncer withdraw` has removed all copies, so that none is written. */
  get withdrawn(): boolean {
    return this.#withdrawn;
  }
  get retired(): readonly string[] {
    return [...this.#retired];
  }
  /** Also during a withdrawal, when `closed` is `withdrawn` for every site. */
  isRetired({ cluster, closed, streamState }: PeerState): boolean {
    const isAway = closed === 'withdrawn' && streamState !== 'connected';
    return closed === 'retired' || (isAway && this.#retired.has(cluster));
  }
  /** Closes one site until it connects again, or all until `reopen`. */
  close(site: string | undefined): void {
    this.#forgetReopened();
    if (site === undefined) {
      this.#withdrawn = true;
      this.#overrides.putState(withdrawnKey, 'true');
    } else {
      this.#retired.add(site);
      this.#overrides.putState(retiredPrefix + site, 'true');
      this.get(site);
    }
    this.#applyClosures();
  }
  reopen(site: string | undefined): void {
    this.#forgetReopened();
    if (site === undefined) {
      this.#withdrawn = false;
      this.#overrides.deleteState(withdrawnKey);
    } else this.#forgetRetired(site);
    this.#applyClosures();
  }
  /** Closed sites open again by themselves when they connect, even while all copies are withdrawn. */
  #forgetReopened(): void {
    for (const [site, { closed, streamState }] of this.#peers) {
      const isBack = closed === 'withdrawn' && streamState === 'connected';
      if (closed === undefined || isBack) this.#forgetRetired(site);
    }
  }
  #forgetRetired(site: string): void {
    if (this.#retired.delete(site)) this.#overrides.deleteState(retiredPrefix + site);
  }
  #closureOf(site: string): PeerState['closed'] {
    if (this.#withdrawn) return 'withdrawn';
    return this.#retired.has(site) || this.#renames.has(site) ? 'retired' : undefined;
  }
  #applyClosures(): void {
    for (const peer of this.#peers.values()) peer.closed = this.#closureOf(peer.cluster);
  }

  /** The latest that a contact of the last run can have been. */
  get #latestMs(): number {
    return isBehind(this.#clock, this.#aliveMs) ? Infinity : this.#clock.nowMs();
  }

  #saveHeard(site: string, atMs: number): void {
    this.#heard.set(site, atMs);
    this.#store.putState(heardPrefix + site, String(atMs));
  }

  #saveConnected(site: string, isConnected: boolean): void {
    if (this.#connected.has(site) === isConnected) return;
    if (isConnected) {
      this.#connected.add(site);
      this.#store.putState(connectedPrefix + site, 'true');
    } else {
      this.#connected.delete(site);
      this.#store.deleteState(connectedPrefix + site);
    }
  }

  #saveAway(site: string, untilMs: number | undefined): void {
    if (this.#away.get(site) === untilMs) return;
    if (untilMs === undefined) {
      this.#away.delete(site);
      this.#store.deleteState(awayPrefix + site);
    } else {
      this.#away.set(site, untilMs);
      this.#store.putState(awayPrefix + site, String(untilMs));
    }
  }

  /** Returns the pause that applies to a peer; `undefined` if it is not paused. */
  pauseOf(name: string): Pause | undefined {
    const site = this.presentNameOf(name);
    // The copies of a closed site are removed despite a pause.
    if (this.#peers.get(site)?.isClosed === true) return undefined;
    return this.pauses.of(site);
  }
  isPaused(site: string): boolean {
    return this.pauseOf(site) !== undefined;
  }
}
