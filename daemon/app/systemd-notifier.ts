// Tells systemd what the daemon is doing, and feeds its watchdog: see sd_notify(3).

import { execFile } from 'node:child_process';
import { every, type Clock } from '../support/clock.ts';
import { createSharedRead } from '../support/single-flight.ts';

/** `waiting`: a start has failed, and is tried again. */
export type Phase = 'starting' | 'waiting' | 'ready' | 'restarting' | 'stopping';

type Send = (assignments: readonly string[]) => Promise<void>;

/** For a unit without a watchdog, whose start still has a timeout. */
const defaultTimeoutMs = 90_000;
/** So many that the event loop may be busy for most of the timeout. */
const messagesPerTimeout = 6;
/** A start or a restart that takes longer hangs, although its event loop runs. */
const maxStartMs = 600_000;

export class SystemdNotifier {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  /** One message at a time, so that they arrive in order. Each has the whole state, so one may be lost. */
  readonly #notify: () => Promise<void>;
  #phase: Phase = 'starting';
  #status = 'starting';
  #sinceMs: number;
  #wasReady = false;

  constructor(send: Send, timeoutMs: number, clock: Clock) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#sinceMs = clock.monotonicMs();
    this.#notify = createSharedRead(() => send([`STATUS=${this.#status}`, ...this.#state()]));
    // On the main thread, because the watchdog is to notice if that is stuck.
    every(clock, timeoutMs / messagesPerTimeout, () => void this.#notify());
  }

  /** `systemctl status` shows the phase and its reason. */
  enter(phase: Phase, reason?: string): void {
    this.#phase = phase;
    this.#status = reason === undefined ? phase : `${phase}: ${reason.replaceAll(/\s+/g, ' ')}`;
    this.#sinceMs = this.#clock.monotonicMs();
    this.#wasReady ||= phase === 'ready';
    void this.#notify();
  }

  #state(): readonly string[] {
    const alive = [
      ...(this.#wasReady ? ['RELOADING=1', 'WATCHDOG=1'] : []),
      `EXTEND_TIMEOUT_USEC=${this.#timeoutMs * 1_000}`,
    ];
    switch (this.#phase) {
      case 'ready':
        return ['READY=1', 'WATCHDOG=1'];
      case 'stopping':
        return ['STOPPING=1'];
      case 'waiting':
        // The boot, apt and `systemctl start` wait for the first start. So it times out, and systemd begins another.
        return this.#wasReady ? alive : [];
      case 'starting':
      case 'restarting':
        return this.#clock.monotonicMs() - this.#sinceMs < maxStartMs ? alive : [];
    }
  }
}

/**
 * Returns `undefined` unless systemd expects notifications. Removes its socket from `environment`, because the second
 * daemon of a move must not speak for the service.
 */
export function takeSystemdNotifier(
  environment: NodeJS.ProcessEnv,
  clock: Clock,
  printError: (text: string) => void,
): SystemdNotifier | undefined {
  const { NOTIFY_SOCKET = '', WATCHDOG_USEC, PATH } = environment;
  delete environment.NOTIFY_SOCKET;
  if (NOTIFY_SOCKET === '') return undefined;
  let lastError = '';
  const send: Send = async (assignments) => {
    const error = await runNotify(assignments, { NOTIFY_SOCKET, PATH }).catch(String);
    if (error !== '' && error !== lastError) printError(`systemd-notify: ${error}\n`);
    lastError = error;
  };
  const watchdogMs = Math.floor(Number(WATCHDOG_USEC) / 1_000);
  return new SystemdNotifier(send, watchdogMs > 0 ? watchdogMs : defaultTimeoutMs, clock);
}

/**
 * Node has no Unix datagram sockets, so a program sends the message. systemd ignores it if the sender has ended by the
 * time that it is read, and `systemd-notify` only waits for that since 246, which added `--no-block`. Before that,
 * `logger` sends it, which runs for as long as its input is open. systemd also ends a line at a carriage return, and skips
 * the first line, with the header of syslog.
 */
const notifyScript = String.raw`
  help=$(systemd-notify --help) || exit
  case $help in *--no-block*) exec systemd-notify "$@" ;; esac
  { printf '\r%s' "$@"; echo; sleep 1; } |
    logger --udp --size 4000 --socket-errors=on --socket "$NOTIFY_SOCKET"`;

/** Returns the error output. */
function runNotify(assignments: readonly string[], env: NodeJS.ProcessEnv): Promise<string> {
  const args = ['-c', notifyScript, 'sh', ...assignments];
  return new Promise((resolve) => {
    execFile('/bin/sh', args, { env, timeout: 10_000 }, (error, _, stderr) =>
      resolve(stderr.trim() || (error?.message ?? '')),
    );
  });
}
