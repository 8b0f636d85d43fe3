// The snapshot, with the live members and the clocks in serf's line format. With it a member finds
// its pool again after a crash (serf.md §8 "Snapshot file").

import { open, readFile, type FileHandle } from 'node:fs/promises';
import { errorMessage } from '../../../../proto/error-message.ts';
import { replaceFileAsync } from '../../../../proto/system/replace-file.ts';
import type { Clock, Timer } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import { isPlainName } from './node-name.ts';

/** How long lines wait before they are written. A higher value writes less often, but a crash loses more. */
const flushIntervalMs = 500;
/**
 * The file is rewritten when it is larger than this and than twice the size that its members need.
 */
const minCompactBytes = 128 * 1024;
const bytesPerMember = 128;
/**
 * Lines that may wait while the disk fails. If there are more, the whole file is rewritten later.
 */
const maxWaitingLines = 4096;
/** How long to wait after a disk error. */
const retryMs = 30_000;
/** A larger file cannot be ours. */
const maxFileBytes = 64 * 1024 * 1024;

export interface SnapshotState {
  /** `host:port` of the live members by name. */
  readonly alive: ReadonlyMap<string, string>;
  readonly clock: number;
  readonly eventClock: number;
  readonly queryClock: number;
}

export type ClockTimes = Pick<SnapshotState, 'clock' | 'eventClock' | 'queryClock'>;

export interface SnapshotOptions {
  readonly file: string;
  readonly rejoinAfterLeave: boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly times: () => ClockTimes;
}

export class SnapshotError extends Error {
  override readonly name = 'SnapshotError';
}

/**
 * Returns the state that the lines of a snapshot describe. Skips unknown and broken lines, as serf
 * does.
 */
export function replaySnapshot(content: string, rejoinAfterLeave: boolean): SnapshotState {
  const alive = new Map<string, string>();
  let times: ClockTimes = { clock: 0, eventClock: 0, queryClock: 0 };
  // The last line only counts if it ends with a line break.
  for (const line of content.split('\n').slice(0, -1)) {
    const separator = line.indexOf(': ');
    const kind = separator < 0 ? line : line.slice(0, separator);
    const value = separator < 0 ? '' : line.slice(separator + 2);
    switch (kind) {
      case 'alive': {
        const space = value.lastIndexOf(' ');
        if (space > 0) alive.set(value.slice(0, space), value.slice(space + 1));
        break;
      }
      case 'not-alive':
        alive.delete(value);
        break;
      case 'clock':
        times = { ...times, clock: lamport(value, times.clock) };
        break;
      case 'event-clock':
        times = { ...times, eventClock: lamport(value, times.eventClock) };
        break;
      case 'query-clock':
        times = { ...times, queryClock: lamport(value, times.queryClock) };
        break;
      case 'leave':
        if (rejoinAfterLeave) break;
        alive.clear();
        times = { clock: 0, eventClock: 0, queryClock: 0 };
        break;
      default:
        break;
    }
  }
  return { alive, ...times };
}

function lamport(text: string, otherwise: number): number {
  const value = Number(text);
  return /^\d+$/.test(text) && Number.isSafeInteger(value) ? value : otherwise;
}

export class Snapshot {
  readonly #options: SnapshotOptions;
  readonly #alive: Map<string, string>;
  #handle: FileHandle | undefined;
  #size: number;
  #waiting: string[] = [];
  #overflowed = false;
  #written: ClockTimes = { clock: 0, eventClock: 0, queryClock: 0 };
  #isChanged = false;
  /** Stays set until its flush has ended. */
  #timer: Timer | undefined;
  #flushing: Promise<void> | undefined;
  #failures = 0;
  #closed = false;

  private constructor(
    options: SnapshotOptions,
    handle: FileHandle,
    size: number,
    found: SnapshotState,
  ) {
    this.#options = options;
    this.#handle = handle;
    this.#size = size;
    this.#alive = new Map(found.alive);
    this.#schedule(flushIntervalMs);
  }

  /** Opens the snapshot and reads its state. Throws `SnapshotError` if the file cannot be used. */
  static async open(
    options: SnapshotOptions,
  ): Promise<{ readonly snapshot: Snapshot; readonly found: SnapshotState }> {
    const { file } = options;
    try {
      const handle = await open(file, 'a', 0o600);
      const { size } = await handle.stat();
      if (size > maxFileBytes) {
        await handle.close();
        throw new SnapshotError(
          `the snapshot ${file} has ${size} bytes: it is no snapshot of ours`,
        );
      }
      const found = replaySnapshot(await readFile(file, 'utf8'), options.rejoinAfterLeave);
      return { snapshot: new Snapshot(options, handle, size, found), found };
    } catch (error) {
      if (error instanceof SnapshotError) throw error;
      throw new SnapshotError(`the snapshot ${file} cannot be used: ${errorMessage(error)}`);
    }
  }

  /** How many writes have failed. */
  get failures(): number {
    return this.#failures;
  }

  alive(name: string, address: string): void {
    if (!isPlainName(name) || this.#alive.get(name) === address) return;
    this.#alive.set(name, address);
    this.#line(`alive: ${name} ${address}`);
  }

  notAlive(name: string): void {
    if (this.#alive.delete(name)) this.#line(`not-alive: ${name}`);
  }

  /** Records that we left deliberately. */
  leave(): void {
    if (!this.#options.rejoinAfterLeave) this.#alive.clear();
    this.#line('leave');
  }

  /** Notes that there is something to write, such as a new time of a clock. */
  changed(): void {
    this.#isChanged = true;
    if (this.#timer === undefined && !this.#closed) this.#schedule(flushIntervalMs);
  }

  /** Writes the waiting lines and closes the file. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    this.#timer?.cancel();
    await this.#flushing;
    await this.#flush(true);
    await this.#handle?.close().catch(() => undefined);
    this.#handle = undefined;
  }

  #line(line: string): void {
    if (this.#waiting.length < maxWaitingLines) this.#waiting.push(line);
    else this.#overflowed = true;
    this.changed();
  }

  #schedule(delayMs: number): void {
    this.#timer = this.#options.clock.after(delayMs, () => {
      this.#flushing = this.#flush(false).finally(() => (this.#flushing = undefined));
    });
  }

  async #flush(last: boolean): Promise<void> {
    let nextMs = flushIntervalMs;
    try {
      this.#clockLines();
      this.#isChanged = false;
      const limit = Math.max(minCompactBytes, 2 * this.#alive.size * bytesPerMember);
      if (this.#overflowed || this.#size > limit) await this.#compact();
      else await this.#append();
      if (last) await this.#handle?.sync();
    } catch (error) {
      this.#failures += 1;
      this.#overflowed = true;
      nextMs = retryMs;
      this.#options.logger.warn(
        { file: this.#options.file, error: String(error) },
        'the snapshot of the pool cannot be written',
      );
    }
    this.#timer = undefined;
    if (!this.#closed && (this.#isChanged || this.#overflowed)) this.#schedule(nextMs);
  }

  #clockLines(): void {
    const times = this.#options.times();
    if (times.clock !== this.#written.clock) this.#line(`clock: ${times.clock}`);
    if (times.eventClock !== this.#written.eventClock) {
      this.#line(`event-clock: ${times.eventClock}`);
    }
    if (times.queryClock !== this.#written.queryClock) {
      this.#line(`query-clock: ${times.queryClock}`);
    }
    this.#written = times;
  }

  async #append(): Promise<void> {
    if (this.#waiting.length === 0) return;
    const lines = this.#waiting;
    this.#waiting = [];
    const text = lines.map((line) => `${line}\n`).join('');
    await this.#handle?.appendFile(text);
    this.#size += Buffer.byteLength(text);
  }

  /** Writes the whole state to a new file that replaces the old one. */
  async #compact(): Promise<void> {
    const { file } = this.#options;
    const left = this.#waiting.includes('leave');
    this.#waiting = [];
    this.#overflowed = false;
    const lines = [...this.#alive].map(([name, address]) => `alive: ${name} ${address}`);
    const { clock, eventClock, queryClock } = this.#written;
    lines.push(`clock: ${clock}`, `event-clock: ${eventClock}`, `query-clock: ${queryClock}`);
    if (left) lines.push('leave');
    const text = lines.map((line) => `${line}\n`).join('');
    // Windows does not replace a file that is open. After a failure, the next flush compacts again.
    const replaced = this.#handle;
    this.#handle = undefined;
    await replaced?.close();
    await replaceFileAsync(file, text);
    this.#handle = await open(file, 'a', 0o600);
    this.#size = Buffer.byteLength(text);
  }
}
