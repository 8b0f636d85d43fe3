// What the benchmark needs of each kind of registry, and the content that all of them get.

import { eachLimited } from '../../../daemon/registry/each-limited.ts';
import type { DaemonOptions } from '../../support/daemon.ts';

/** An instance of an application, on port 8080, with a lease that is longer than the benchmark. */
export interface Native {
  readonly name: string;
  readonly host: string;
}

/** The calls of a bare loader. Those of a stage need the stages before it. */
export interface Load<Call> {
  readonly stages: readonly (readonly Call[])[];
  readonly instances: number;
}

/** A running server. `Call` is a write in its protocol. */
export interface Registry<Call = unknown> extends AsyncDisposable {
  readonly pids: readonly number[];
  /** What a daemon needs to use it. */
  readonly daemon: Pick<DaemonOptions, 'registries' | 'flags'>;
  /** Missing if a service exists through its instances. */
  createService?(name: string): Promise<unknown>;
  register(native: Native): Promise<unknown>;
  remove(native: Native): Promise<unknown>;
  /** Returns what a consumer gets for a service, which contains the hosts of its instances. */
  lookUp(name: string): Promise<string>;
  /**
   * Learns of registrations and removals in the cheapest way, until `signal` aborts, and does nothing with them. Where
   * that takes polls, they are `intervalMs` apart.
   */
  readBare(intervalMs: number, signal: AbortSignal): Promise<void>;
  /** Returns the calls that write the copies of the generated peer to another server. */
  readCopies(): Promise<Load<Call>>;
  send(call: Call): Promise<unknown>;
}

/** The names of the generated peer's services begin with this. */
export const generated = 'generated-';
/** The site that imports from the generated peer. */
export const importingSite = 'importing';
/** As many as the daemon has in flight by default. */
export const concurrency = 64;

export const nativesPerService = 2;
export const metadata = { team: 'blue', zone: 'north' };

export function serviceNames(count: number): readonly string[] {
  return Array.from({ length: count }, (_none, number) => `service-${number}`);
}

/** Returns an address that is no part of another one. */
export function hostOf(number: number): string {
  return `10.200.${100 + Math.floor(number / 100)}.${100 + (number % 100)}`;
}

/** Registers the services with their natives, which get the first hosts. */
export async function fill(registry: Registry, names: readonly string[]): Promise<void> {
  await eachLimited([...names.entries()], concurrency / 4, async ([number, name]) => {
    await registry.createService?.(name);
    for (let at = 0; at < nativesPerService; at += 1) {
      await registry.register({ name, host: hostOf(number * nativesPerService + at) });
    }
  });
}
