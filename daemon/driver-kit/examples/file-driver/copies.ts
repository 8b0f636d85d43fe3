// The file of copies, beside the site's own file, which is never written. Changes that come at the same time share one
// write.

import { readFile, rename, stat, writeFile } from 'node:fs/promises';
import {
  createLeaseTable,
  leaseSecondsOf,
  type Instance,
  type LeaseTable,
  type Service,
} from '@servicecenter-syncer/driver-kit';
import { parseFile } from './file-format.ts';

/** Returns the error code of the system, or an empty text. */
export function systemCode(error: unknown): string {
  const code: unknown = error instanceof Error && 'code' in error ? error.code : undefined;
  return typeof code === 'string' ? code : '';
}

/** The content of the file, with the leases. */
export class Copies {
  readonly services = new Map<string, Service>();
  readonly instances = new Map<string, Instance>();
  readonly #file: string;
  readonly #nowMs: () => number;
  #leases: LeaseTable;
  /** Identifies the version that we last read or wrote, because another syncer may write the file too. */
  #known = '';
  #flushing: Promise<void> | undefined;
  #next: Promise<void> | undefined;

  constructor(file: string, nowMs: () => number) {
    this.#file = file;
    this.#nowMs = nowMs;
    this.#leases = createLeaseTable(nowMs);
  }

  /** Reads the file if somebody else has changed it. Throws if it is unreadable. */
  async refresh(): Promise<void> {
    if (this.#isWriting()) return;
    const found = await markOf(this.#file);
    if (found === this.#known || this.#isWriting()) return;
    const text = found === '' ? '' : await readFile(this.#file, 'utf8');
    const { services, instances } = parseFile(text);
    const leases = leasesIn(text);
    this.services.clear();
    this.instances.clear();
    this.#leases = createLeaseTable(this.#nowMs);
    for (const service of services) this.services.set(service.serviceId, service);
    for (const instance of instances) {
      const key = keyOf(instance);
      this.instances.set(key, instance);
      const untilMs = leases.get(key) ?? this.#nowMs() + leaseSecondsOf(instance) * 1_000;
      this.#leases.keep(key, untilMs - this.#nowMs());
    }
    this.#known = found;
  }

  put(instance: Instance): void {
    const key = keyOf(instance);
    this.instances.set(key, instance);
    this.#leases.keep(key, leaseSecondsOf(instance) * 1_000);
  }

  /** Returns false if it does not exist. */
  renew(key: string): boolean {
    const instance = this.instances.get(key);
    if (instance !== undefined) this.#leases.keep(key, leaseSecondsOf(instance) * 1_000);
    return instance !== undefined;
  }

  remove(key: string): void {
    this.instances.delete(key);
    this.#leases.forget(key);
  }

  /** Removes expired copies. Returns whether there were any. */
  expire(): boolean {
    const ended = this.#leases.ended();
    for (const key of ended) this.remove(key);
    return ended.length > 0;
  }

  /** Resolves when all changes so far are in the file. */
  flush(): Promise<void> {
    if (this.#flushing === undefined) {
      this.#flushing = this.#write().finally(() => {
        this.#flushing = undefined;
      });
      return this.#flushing;
    }
    this.#next ??= this.#flushing
      .catch(() => undefined)
      .then(() => {
        this.#next = undefined;
        return this.flush();
      });
    return this.#next;
  }

  /** Whether there are changes that are not in the file yet. */
  #isWriting(): boolean {
    return this.#flushing !== undefined;
  }

  async #write(): Promise<void> {
    const instances = [...this.instances].map(([key, { serviceId, instanceId, ...rest }]) => ({
      service: serviceId,
      id: instanceId,
      ...rest,
      leaseUntilMs: this.#leases.untilMs(key),
    }));
    const services = [...this.services.values()].map(({ serviceId: _, ...rest }) => rest);
    const unfinished = `${this.#file}.new`;
    await writeFile(unfinished, `${JSON.stringify({ services, instances }, undefined, 2)}\n`);
    await rename(unfinished, this.#file);
    this.#known = await markOf(this.#file);
  }
}

export function keyOf({
  serviceId,
  instanceId,
}: Pick<Instance, 'serviceId' | 'instanceId'>): string {
  return `${serviceId}/${instanceId}`;
}

/** Returns a text that changes with each write of the file. Empty if there is no file. */
async function markOf(file: string): Promise<string> {
  try {
    const { ino, size, mtimeMs } = await stat(file);
    return `${ino} ${size} ${mtimeMs}`;
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return '';
    throw error;
  }
}

/** The end of the lease of each copy, by key. */
function leasesIn(text: string): ReadonlyMap<string, number> {
  if (text === '') return new Map();
  const { instances } = JSON.parse(text) as {
    readonly instances?: readonly {
      readonly service: string;
      readonly id: string;
      readonly leaseUntilMs?: number;
    }[];
  };
  return new Map(
    (instances ?? []).flatMap(({ service, id, leaseUntilMs }) =>
      leaseUntilMs === undefined ? [] : [[`${service}/${id}`, leaseUntilMs] as const],
    ),
  );
}
