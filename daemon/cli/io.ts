// All that a command needs from its process: output, environment, interrupts.

import { systemClock, type Clock } from '../support/clock.ts';
import { systemLocale } from './system-locale.ts';

export interface CliIo {
  /** Writes text as it is. */
  readonly out: (text: string) => void;
  readonly error: (text: string) => void;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Returns the language in the system's settings. */
  readonly systemLocale?: () => string | undefined;
  /** Whether standard output is a terminal. */
  readonly isTerminal: boolean;
  /** Size of the terminal, now. */
  readonly columns: number;
  readonly rows: number;
  readonly clock: Clock;
  /** Aborted by Ctrl-C, which ends commands that keep running, or with `outputClosed`. */
  readonly interrupt: AbortSignal;
  /** Runs work that blocks the thread, and so cannot notice `interrupt`. Meanwhile, Ctrl-C ends the process at once. */
  readonly killable?: <Result>(work: () => Result) => Result;
  /** From now on, Ctrl-C ends the process at once. */
  readonly endAtSignal?: () => void;
  /** Reports each key without Enter, until the returned function is called. Missing without a keyboard. */
  readonly onKey?: ((listener: (key: string) => void) => () => void) | undefined;
  /** From now on, the process goes on if its output cannot be written, as on a full disk. */
  readonly outliveOutput?: () => void;
  /** Whether the command has the process for itself, and so may tune the runtime. */
  readonly ownsProcess?: boolean;
}

/** Why a process is interrupted whose output nobody reads any more. */
export const outputClosed = 'output-closed';

/** The size to assume without a terminal. */
const defaultColumns = 80;
const defaultRows = 24;

/** On Windows, closing the console window is SIGHUP and Ctrl-Break is SIGBREAK. */
const stopSignals: readonly NodeJS.Signals[] =
  process.platform === 'win32'
    ? ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK']
    : ['SIGINT', 'SIGTERM'];
/** One Ctrl-C arrives several times within this time: from the terminal, and forwarded by npm and the launcher. */
const duplicateSignalMs = 500;

/** Returns the process' own output, environment and signals. */
export function processIo(): CliIo {
  const interrupt = new AbortController();
  const listeners = stopSignals.map((signal) => {
    const stop = (): void => {
      interrupt.abort();
      // Without a listener, the next one ends the process at once.
      setTimeout(() => process.off(signal, stop), duplicateSignalMs).unref();
    };
    process.on(signal, stop);
    return { signal, stop };
  });
  const endAtSignal = (): void => {
    for (const { signal, stop } of listeners) process.off(signal, stop);
  };
  let isLog = false;
  // `syncer instances | head` closes the pipe early, which is not an error.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') interrupt.abort(outputClosed);
    // A console window that was closed fails every write, and the clean-up must still finish.
    else if (!isLog && !interrupt.signal.aborted) throw error;
  });
  // Nobody is left to read why.
  process.stderr.on('error', () => undefined);
  return {
    out: (text) => process.stdout.write(text),
    error: (text) => process.stderr.write(text),
    environment: process.env,
    systemLocale,
    isTerminal: process.stdout.isTTY,
    // Some terminals (a serial line, an editor's) report 0.
    get columns() {
      return (process.stdout.isTTY && process.stdout.columns) || defaultColumns;
    },
    get rows() {
      return (process.stdout.isTTY && process.stdout.rows) || defaultRows;
    },
    clock: systemClock,
    interrupt: interrupt.signal,
    endAtSignal,
    killable(work) {
      endAtSignal();
      try {
        return work();
      } finally {
        for (const { signal, stop } of listeners) process.on(signal, stop);
      }
    },
    get onKey() {
      return process.stdin.isTTY
        ? (listener: (key: string) => void) => readKeys(listener, interrupt)
        : undefined;
    },
    outliveOutput: () => void (isLog = true),
    ownsProcess: true,
  };
}

function readKeys(listener: (key: string) => void, interrupt: AbortController): () => void {
  // In raw mode, Ctrl-C arrives as a character instead of a signal.
  const read = (key: string): void => (key === '\u0003' ? interrupt.abort() : listener(key));
  process.stdin.setRawMode(true).setEncoding('utf8').on('data', read);
  return () => void process.stdin.off('data', read).setRawMode(false).pause();
}
