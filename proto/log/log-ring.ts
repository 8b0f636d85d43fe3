// Keeps the last lines of the log in memory, for the control API. Each level has its own limit, so that a flood of
// one does not push out the errors.

import { Emitter } from '../system/emitter.ts';

export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal';

export interface LogEntry {
  readonly timeMs: number;
  readonly level: LogLevel;
  /** The part that wrote it (`gossip`, `sync`); empty for the daemon as a whole. */
  readonly part: string;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Recent and new lines of the log. Secrets are removed before. */
export interface LogSource {
  /** Returns the stored lines, oldest first. Without `withPrevious`, it may leave out those of earlier runs. */
  recent(withPrevious?: boolean): readonly LogEntry[];
  onLine(listener: (entry: LogEntry) => void): () => void;
}

/** Reads a line of the JSON log; `undefined` if it is none. */
export function parseLogLine(line: string): LogEntry | undefined {
  try {
    const { level, time, part, msg, ...fields } = JSON.parse(line) as Record<string, unknown>;
    if (level === undefined || time === undefined) return undefined;
    return {
      timeMs: Number(time),
      level: level as LogLevel,
      part: typeof part === 'string' ? part : '',
      message: typeof msg === 'string' ? msg : '',
      fields,
    };
  } catch {
    return undefined;
  }
}

export class LogRing implements LogSource {
  readonly #perLevel: number;
  readonly #lines = new Map<LogLevel, { readonly order: number; readonly entry: LogEntry }[]>();
  readonly #appended = new Emitter<[entry: LogEntry]>();
  #order = 0;
  #lastOfPrevious = 0;

  /** @param perLevel how many lines of each level are kept, at about 300 bytes each */
  constructor(perLevel = 1000) {
    this.#perLevel = perLevel;
  }

  push(entry: LogEntry): void {
    const lines = this.#lines.get(entry.level) ?? [];
    this.#lines.set(entry.level, lines);
    lines.push({ order: (this.#order += 1), entry });
    // Removing half at a time is cheaper than shifting the whole array for each line.
    if (lines.length >= this.#perLevel * 2) lines.splice(0, lines.length - this.#perLevel);
    this.#appended.emit(entry);
  }

  /** The lines so far are those of earlier runs. */
  beginRun(): void {
    this.#lastOfPrevious = this.#order;
  }

  /** Returns the kept lines, oldest first. */
  recent(withPrevious = false): readonly LogEntry[] {
    return [...this.#lines.values()]
      .flatMap((lines) => lines.slice(-this.#perLevel))
      .filter(({ order }) => withPrevious || order > this.#lastOfPrevious)
      .sort((left, right) => left.order - right.order)
      .map(({ entry }) => entry);
  }

  /** Calls the listener with every new line; returns a function that ends this. */
  onLine(listener: (entry: LogEntry) => void): () => void {
    return this.#appended.on(listener);
  }
}
