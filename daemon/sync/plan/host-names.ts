// One registry may have the host name of an instance, and the other one its address. DNS tells that they are the same.

import dns from 'node:dns/promises';
import { isIP } from 'node:net';
import type { Provider } from '../../model/move.ts';
import { readAddress } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';
import { addressText } from './twins.ts';

const maxAgeMs = 60_000;
const maxHosts = 10_000;

export class HostNames {
  /** Runs after lookups that have found other addresses. */
  onChange: (() => void) | undefined;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #known = new Map<string, { addresses: readonly string[]; dueMs: number }>();
  #running: Promise<void> | undefined;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** Returns the provider with the addresses of its host names as further aliases. */
  withKnown<One extends Provider>(provider: One): One {
    const found = provider.addresses
      .map(readAddress)
      .flatMap(({ host: name, port }) =>
        (this.#known.get(name)?.addresses ?? []).map((host) => addressText({ host, port })),
      );
    return { ...provider, aliases: [...new Set([...provider.aliases, ...found])] };
  }

  /** The same, but unknown names are looked up for later. */
  complete<One extends Provider>(provider: One): One {
    for (const { host } of provider.addresses.map(readAddress)) {
      if (isIP(host) !== 0 || this.#known.has(host) || this.#known.size >= maxHosts) continue;
      this.#known.set(host, { addresses: [], dueMs: -Infinity });
      void this.refresh();
    }
    return this.withKnown(provider);
  }

  /** Looks up the names that are new, or whose addresses are old. */
  refresh(): Promise<void> {
    return (this.#running ??= this.#lookUpDue().finally(() => (this.#running = undefined)));
  }

  /** One at a time, because each takes one of the few threads that connections to the registry need, too. */
  async #lookUpDue(): Promise<void> {
    let hasChanged = false;
    for (const [name, entry] of this.#known) {
      if (entry.dueMs > this.#clock.monotonicMs()) continue;
      const addresses = await addressesOfMachine(name);
      hasChanged ||= addresses.join() !== entry.addresses.join();
      this.#known.set(name, { addresses, dueMs: this.#clock.monotonicMs() + maxAgeMs });
    }
    if (hasChanged) this.onChange?.();
  }
}

/** A name with several addresses of one family may stand for several machines, so it proves nothing. */
async function addressesOfMachine(name: string): Promise<readonly string[]> {
  const found = await dns.lookup(name, { all: true }).catch(() => []);
  const byFamily = Map.groupBy(new Set(found.map(({ address }) => address)), (address) =>
    isIP(address),
  );
  return [...byFamily.values()].flatMap((all) => (all.length === 1 ? all : [])).sort();
}
