// Chooses the server of a registry that is in use, for every kind and transport.

import type { LookupFunction } from 'node:net';
import { systemClock, type Clock, type Timer } from '../../support/clock.ts';
import { DnsWatch, serversBehind } from '../../support/dns-watch.ts';
import type { BadServer } from '../driver.ts';
import { faultOf, type Fault } from './fault.ts';
import { HealthChecks, type HealthCheck } from './health-checks.ts';
import { WriteTimes } from './write-times.ts';

/** The wait before a second move for the same kind of fault. It doubles with each further one. */
const firstHoldMs = 10_000;
const moveMemoryMs = 600_000;
/** No check shows the end of a fault that only calls have met, so it is reported for this long. */
const reportMs = 300_000;
/** One failed write may be the fault of its content. */
const writeErrorsToLeave = 2;
/** The addresses of a name are checked one after the other, so none gets the whole timeout of a request. */
const addressCheckMs = 4_000;
const slowWrites: Fault = { kind: 'slow', detail: '' };
const ignoredWrites: Fault = { kind: 'ignored', detail: '' };

export interface ServerSetOptions<Address> {
  /** The first one is used first. */
  readonly addresses: readonly [Address, ...Address[]];
  /** Returns the URL of a server, without a login. */
  readonly nameOf: (address: Address) => string;
  /** Another server is in use now. Calls and watches at the former one have to end. */
  left(address: Address, fault: Fault): void;
  /** The name of a server leads elsewhere now. Its connections have to be closed. */
  repointed(address: Address, detail: string): void;
  readonly clock?: Clock | undefined;
}

/** What `assembleDriver` needs of the servers. */
export interface MonitoredServers {
  start(): void;
  bad(): readonly BadServer[];
  /** See `BuiltInFeatures.writeIgnored`. */
  writeIgnored(agoMs: number): void;
  /** Checks each server once, and each address of its name. Only without `start`. */
  checkOnce(): Promise<readonly BadServer[]>;
}

export class ServerSet<Address> {
  readonly #options: ServerSetOptions<Address>;
  readonly #clock: Clock;
  readonly #names = new Map<Address, DnsWatch>();
  /** Why and when calls have made us leave a server. */
  readonly #left = new Map<Address, { readonly fault: Fault; readonly atMs: number }>();
  /** The same for the addresses of a name, by what people see of them. */
  readonly #leftOfName = new Map<string, { readonly fault: Fault; readonly atMs: number }>();
  readonly #writeTimes: WriteTimes<Address>;
  #moves: { readonly kind: Fault['kind']; readonly atMs: number }[] = [];
  #current: Address;
  #writeErrors = 0;
  #checks: HealthChecks<Address> | undefined;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(options: ServerSetOptions<Address>) {
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.#writeTimes = new WriteTimes(this.#clock);
    [this.#current] = options.addresses;
  }

  get current(): Address {
    return this.#current;
  }

  /** Returns the servers that are not in use: first those that pass their checks, and of those the last to fail last. */
  others(): readonly Address[] {
    const leftMs = (address: Address): number => this.#left.get(address)?.atMs ?? -1;
    return this.#options.addresses
      .filter((address) => address !== this.#current)
      .sort(
        (a, b) => Number(this.#hasPassed(b)) - Number(this.#hasPassed(a)) || leftMs(a) - leftMs(b),
      );
  }

  /** Returns the server to try after a call has met this fault. None if such moves have not helped lately. */
  replacementFor(
    { kind }: Fault,
    isBetter: (address: Address) => boolean = () => true,
  ): Address | undefined {
    if (this.#isOnHold(kind)) return undefined;
    return this.others().find((each) => this.#hasPassed(each) && isBetter(each));
  }

  /** Whether a call to this server, which is not in use, would only wait for its timeout. */
  hangs(address: Address): boolean {
    return address !== this.#current && this.#checks?.hangs(address) === true;
  }

  isStale(address: Address): boolean {
    return this.#checks?.faultOf(address)?.kind === 'stale';
  }

  /** Does nothing if `from` was left already, because many calls meet the same fault. */
  move(from: Address, to: Address, fault: Fault): void {
    if (from !== this.#current || from === to) return;
    this.#left.set(from, { fault, atMs: this.#clock.monotonicMs() });
    this.#left.delete(to);
    this.#countMove(fault.kind);
    this.#current = to;
    this.#options.left(from, fault);
  }

  /** A read or a connection has failed. The server's name may have other addresses. */
  failed(address: Address, fault: Fault): void {
    const { kind } = fault;
    const name = this.#names.get(address);
    name?.expire();
    // A connection tries all addresses of a name by itself.
    if (kind === 'unreachable' || this.#isOnHold(kind)) return;
    const former = name?.first;
    if (name?.rotate() !== true) return;
    this.#countMove(kind);
    this.#leftOfName.set(this.#nameAt(address, former), { fault, atMs: this.#clock.monotonicMs() });
    this.#leftOfName.delete(this.#nameAt(address, name.first));
  }

  /** Measures a write. Returns the function to call when it has ended in any way. */
  beginWrite(address: Address): () => void {
    const end = this.#writeTimes.begin(address);
    return () => {
      if (end(address === this.#current))
        this.#leave(slowWrites, (each) => !this.#writeTimes.isSlow(each));
    };
  }

  /** Takes the result of a write. It cannot be repeated to try another server, so that is chosen by its checks. */
  wrote(address: Address, fault: Fault | undefined): void {
    if (address !== this.#current) return;
    this.#writeErrors = fault === undefined ? 0 : this.#writeErrors + 1;
    if (fault === undefined || (fault.kind !== 'silent' && this.#writeErrors < writeErrorsToLeave))
      return;
    this.#leave({ kind: 'writes', detail: fault.detail });
  }

  /** Returns the `lookup` for connections to a server, whose name is followed in DNS from now on. */
  lookupOf(address: Address): LookupFunction {
    return this.#watchOf(address).lookup;
  }

  #watchOf(address: Address): DnsWatch {
    let name = this.#names.get(address);
    if (name === undefined) {
      const { hostname } = new URL(this.#options.nameOf(address));
      name = new DnsWatch(
        hostname,
        (detail) => this.#options.repointed(address, detail),
        this.#clock,
      );
      this.#names.set(address, name);
      if (this.#isStopped) name.stop();
    }
    return name;
  }

  /** Adds the health check of a kind. Without one, servers are judged by calls alone. */
  monitoredBy(check: HealthCheck<Address>): MonitoredServers {
    const checks = (this.#checks = new HealthChecks(this.#options.addresses, check, this.#clock));
    const run = async (): Promise<void> => {
      // With one server there is nothing to choose, and the reads show its state.
      if (this.others().length > 0 || this.#names.get(this.#current)?.hasSeveral === true) {
        await checks.runRound();
        if (!this.#isStopped) this.#actOn(checks);
      }
      if (!this.#isStopped) this.#timer = this.#clock.after(checks.pauseMs, () => void run());
    };
    return {
      start: () => void run(),
      bad: () => this.#bad(),
      writeIgnored: (agoMs) => {
        // A write from before the last move may have gone to the former server.
        const movedMs = this.#moves.at(-1)?.atMs ?? -Infinity;
        if (this.#clock.monotonicMs() - agoMs >= movedMs) this.#leave(ignoredWrites);
      },
      checkOnce: () => this.#checkOnce(check),
    };
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    for (const name of this.#names.values()) name.stop();
  }

  /** Leaves the server in use, or else the present address of its name. */
  #leave(fault: Fault, isBetter?: (address: Address) => boolean): void {
    const next = this.replacementFor(fault, isBetter);
    if (next === undefined) this.failed(this.#current, fault);
    else this.move(this.#current, next, fault);
  }

  async #checkOnce(check: HealthCheck<Address>): Promise<readonly BadServer[]> {
    const { addresses, nameOf } = this.#options;
    const behind = await Promise.all(
      addresses.map((each) => serversBehind(new URL(nameOf(each)).hostname)),
    );
    const single = addresses.filter((_, at) => behind[at]?.length === 0);
    const checks = new HealthChecks(single, check, this.#clock);
    const round = checks.runRound();
    const bad = addresses.map(async (address, at) => {
      const faults = new Map<string, Fault | undefined>();
      for (const each of behind[at] ?? []) {
        this.#watchOf(address).pin(each);
        faults.set(
          this.#nameAt(address, each.address),
          await this.#faultWithinLimit(check(address)),
        );
      }
      await round;
      faults.set(nameOf(address), checks.lastFaultOf(address));
      return [...faults].flatMap(([name, fault]) =>
        fault === undefined ? [] : { address: name, ...fault, isPast: false },
      );
    });
    return (await Promise.all(bad)).flat();
  }

  #faultWithinLimit(checked: ReturnType<HealthCheck<Address>>): Promise<Fault | undefined> {
    return new Promise((resolve) => {
      const detail = `no answer within ${addressCheckMs} ms`;
      const timer = this.#clock.after(addressCheckMs, () => resolve({ kind: 'silent', detail }));
      void checked
        .then(
          (result) => resolve(result.ok ? undefined : faultOf(result.error)),
          (error: unknown) => resolve({ kind: 'errors', detail: String(error) }),
        )
        .finally(() => timer.cancel());
    });
  }

  #nameAt(address: Address, ip: string | undefined): string {
    return `${this.#options.nameOf(address)} (${ip})`;
  }

  #actOn(checks: HealthChecks<Address>): void {
    const fault = checks.faultOf(this.#current);
    if (fault !== undefined) {
      // Our own load can make any server slow, and two that differ can each look stale.
      const isRelative = fault.kind === 'slow' || fault.kind === 'stale';
      const next = isRelative
        ? this.replacementFor(fault)
        : this.others().find((each) => this.#hasPassed(each));
      if (next === undefined) this.failed(this.#current, fault);
      else this.move(this.#current, next, fault);
    }
    for (const [address, left] of this.#left) {
      const isBack = left.fault.kind === 'unreachable' && this.#hasPassed(address);
      if (isBack || checks.faultOf(address) !== undefined) this.#left.delete(address);
    }
  }

  #bad(): readonly BadServer[] {
    const { addresses, nameOf } = this.#options;
    // If all checks fail, the cause is not one server, and the registry's condition has it.
    const hasSound = addresses.some((each) => this.#hasPassed(each));
    const ofNames = [...this.#leftOfName].flatMap(([address, { fault, atMs }]): BadServer[] =>
      this.#clock.monotonicMs() - atMs < reportMs ? [{ address, ...fault, isPast: true }] : [],
    );
    const ofServers = addresses.flatMap((each): BadServer[] => {
      const address = nameOf(each);
      const fault = this.#checks?.faultOf(each);
      if (fault !== undefined)
        return hasSound || fault.kind === 'stale' ? [{ address, ...fault, isPast: false }] : [];
      const left = this.#left.get(each);
      const isRecent = left !== undefined && this.#clock.monotonicMs() - left.atMs < reportMs;
      return isRecent ? [{ address, ...left.fault, isPast: true }] : [];
    });
    return [...ofServers, ...ofNames];
  }

  #hasPassed(address: Address): boolean {
    return this.#checks?.lastFaultOf(address) === undefined;
  }

  #countMove(kind: Fault['kind']): void {
    const atMs = this.#clock.monotonicMs();
    this.#moves = [
      ...this.#moves.filter((each) => atMs - each.atMs < moveMemoryMs),
      { kind, atMs },
    ];
    this.#writeErrors = 0;
  }

  #isOnHold(kind: Fault['kind']): boolean {
    const nowMs = this.#clock.monotonicMs();
    const moves = this.#moves.filter(
      (each) => each.kind === kind && nowMs - each.atMs < moveMemoryMs,
    );
    return nowMs - (moves.at(-1)?.atMs ?? -Infinity) < firstHoldMs * 2 ** (moves.length - 1);
  }
}
