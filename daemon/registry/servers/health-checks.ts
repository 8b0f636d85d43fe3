// Sends the same cheap request to every server of a registry, and compares the answers. A server is slow or stale only
// beside another one.

import type { Clock } from '../../support/clock.ts';
import { badAnswer, type Result } from '../result.ts';
import { faultOf, type Fault } from './fault.ts';

/** What an answer says about the age of a server's data. A kind gives what it has. */
export interface Freshness {
  /** Grows with every write to the cluster. */
  readonly revision?: number | undefined;
  /** The number of entries, where there is no revision. */
  readonly size?: number | undefined;
  /** The check itself has found a change that this server has missed. */
  readonly isBehind?: boolean;
}

/** Asks one server for something that needs its store and its leader. It must end after the timeout of a request. */
export type HealthCheck<Address> = (address: Address) => Promise<Result<Freshness>>;

const intervalMs = 8_000;
const confirmationIntervalMs = 2_000;
/** Checks take at most this share of a server's time. */
const maxShare = 0.02;
/** A fault counts after this many rounds in a row, so a pause for garbage collection or an election does not. */
const roundsToFail = 3;

/** A server is slow if it needs longer than this, given the time of the fastest one. */
const slowMs = (fastestMs: number): number => 1_000 + 4 * fastestMs;

interface Server<Address> {
  readonly address: Address;
  pending?: Promise<void> | undefined;
  last?: { readonly result: Result<Freshness>; readonly tookMs: number };
  /** Its last answer that came in time. */
  data: Freshness;
  /** The round in which `data.size` last changed. */
  resizedIn: number;
  fault?: Fault | undefined;
  failedRounds: number;
}

export class HealthChecks<Address> {
  readonly #servers: readonly Server<Address>[];
  readonly #check: HealthCheck<Address>;
  readonly #clock: Clock;
  #round = 0;
  #fastestMs = 0;

  constructor(addresses: readonly Address[], check: HealthCheck<Address>, clock: Clock) {
    this.#servers = addresses.map((address) => ({
      address,
      data: {},
      resizedIn: 0,
      failedRounds: 0,
    }));
    this.#check = check;
    this.#clock = clock;
  }

  /** The time until the next round. */
  get pauseMs(): number {
    const isUnclear = this.#servers.some(
      ({ fault, failedRounds }) => fault && failedRounds < roundsToFail,
    );
    if (isUnclear) return confirmationIntervalMs;
    return Math.min(2 * intervalMs, Math.max(intervalMs, this.#fastestMs / maxShare));
  }

  /** Returns the confirmed fault of a server. */
  faultOf(address: Address): Fault | undefined {
    const server = this.#serverAt(address);
    return server && server.failedRounds >= roundsToFail ? server.fault : undefined;
  }

  /** Returns what the last round has found wrong with a server. */
  lastFaultOf(address: Address): Fault | undefined {
    return this.#serverAt(address)?.fault;
  }

  /** Whether a server has failed, and its last check got no answer at all. */
  hangs(address: Address): boolean {
    const result = this.#serverAt(address)?.last?.result;
    const isSilent = result?.ok === false && faultOf(result.error).kind === 'silent';
    return isSilent && this.faultOf(address) !== undefined;
  }

  async runRound(): Promise<void> {
    await this.#askAll();
    this.#round += 1;
    // The servers are asked at slightly different moments, so revisions are compared with those of the round before.
    const sound = this.#servers.filter(({ fault }) => fault === undefined);
    const revisions = new Map(sound.map((each) => [each, each.data.revision ?? 0]));
    const failures = new Map(this.#servers.map((each) => [each, this.#takeAnswer(each)]));
    const answering = sound.filter((each) => failures.get(each) === undefined);
    for (const server of this.#servers) {
      const { revision = Infinity, isBehind = false } = server.data;
      const isAhead = (other: Server<Address>): boolean =>
        revision < Math.min(revisions.get(other) ?? 0, other.data.revision ?? 0) ||
        hasMissedResize(server, other);
      const isStale = isBehind || answering.some(isAhead);
      server.fault = failures.get(server) ?? (isStale ? { kind: 'stale', detail: '' } : undefined);
      server.failedRounds = server.fault === undefined ? 0 : server.failedRounds + 1;
    }
  }

  /** Does not wait for slow servers. Their checks go on, and are not sent again meanwhile. */
  async #askAll(): Promise<void> {
    const deadline = Promise.withResolvers<undefined>();
    let isFirst = true;
    const ask = async (server: Server<Address>): Promise<void> => {
      const beganMs = this.#clock.monotonicMs();
      const result = await this.#check(server.address).catch(
        (error: unknown) => ({ ok: false, error: badAnswer(String(error)) }) as const,
      );
      const tookMs = this.#clock.monotonicMs() - beganMs;
      server.last = { result, tookMs };
      server.pending = undefined;
      if (!result.ok || !isFirst) return;
      isFirst = false;
      this.#fastestMs = tookMs;
      this.#clock.after(slowMs(tookMs) - tookMs, () => deadline.resolve(undefined));
    };
    const all = this.#servers.map((server) => (server.pending ??= ask(server)));
    await Promise.race([Promise.all(all), deadline.promise]);
  }

  /** Keeps a server's answer of this round, or returns why there is none. */
  #takeAnswer(server: Server<Address>): Fault | undefined {
    const { pending, last } = server;
    if (last?.result.ok === false) return faultOf(last.result.error);
    if (pending !== undefined || last === undefined || last.tookMs > slowMs(this.#fastestMs))
      return { kind: 'slow', detail: '' };
    const data = last.result.value;
    if (data.size !== (server.data.size ?? data.size)) server.resizedIn = this.#round;
    server.data = data;
    return undefined;
  }

  #serverAt(address: Address): Server<Address> | undefined {
    return this.#servers.find((each) => each.address === address);
  }
}

/** Whether only `other` has changed its size. One that has lost most of its entries is not ahead. */
function hasMissedResize(server: Server<unknown>, other: Server<unknown>): boolean {
  const [own, theirs] = [server.data.size, other.data.size];
  if (own === undefined || theirs === undefined || own === theirs || theirs * 2 < own) return false;
  return other.resizedIn > server.resizedIn || server.fault?.kind === 'stale';
}
