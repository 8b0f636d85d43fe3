// Follows a host name in DNS. Open connections never look it up again, so they would stay at its former server.

import { ADDRCONFIG, type LookupAddress } from 'node:dns';
import dns from 'node:dns/promises';
import { isIP, type LookupFunction } from 'node:net';
import { every, systemClock, type Clock, type Timer } from './clock.ts';

const intervalMs = 15_000;
/** Some DNS servers answer with another part of their addresses each time, so one answer does not retire an address. */
const missesToRetire = 3;
/** As in `net.connect`. */
const hints = process.platform === 'win32' ? 0 : ADDRCONFIG;

/** Returns the servers behind a name, if it has several. */
export async function serversBehind(host: string): Promise<readonly LookupAddress[]> {
  if (isLiteral(host)) return [];
  return severalOf(await dns.lookup(host, { all: true, hints }).catch(() => []));
}

/** An IPv4 and an IPv6 address count as one server. */
function severalOf(all: readonly LookupAddress[]): readonly LookupAddress[] {
  const distinct = [...new Map(all.map((each) => [each.address, each])).values()];
  return distinct.filter((one) =>
    distinct.some((other) => other !== one && other.family === one.family),
  );
}

function isLiteral(host: string): boolean {
  return isIP(host.replace(/^\[|\]$/g, '')) !== 0;
}

export class DnsWatch {
  readonly #host: string;
  readonly #moved: (detail: string) => void;
  #timer: Timer | undefined;
  /** In the order in which to try them. `misses` counts the last answers without the address. */
  #known: readonly (LookupAddress & { readonly misses: number })[] = [];
  #resolving: Promise<Error | undefined> | undefined;
  #hasFailed = false;
  #only: LookupAddress | undefined;

  /** `moved` is called when open connections may lead to the wrong server. A failed lookup changes nothing. */
  constructor(host: string, moved: (detail: string) => void, clock: Clock = systemClock) {
    this.#host = host;
    this.#moved = moved;
    if (isLiteral(host)) return;
    this.#timer = every(clock, intervalMs, () => void this.#resolve());
    void this.#resolve();
  }

  /** For `net.connect`. Keeps the order of the addresses, so that all connections reach one server until `moved`. */
  readonly lookup: LookupFunction = (_host, { all }, done) => {
    const isKnown = this.#known.length > 0 && !this.#hasFailed;
    void Promise.resolve(isKnown ? undefined : this.#resolve()).then((error) => {
      const known = this.#only === undefined ? this.#known : [this.#only];
      const [first] = known;
      if (first === undefined) done(error ?? new Error(`${this.#host} has no address`), '');
      else if (all === true) done(null, [...known]);
      else done(null, first.address, first.family);
    });
  };

  /** The server could not be reached, so the next connection asks DNS, and takes its answer at once. */
  expire(): void {
    this.#hasFailed = true;
  }

  /** The address that connections try first. */
  get first(): string | undefined {
    return this.#known[0]?.address;
  }

  get hasSeveral(): boolean {
    return severalOf(this.#known).length > 0;
  }

  /** Goes on to the name's next server. Returns false if it has only one. */
  rotate(): boolean {
    const [first, ...rest] = this.#known;
    if (first === undefined || !this.hasSeveral) return false;
    this.#known = [...rest, first];
    this.#moved(`${this.#host} fails at ${first.address}`);
    return true;
  }

  /** Leads all further connections to this address alone, for a check of that server. */
  pin(only: LookupAddress): void {
    this.#only = only;
    this.#moved(`${this.#host} is tried at ${only.address}`);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #resolve(): Promise<Error | undefined> {
    return (this.#resolving ??= dns
      .lookup(this.#host, { all: true, hints })
      .then(
        (found) => this.#update(found),
        (error: unknown) => error as Error,
      )
      .finally(() => (this.#resolving = undefined)));
  }

  #update(found: readonly LookupAddress[]): undefined {
    const limit = this.#hasFailed ? 1 : missesToRetire;
    this.#hasFailed = false;
    const all = new Map(
      this.#known.map((each) => [each.address, { ...each, misses: each.misses + 1 }]),
    );
    for (const each of found) all.set(each.address, { ...each, misses: 0 });
    this.#known = [...all.values()].filter(({ misses }) => misses < limit);
    if (this.#known.length === all.size || this.#timer === undefined) return;
    this.#moved(`${this.#host} now points to ${found.map(({ address }) => address).join(', ')}`);
  }
}
