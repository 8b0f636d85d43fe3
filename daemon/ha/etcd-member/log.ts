// `etcd.log`. etcd appends to it by itself: through a pipe, a frozen daemon would block its member too.

import { copyFileSync, readFileSync, statSync, truncateSync } from 'node:fs';

/** While another member is down, etcd logs this much in some hours. */
export const maxLogBytes = 4 * 1024 * 1024;

export class EtcdLog {
  readonly file: string;
  /** Where the output of the present run begins. */
  #runStart = 0;

  constructor(file: string) {
    this.file = file;
  }

  beginRun(): void {
    this.#runStart = this.#size();
  }

  readRun(): string {
    try {
      return readFileSync(this.file).subarray(this.#runStart).toString('utf8');
    } catch {
      return '';
    }
  }

  /** Moves the content of a full log to `etcd.log.1`. It is copied, because etcd keeps the file open. Never throws. */
  rotate(): void {
    if (this.#size() <= maxLogBytes) return;
    tryTo(() => copyFileSync(this.file, `${this.file}.1`));
    tryTo(() => {
      truncateSync(this.file);
      this.#runStart = 0;
    });
  }

  #size(): number {
    try {
      return statSync(this.file).size;
    } catch {
      return 0;
    }
  }
}

/** A log or a pid file that cannot be written, as on a full disk, must not end the daemon. */
export function tryTo(write: () => void): void {
  try {
    write();
  } catch {
    // etcd reports a full disk by itself.
  }
}
