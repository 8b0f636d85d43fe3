// What we know of one peer site: its records, the position in its log, whether its registry answers, and how long it
// has been silent. Replication fills it through `ImportSink`; `sync/plan/desired-state.ts` and `sync/plan/evidence.ts` read it.

import { isDeepStrictEqual } from 'node:util';
import { isPausedReason } from '../../../proto/status/health.ts';
import { decodeHealthReason } from '../../model/health-reason.ts';
import type { CallConsent } from '../../model/call-consent.ts';
import type { ImportReport } from '../../model/import-report.ts';
import type {
  CanaryChange,
  ExportHealth,
  ExportRecord,
  ExportSize,
  ImportSink,
  StreamState,
  PeerHeartbeat,
  Position,
  RemovalRecord,
} from '../../model/records.ts';
import { periodicSaveMs } from '../../store/state-keys.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import type { Excess } from '../types.ts';
import { weightOf } from './capacity.ts';
import { CatchUp, hasReached } from './catch-up.ts';
import { PeerCalls } from './peer-calls.ts';
import { PeerClock } from './peer-clock.ts';
import { PeerRecords, type PeerRemoval, type PeerService } from './peer-records.ts';
import { SilenceClock } from './silence-clock.ts';

/** Receives the changes of a peer (sync/events.ts). */
export interface PeerObserver {
  /** A service of the peer, or instances in it, changed. */
  serviceChanged(peer: PeerState, service: PeerService): void;
  /** Health, stream or completeness changed, which may change the decision about any of the peer's copies. */
  peerChanged(peer: PeerState): void;
  /** Returns what we report to the peer about its copies here (`ImportSink.report`). */
  reportTo(peer: PeerState): ImportReport | undefined;
  /** Returns the weight of the peer's records that there is memory for (capacity.ts). */
  roomFor?(peer: PeerState): number;
  /** Whether the registry here answers. */
  isAnswering?(): boolean;
  /** Whether the registry here has access lists. */
  heedsAccessLists?(): boolean;
  /** Whether any copy may depend on `callConsent`. */
  usesCalls?(): boolean;
  /** The peer's canary has just changed. */
  canaryChanged?(peer: PeerState, change: CanaryChange): void;
}

/** The most by which the stored time of the last contact is too late (peer-registry.ts). */
const storedAheadMs = 135_000 + periodicSaveMs;

export class PeerState implements ImportSink {
  readonly cluster: string;
  /** Set if a person has closed the site, or withdrawn all copies here: then none of its instances is wanted. */
  closed: 'retired' | 'withdrawn' | undefined;
  /** See `Silence`. */
  isQuarantined = false;
  /** Its last records stay, but add no copy: nobody would ever report that their instances have left. */
  hasEnded = false;
  /** Whether no earlier process has heard this site. */
  readonly isNew: boolean;
  /** When its last stream began. For a stream of an earlier process, a time before its end. */
  connected: Moment;
  /** When it has left the pool, according to another site. Only for display. */
  reportedLeftMs: number | undefined;
  /** When it has last ended a pause of its export. */
  resumed: Moment | undefined;
  readonly calls: PeerCalls;
  readonly theirClock: PeerClock;
  readonly #clock: Clock;
  readonly #observer: PeerObserver;
  readonly #records = new PeerRecords();
  readonly #catchUp = new CatchUp();
  readonly #silence: SilenceClock;
  #position: Position | undefined;
  /** A snapshot is arriving, or has to come before anything else. */
  #staging = false;
  /** The weight of the snapshot that is arriving; otherwise 0. */
  #announced = 0;
  #excess: Excess | undefined;
  /** This process has received a whole snapshot. */
  #complete = false;
  #health: ExportHealth = { state: 'unknown', reason: 'not heard yet' };
  #streamState: StreamState = 'connecting';
  #linkReason = '';
  #since: Moment;
  #quietMs: number | undefined;
  #intervalMs = 0;
  #roundTripMs: number | undefined;
  #provenEqual: Moment | undefined;
  /** Time of its canary's last change, as reported on this stream; `undefined` before the first report. */
  #canaryMs: number | undefined;

  /**
   * @param lastHeardMs wall clock time of the last contact in an earlier process
   * @param awayUntilMs wall clock time of the return that it had announced then
   */
  constructor(
    site: string,
    lastHeardMs: number | undefined,
    clock: Clock,
    observer: PeerObserver,
    awayUntilMs?: number,
  ) {
    this.cluster = site;
    this.isNew = lastHeardMs === undefined;
    this.connected = Moment.stored(clock, (lastHeardMs ?? 0) - storedAheadMs);
    this.calls = new PeerCalls(site, this.#records);
    this.#clock = clock;
    this.theirClock = new PeerClock(clock, this.#records);
    this.#observer = observer;
    this.#silence = new SilenceClock(clock, lastHeardMs, awayUntilMs);
    this.#since = new Moment(clock);
  }

  get isClosed(): boolean {
    return this.closed !== undefined;
  }
  get isInFirstSnapshot(): boolean {
    return this.#staging && !this.#complete;
  }
  get position(): Position | undefined {
    return this.#staging ? undefined : this.#position;
  }
  get health(): ExportHealth {
    return this.#health;
  }
  /** `undefined` until it has told. */
  get registryKind(): string | undefined {
    return this.#health.registryNames?.kind;
  }
  /** The `UnknownReason` of its registry; `other` if it reports none. */
  get healthCode(): string {
    return decodeHealthReason(this.#health.reason).code ?? 'other';
  }
  get streamState(): StreamState {
    return this.#streamState;
  }
  get linkReason(): string {
    return this.#linkReason;
  }
  /** Since when the stream is in this state, milliseconds since 1970. */
  get sinceMs(): number {
    return this.#since.dateMs;
  }
  /** Wall clock time of the last contact, in this process or an earlier one. */
  get lastHeardMs(): number | undefined {
    return this.#silence.lastHeardMs;
  }
  /** Wall clock time of its announced return; `undefined` if it has announced none, or is back. */
  get awayUntilMs(): number | undefined {
    return this.#silence.awayUntilMs;
  }
  /** Whether it has connected to this process. */
  get heardHere(): boolean {
    return this.#silence.heardHere;
  }
  /** `undefined` until it is measured, also after our own clock was set. */
  get clockOffsetMs(): number | undefined {
    return this.theirClock.offsetMs;
  }
  get roundTripMs(): number | undefined {
    return this.#roundTripMs;
  }
  /** See `PeerHeartbeat`. */
  get quietMs(): number | undefined {
    return this.#quietMs;
  }
  /** See `PeerHeartbeat`. 0 while it is not connected. */
  get intervalMs(): number {
    return this.#intervalMs;
  }
  /** See `SilenceClock`. */
  get excusedMs(): number {
    return this.#silence.excusedMs;
  }
  /** See `SilenceClock`. */
  get dates(): SilenceClock['dates'] {
    return this.#silence.dates;
  }
  get provenEqualMs(): number | undefined {
    return this.#provenEqual?.dateMs;
  }
  /** See `Silence`. */
  get silentForMs(): number {
    return this.#silence.silentForMs;
  }
  /** See `Silence`. */
  get listeningForMs(): number {
    return this.#silence.listeningForMs;
  }
  /** Whether we have caught up with everything that happened during its silence (catch-up.ts). */
  get isCurrent(): boolean {
    return this.#catchUp.isCurrent;
  }
  /** Whether a tombstone of this record proves that it is gone (catch-up.ts). */
  hasLeft(key: string): boolean {
    return this.#catchUp.hasLeft(key, this.removal(key)?.revision);
  }
  /**
   * Whether we have the peer's whole and current export, and its registry confirms it. Only then does the absence
   * of a record prove anything.
   */
  get provesAbsence(): boolean {
    return this.isCurrent && this.#isAuthoritative;
  }

  /** Set while its export is refused, because there is no memory for it. */
  get excess(): Excess | undefined {
    return this.#excess;
  }
  /** Of the records that it has here, or is about to have. */
  get weight(): number {
    return Math.max(this.#announced, weightOf(this.#records.size));
  }
  get instanceCount(): number {
    return this.#records.instanceCount;
  }
  get serviceCount(): number {
    return this.#records.serviceCount;
  }
  /** Refused records by key, with the reason. */
  get refused(): ReadonlyMap<string, string> {
    return this.#records.refused;
  }
  services(): Iterable<PeerService> {
    return this.#records.services();
  }
  service(serviceId: string): PeerService | undefined {
    return this.#records.service(serviceId);
  }
  /** Returns how a record left the export, if that is remembered. */
  removal(key: string): PeerRemoval | undefined {
    return this.#records.removal(key);
  }
  /** Notes that the copy of a removed record is gone. */
  removalDone(key: string): void {
    this.#records.removalDone(key);
  }
  /** See `PeerRecords`. */
  forgetRemovals(beforeMs: number): void {
    this.#records.forgetRemovals(beforeMs);
  }

  /** Whether it lets this site call an instance through the pool. The observer hears of each change. */
  callConsent(serviceId: string, instanceId: string): CallConsent {
    return this.calls.consentTo(serviceId, instanceId);
  }

  followClock(): void {
    this.theirClock.followOurs();
  }

  admit(announced?: ExportSize): boolean {
    const held = this.#records.size;
    const { records, payloadBytes } = announced ?? held;
    // If the bytes are not known, those that have arrived are the least to expect.
    const leastBytes = held.payloadBytes * Math.min(1, records / Math.max(1, held.records));
    const weight = weightOf({ records, payloadBytes: payloadBytes || leastBytes });
    const room = this.#observer.roomFor?.(this) ?? Infinity;
    if (weight <= room) {
      this.#announced = announced === undefined ? 0 : weight;
      this.#excess = undefined;
      return true;
    }
    this.#excess = { records, room: Math.floor((room * records) / weight) };
    this.#staging = true;
    this.#catchUp.fallBehind();
    this.#observer.peerChanged(this);
    return false;
  }

  snapshotBegin(position: Position): void {
    this.#staging = true;
    this.#catchUp.fallBehind();
    this.#records.beginSnapshot();
    this.#position = position;
  }

  upsert(records: readonly ExportRecord[], receivedAtMs: number): void {
    this.#silence.heard(receivedAtMs);
    this.followClock();
    for (const record of records) this.#records.put(record, this.#staging ? 0 : receivedAtMs);
    this.#announce();
  }

  snapshotEnd(position: Position, health: ExportHealth): void {
    this.#records.markUnlistedUnproven();
    this.#staging = false;
    this.#announced = 0;
    this.#position = position;
    this.#complete = true;
    this.#setHealth(health);
    this.#conclude(position);
    this.#announce();
    this.#observer.peerChanged(this);
  }

  remove(removals: readonly RemovalRecord[], receivedAtMs: number): void {
    this.#silence.heard(receivedAtMs);
    let isResent = false;
    for (const removal of removals) {
      const wasHeld = this.#records.remove(removal, this.#clock.monotonicMs());
      if (removal.proof !== 'tombstone') continue;
      this.#catchUp.left(removal);
      isResent ||= !wasHeld;
    }
    if (this.#position !== undefined) this.#conclude(this.#position);
    this.#announce();
    // An instance left while we were away, so we know only its copy.
    if (isResent) this.#observer.peerChanged(this);
  }

  advance(position: Position): void {
    this.#position = position;
    if (this.#catchUp.reached(this.position)) this.#observer.peerChanged(this);
  }

  heartbeat(beat: PeerHeartbeat): void {
    this.#silence.heard(beat.receivedAtMs);
    const hasAll = beat.health.state === 'healthy' && hasReached(this.position, beat.position);
    this.theirClock.heard(beat.clockOffsetMs, hasAll);
    this.#roundTripMs = beat.roundTripMs ?? this.#roundTripMs;
    // A stream that stops being quiet shows a change of the canary that it had left out.
    if (beat.quietMs !== this.#quietMs) this.#canaryMs = undefined;
    this.#quietMs = beat.quietMs;
    this.#intervalMs = beat.intervalMs ?? 0;
    if (beat.provenEqual) this.#provenEqual = new Moment(this.#clock, beat.receivedAtMs);
    const healthChanged = this.#setHealth(beat.health);
    const consentChanged = this.calls.hear(beat) && this.#observer.usesCalls?.() === true;
    const { canary } = beat.health;
    const isChanged = this.#canaryMs !== undefined && this.#canaryMs !== canary?.originTimeMs;
    this.#canaryMs = canary?.originTimeMs ?? 0;
    if (isChanged && canary !== undefined) this.#observer.canaryChanged?.(this, canary);
    this.#catchUp.heard(beat.position, beat.health);
    const caughtUp = this.#catchUp.reached(this.position);
    this.#conclude(beat.position);
    this.#announce();
    if (healthChanged || consentChanged || caughtUp) this.#observer.peerChanged(this);
  }

  setStreamState(state: StreamState, reason: string): void {
    const changed = state !== this.#streamState;
    if (changed) this.#since = new Moment(this.#clock);
    // A change that happened during a silence says nothing about the delay.
    if (changed) this.#canaryMs = undefined;
    this.#streamState = state;
    this.#linkReason = reason;
    // A closed site reopens when it connects again.
    if (state === 'connected' && this.closed === 'retired') this.closed = undefined;
    if (state === 'connected') {
      this.connected = new Moment(this.#clock);
      this.reportedLeftMs = undefined;
      this.#silence.heard(this.#clock.nowMs());
    } else {
      this.#silence.excused(this.#intervalMs);
      this.#intervalMs = 0;
      this.#announced = 0;
      this.#catchUp.fallBehind();
    }
    if (changed) this.#observer.peerChanged(this);
  }

  away(forMs: number): void {
    this.#silence.away(forMs);
    // Otherwise the end of its stream follows.
    if (this.#streamState !== 'connected') this.#observer.peerChanged(this);
  }
  /** See `SilenceClock`. */
  frozen(forMs: number): void {
    this.#silence.frozen(forMs);
  }
  get heedsAccessLists(): boolean {
    return this.#observer.heedsAccessLists?.() === true;
  }
  isAnswering(): boolean {
    return this.#observer.isAnswering?.() !== false;
  }

  report(): ImportReport | undefined {
    return this.#observer.reportTo(this);
  }
  digests(): readonly number[] {
    return this.#records.digests();
  }
  bucket(index: number): ReadonlyMap<string, number> {
    return this.#records.bucket(index);
  }

  get #isAuthoritative(): boolean {
    return this.#complete && !this.#staging && this.#health.state === 'healthy';
  }

  #setHealth(health: ExportHealth): boolean {
    const { state, reason, move, unexported, registryNames } = this.#health;
    const code = reason === health.reason ? undefined : this.healthCode;
    // A heartbeat may omit the kind of the registry, which decides the status of some copies.
    const omitsKind = registryNames !== undefined && health.registryNames === undefined;
    this.#health = omitsKind ? { ...health, registryNames } : health;
    if (isPausedReason(reason) && !isPausedReason(health.reason))
      this.resumed = new Moment(this.#clock);
    if (!isDeepStrictEqual(move, health.move)) return true;
    if ((unexported?.count ?? 0) !== (health.unexported?.count ?? 0)) return true;
    if (!isDeepStrictEqual(registryNames, this.#health.registryNames)) return true;
    return health.state !== state || (code !== undefined && code !== this.healthCode);
  }

  /** Concludes that unproven records are gone, if the peer is healthy and we have applied its log up to `position`. */
  #conclude(position: Position): void {
    if (!this.#records.hasUnproven || !this.#isAuthoritative) return;
    if (!hasReached(this.#position, position)) return;
    this.#records.concludeAbsence(
      position.revision,
      this.#clock.nowMs(),
      this.#clock.monotonicMs(),
    );
  }

  #announce(): void {
    for (const service of this.#records.takeChanged()) {
      this.calls.recordsChanged();
      this.#observer.serviceChanged(this, service);
    }
  }
}
