// The newest lines of the daemon's log, as many as a page can bear.

import type { LogLine } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { fieldsText, readFields, type LogField } from './fields.ts';

export const levels = ['debug', 'info', 'warn', 'error'] as const;

export interface KeptLine {
  /** Counts the lines, also those that are no longer kept. */
  readonly id: number;
  readonly line: LogLine;
  readonly fields: readonly LogField[];
  /** In small letters, for searching. */
  readonly haystack: string;
}

/** A higher value makes searching and drawing slower; the file has the rest. */
const maxKept = 2_000;
const tailLines = 500;
/** Lines are shown together this often: a burst costs one drawing. */
const gatherMs = 100;

export class LogTail {
  lines = $state.raw<readonly KeptLine[]>([]);
  /** Parts that have spoken. */
  parts = $state.raw<ReadonlySet<string>>(new Set());
  error = $state.raw<unknown>();
  readonly #daemon: DaemonClient;
  #gathered: KeptLine[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  #lastId = 0;
  #reopen: (() => void) | undefined;
  /** After a retry, the daemon begins with lines that are already shown. */
  #repeats = false;

  constructor(daemon: DaemonClient) {
    this.#daemon = daemon;
  }

  /** Follows lines of this level and above, of one part or all; returns what stops it. */
  follow(level: string, part: string): () => void {
    this.lines = [];
    this.#gathered = [];
    this.#lastId = 0;
    let close: (() => void) | undefined;
    const open = (): void => {
      close?.();
      this.error = undefined;
      close = this.#daemon.logs(
        { level, part, tail: tailLines },
        (line) => this.#take(line),
        (error) => (this.error = error ?? new Error('closed')),
      );
    };
    this.#reopen = open;
    open();
    return () => {
      close?.();
      this.#reopen = undefined;
      clearTimeout(this.#timer);
      this.#timer = undefined;
    };
  }

  retry(): void {
    this.#repeats = true;
    this.#reopen?.();
  }

  #take(line: LogLine): void {
    if (this.#repeats) {
      this.#repeats = false;
      const isOlder = (kept: KeptLine): boolean => kept.line.timeMs < line.timeMs;
      this.lines = this.lines.filter(isOlder);
      this.#gathered = this.#gathered.filter(isOlder);
      this.#lastId = (this.#gathered.at(-1) ?? this.lines.at(-1))?.id ?? 0;
    }
    const fields = readFields(line.fields);
    const haystack = `${line.part} ${line.message} ${fieldsText(fields)}`.toLowerCase();
    this.#gathered.push({ id: ++this.#lastId, line, fields, haystack });
    this.#timer ??= setTimeout(() => this.#show(), gatherMs);
  }

  #show(): void {
    this.#timer = undefined;
    this.lines = [...this.lines, ...this.#gathered].slice(-maxKept);
    const spoken = this.#gathered.map(({ line }) => line.part).filter((part) => part !== '');
    this.#gathered = [];
    if (spoken.some((part) => !this.parts.has(part))) {
      this.parts = new Set([...this.parts, ...spoken]);
    }
  }
}
