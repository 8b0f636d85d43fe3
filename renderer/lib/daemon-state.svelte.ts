// The last known state of the daemon. The first message has every section, later ones only those that
// changed. After a connection loss, the old figures stay visible with their age. Hidden pages receive no
// updates, and their clocks stop (lib/visibility.ts).

import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { RemoteError } from '../../proto/ipc/verbs.ts';
import { isSessionOver } from './failure.ts';
import { differs, keepEqual } from './keep-equal.ts';
import { slowness } from './slowness.svelte.ts';
import { target } from './target.ts';
import { whileVisible } from './visibility.ts';

export type Connection =
  | { readonly state: 'connecting' }
  | { readonly state: 'connected' }
  | { readonly state: 'lost'; readonly sinceMs: number; readonly error: RemoteError | undefined };

const retryMs = 1_000;
/** How often to try again after a session has ended. A person must open a new link first. */
const sessionRetryMs = 3_000;
/**
 * The daemon sends its state at least every 10 s. If nothing comes for this long, the daemon hangs or the network
 * loses everything, and no error reports that.
 */
const silentMs = 25_000;
/** The same after the page was hidden for longer: what it shows may be of yesterday. */
const silentAtFirstMs = 3_000;
/** Shortest time between two messages. A lower value keeps figures fresher, but costs more drawing. */
const leastIntervalMs = 500;
/** How long after a change lists are reloaded. */
const heartbeatMs = 1_000;
/** The same where only measures have changed, as they do with each heartbeat of a peer. */
const slowHeartbeatMs = 5_000;
/** Fields of the state that do not affect lists. */
const measures: ReadonlySet<string> = new Set([
  'nowMs',
  'registry',
  'lag',
  'lastHeardMs',
  'provenEqualMs',
  'clockOffsetMs',
  'roundTripMs',
  'leasesLastRoundMs',
  'counts',
  'relayed',
  'openHere',
]);
/** Smaller changes of the clock offset are ignored, because they come from the network delay. */
const clockJumpMs = 300;

class DaemonState {
  /** Undefined until the daemon has answered once. */
  state = $state.raw<State | undefined>();
  /** The daemon's version when the page was opened, which is also that of a served page. */
  firstVersion = $state<string | undefined>();
  connection = $state.raw<Connection>({ state: 'connecting' });
  /** The page has asked for something that restarts the daemon, and says so itself. */
  expectsRestart = $state(false);
  /** When `state` was last changed, by this machine's clock. */
  heardMs = $state(0);
  /** Daemon's clock minus this one's, so that ages of its times come out right. */
  offsetMs = $state(0);
  /** Grows, at most once a second, after something has changed: lists ask again then. */
  pulse = $state(0);
  #pulse: { readonly dueMs: number; readonly timer: ReturnType<typeof setTimeout> } | undefined;
  #stream: { readonly daemon: DaemonClient; close(): void } | undefined;

  /** Keeps the state up to date while the page is seen. Returns what ends it. */
  follow(daemon: DaemonClient): () => void {
    return whileVisible(() => {
      const isOld = this.state !== undefined && Date.now() - this.heardMs > silentMs;
      this.#listen(daemon, isOld ? silentAtFirstMs : silentMs);
      return () => {
        this.#stream?.close();
        this.#stream = undefined;
      };
    });
  }

  /** Opens the stream again, after another syncer of the site was chosen. */
  reconnect(): void {
    if (this.#stream === undefined) return;
    this.#stream.close();
    this.#listen(this.#stream.daemon, silentMs);
  }

  #listen(daemon: DaemonClient, timeoutMs: number): void {
    let timer: ReturnType<typeof setTimeout>;
    const stop = daemon.watchState(
      { minIntervalMs: leastIntervalMs, strict: true },
      (part) => {
        this.#take(part);
        expectMore(silentMs);
      },
      (error) => lose(error),
    );
    const lose = (error: RemoteError | undefined): void => {
      const { connection } = this;
      // The reason can change: a daemon that restarts is first unreachable, and may then reject our session.
      const sinceMs = connection.state === 'lost' ? connection.sinceMs : Date.now();
      this.connection = { state: 'lost', sinceMs, error };
      clearTimeout(timer);
      const retryIntervalMs = isSessionOver(error) ? sessionRetryMs : retryMs;
      timer = setTimeout(() => this.#listen(daemon, silentMs), retryIntervalMs);
    };
    const expectMore = (ms: number): void => {
      clearTimeout(timer);
      timer = setTimeout(() => {
        stop();
        const code = target === undefined ? 'unreachable' : 'manage.timeout';
        const parameters = { site: target?.site ?? '', seconds: ms / 1_000 };
        lose(new RemoteError({ code, parameters, message: 'silent' }));
      }, ms);
    };
    expectMore(timeoutMs);
    this.#stream = {
      daemon,
      close() {
        clearTimeout(timer);
        stop();
      },
    };
  }

  #take(part: State): void {
    const before = this.state;
    const after = Object.fromEntries(
      Object.entries(part).filter(([, section]) => section !== undefined),
    ) as unknown as State;
    this.state = keepEqual(before, { ...before, ...after });
    this.firstVersion ??= this.state.identity?.version;
    this.heardMs = Date.now();
    const offsetMs = part.nowMs - this.heardMs;
    if (Math.abs(offsetMs - this.offsetMs) > clockJumpMs) this.offsetMs = offsetMs;
    // Lists still say that the daemon does not answer.
    const isBack = this.connection.state === 'lost';
    // A new object would make everything that depends on the connection ask again.
    if (this.connection.state !== 'connected') this.connection = { state: 'connected' };
    const changedMs = differs(before, this.state, measures) ? heartbeatMs : slowHeartbeatMs;
    this.#expectHeartbeat(isBack ? 0 : changedMs);
  }

  /** Pulses once, after so long or earlier. */
  #expectHeartbeat(delayMs: number): void {
    const dueMs = performance.now() + delayMs;
    if (this.#pulse !== undefined) {
      if (this.#pulse.dueMs <= dueMs) return;
      clearTimeout(this.#pulse.timer);
    }
    const timer = setTimeout(() => {
      this.#pulse = undefined;
      // More requests would only make a busy daemon slower.
      if (delayMs > 0 && slowness.isWaiting) this.#expectHeartbeat(heartbeatMs);
      else this.pulse += 1;
    }, delayMs);
    this.#pulse = { dueMs, timer };
  }
}

export const daemonState = new DaemonState();

class Clock {
  #nowMs = $state(Date.now());
  readonly #todayMs = $derived(new Date(this.daemonMs).setHours(0, 0, 0, 0));

  /** Moves once a second while the page is seen. Returns what ends it. */
  start(): () => void {
    return whileVisible(() => {
      const tick = (): void => void (this.#nowMs = Date.now());
      tick();
      const timer = setInterval(tick, 1_000);
      return () => clearInterval(timer);
    });
  }

  /** The daemon's time, moving once a second. */
  get daemonMs(): number {
    return this.#nowMs + daemonState.offsetMs;
  }

  /** Start of the current day. Texts that only need the date use this, to avoid an update every second. */
  get todayMs(): number {
    return this.#todayMs;
  }
}

export const clock = new Clock();
