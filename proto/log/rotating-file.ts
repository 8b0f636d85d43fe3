// A log file of limited size: when it is full it becomes `.1`, and the oldest file is deleted.
// It is written synchronously: there are few lines, and the last one before a crash matters most. If the disk fails,
// lines are dropped and counted, so logging never stops the daemon.

import {
  appendFileSync,
  closeSync,
  existsSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import path from 'node:path';
import { errorCode } from '../error-message.ts';
import { makeDirectory } from '../system/make-directory.ts';

export interface RotatingFileSettings {
  readonly file: string;
  readonly maxBytes: number;
  /** Files in all, the current one among them. */
  readonly kept: number;
}

export class RotatingFile {
  readonly #settings: RotatingFileSettings;
  #bytes: number;
  #dropped = 0;

  constructor(settings: RotatingFileSettings) {
    this.#settings = settings;
    this.#bytes = existsSync(settings.file) ? statSync(settings.file).size : 0;
  }

  /** Lines that the disk refused. */
  get dropped(): number {
    return this.#dropped;
  }

  /** Returns the lines in the last bytes of the current file. The first may be cut off. Never throws. */
  lastLines(maxBytes: number): readonly string[] {
    const end = Buffer.alloc(Math.min(maxBytes, this.#bytes));
    try {
      const descriptor = openSync(this.#settings.file, 'r');
      try {
        readSync(descriptor, end, { position: this.#bytes - end.length });
      } finally {
        closeSync(descriptor);
      }
    } catch {
      return [];
    }
    return end.toString().split('\n');
  }

  /** Appends one line. Never throws: the log must not stop what it reports on. */
  write(line: string): void {
    const size = Buffer.byteLength(line);
    try {
      if (this.#bytes > 0 && this.#bytes + size > this.#settings.maxBytes) this.#makeRoom(size);
      this.#append(line);
      this.#bytes += size;
    } catch {
      this.#dropped += 1;
    }
  }

  #append(line: string): void {
    const { file } = this.#settings;
    try {
      appendFileSync(file, line, { mode: 0o600 });
    } catch (thrown) {
      if (errorCode(thrown) !== 'ENOENT') throw thrown;
      // Somebody has tidied up its directory.
      makeDirectory(path.dirname(file));
      appendFileSync(file, line, { mode: 0o600 });
      this.#bytes = 0;
    }
  }

  /** Windows cannot rename a file that a viewer has open. The current file then grows, up to twice its limit. */
  #makeRoom(size: number): void {
    try {
      this.#rotate();
      this.#bytes = 0;
    } catch (thrown) {
      if (!existsSync(this.#settings.file)) this.#bytes = 0;
      else if (this.#bytes + size > 2 * this.#settings.maxBytes) throw thrown;
    }
  }

  /** Each line repeats a rotation that has failed, so a failure must not cost an older file. */
  #rotate(): void {
    const { file, kept } = this.#settings;
    if (kept <= 1) {
      rmSync(file, { force: true });
      return;
    }
    const numbered = (number: number): string => `${file}.${number}`;
    let free = 1;
    while (free < kept - 1 && existsSync(numbered(free))) free += 1;
    for (let number = free; number > 1; number -= 1) {
      renameSync(numbered(number - 1), numbered(number));
    }
    renameSync(file, numbered(1));
  }
}
