// Finds what calls through the pool must never reach from this machine, and resolves host names. It only works when the
// engine asks, which a site without calls never does.

import dns from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { Emitter } from '../../proto/system/emitter.ts';
import type { Clock } from '../support/clock.ts';
import type { DialFacts, DialScope } from '../sync/export/call-grants.ts';
import { thisMachine, type ReservedPorts } from './reserved-ports.ts';

const resolveEveryMs = 30_000;

export interface RunningSyncer {
  reserved(): readonly ReservedPorts[];
  isStopped(): boolean;
  /** As in `DialPolicy`. */
  confirmed?(): readonly string[] | undefined;
}

interface Lookup {
  /** Monotonic. */
  dueMs: number;
  addresses?: readonly string[];
}

export class MachineScope implements DialScope {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #changes = new Emitter();
  readonly onChange = this.#changes.on;
  #lookups = new Map<string, Lookup>();
  #syncer: RunningSyncer | undefined;
  #isComplete = false;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** Call it once the syncer listens on all its ports. */
  started(syncer: RunningSyncer): void {
    this.#syncer = syncer;
    this.#changes.emit();
  }

  read(names: readonly string[]): DialFacts | undefined {
    if (this.#syncer === undefined) return undefined;
    const { ownPorts = [], reserved = [] } = Object.groupBy(this.#syncer.reserved(), ({ host }) =>
      host === thisMachine ? 'ownPorts' : 'reserved',
    );
    const own = reserved.map(({ host }) => host).filter((host) => isIP(host) === 0);
    const resolved = this.#resolve(new Set([...own, ...names]));
    this.#isComplete ||= own.every((name) => resolved.has(name));
    if (!this.#isComplete) return undefined;
    const denied = reserved.flatMap(({ host: name, ...ports }) => {
      const hosts = isIP(name) === 0 ? (resolved.get(name) ?? []) : [name];
      return hosts.length === 0 ? [ports] : hosts.map((host) => ({ ...ports, host }));
    });
    const ownHosts = Object.values(networkInterfaces()).flatMap((list = []) =>
      list.map(({ address }) => address),
    );
    return {
      policy: { ownHosts, ownPorts, denied, confirmed: this.#syncer.confirmed?.() },
      resolved,
      isStopped: this.#syncer.isStopped(),
    };
  }

  /** Waits for the names, and leaves those alone that `read` follows. */
  readOnce(names: readonly string[]): Promise<DialFacts> {
    const scope = new MachineScope(this.#clock);
    return new Promise((resolve) => {
      const check = (): void => {
        scope.#syncer = this.#syncer;
        const facts = scope.read(names);
        if (facts === undefined || !names.every((name) => facts.resolved.has(name))) return;
        for (const stop of stops) stop();
        resolve(facts);
      };
      const stops = [this.onChange(check), scope.onChange(check)];
      check();
    });
  }

  #resolve(names: ReadonlySet<string>): DialFacts['resolved'] {
    this.#lookups = new Map(
      Array.from(names, (name) => [name, this.#lookups.get(name) ?? { dueMs: 0 }]),
    );
    const resolved = new Map<string, readonly string[]>();
    for (const [name, lookup] of this.#lookups) {
      if (lookup.dueMs <= this.#clock.monotonicMs()) void this.#lookUp(name, lookup);
      if (lookup.addresses !== undefined) resolved.set(name, lookup.addresses);
    }
    return resolved;
  }

  async #lookUp(name: string, lookup: Lookup): Promise<void> {
    const before = lookup.addresses;
    lookup.dueMs = Infinity;
    const found = await dns.lookup(name, { all: true }).catch(() => undefined);
    // As in the gateway, IPv4 comes first.
    found?.sort((a, b) => a.family - b.family || a.address.localeCompare(b.address));
    // A name server that fails has not moved the registry.
    lookup.addresses = found?.map(({ address }) => address) ?? before ?? [];
    lookup.dueMs = this.#clock.monotonicMs() + resolveEveryMs;
    if (lookup.addresses.join() !== before?.join()) this.#changes.emit();
  }
}
