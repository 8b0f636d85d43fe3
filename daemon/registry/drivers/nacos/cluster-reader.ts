// Reads a cluster as one registry. The server in use does not know every application: one that registers over HTTP
// with `/v2` or `/v3` may be listed only by the server that it has called, for as long as it runs.

import type { Clock } from '../../../support/clock.ts';
import type { Result } from '../../result.ts';
import type { NacosApi } from './api.ts';
import { isCopy, keyOf } from './codec.ts';
import type { NacosAddress } from './options.ts';
import type { Stalls } from './stalls.ts';
import {
  locationKey,
  type NacosInstance,
  type ServiceCount,
  type ServiceLocation,
} from './wire.ts';

/** The servers of a cluster agree one or two seconds after a write. A difference that is older is likely to last. */
export const replicationLagMs = 5_000;
/** How often a service is read while the servers disagree. */
const retryIntervalMs = 250;
/** The same while another server lists a copy that we have removed. */
const strayRetryMs = 1_000;
/**
 * Another server may take this long, and three times as long as the one in use. So a server that hangs delays
 * changes by this much, once.
 */
const otherTimeoutMs = 1_000;

/** An application that another server lists, and the one in use does not, or only as unhealthy. */
interface Elsewhere {
  readonly instance: NacosInstance;
  readonly sinceMs: number;
  /** Set once its server has failed to answer. Until then, the application has time to register again. */
  keptUntilMs?: number | undefined;
}

/** Lasts until a read has the server's answer again. */
interface Absence {
  /** The last answer before it. */
  readonly sinceMs: number;
  /** The longest time between two answers, including those that came too late for their read. */
  silentMs: number;
  /** The applications that are kept because of it. */
  readonly kept: Elsewhere[];
}

interface Other {
  readonly address: NacosAddress;
  answeredMs: number;
  absence?: Absence | undefined;
  /** By `keyOf`. */
  readonly lists: Map<string, Elsewhere>;
  /** `away`: nobody waits for it. `asked`: the same, until its current call ends. */
  state: 'answers' | 'away' | 'asked';
}

export interface ClusterReaderOptions {
  readonly api: Pick<NacosApi, 'all' | 'counts' | 'services'>;
  readonly clock: Clock;
  readonly stalls: Pick<Stalls, 'answered' | 'returned' | 'doubt'>;
  /** Returns the servers of the cluster that are not in use. */
  others(): Promise<readonly NacosAddress[]>;
  /** Called if a service has to be read again within this time. */
  readAgain(location: ServiceLocation, withinMs: number): void;
  /**
   * Gets a copy that another server lists, and the one in use does not. The copy is in no result. Resolves with false
   * if its service should be read again.
   */
  onStray(copy: NacosInstance): Promise<boolean>;
}

/** Like `NacosApi`, for all servers together. Only the server in use has to answer. */
export class ClusterReader {
  readonly #options: ClusterReaderOptions;
  readonly #others = new Map<NacosAddress, Other>();
  /** By `keyOf`: applications that only the server in use lists. If it fails, they stay like those of any other. */
  readonly #onlyHere = new Map<string, NacosInstance>();
  /** When the server in use answered the last read. */
  #answeredMs = -Infinity;

  constructor(options: ClusterReaderOptions) {
    this.#options = options;
  }

  /** Number of applications that have been listed only by other servers for some time. */
  get elsewhere(): number {
    const beforeMs = this.#options.clock.monotonicMs() - replicationLagMs;
    const all = [...this.#others.values()].flatMap(({ lists }) => [...lists]);
    return new Set(all.filter(([, { sinceMs }]) => sinceMs <= beforeMs).map(([key]) => key)).size;
  }

  /** Whether every other server has answered its last call. */
  get isComplete(): boolean {
    return [...this.#others.values()].every(({ absence }) => absence === undefined);
  }

  all(project: string): Promise<Result<readonly NacosInstance[]>> {
    return this.#instances(
      (target) => this.#options.api.all(project, target),
      (instance) => instance.project === project,
    );
  }

  services(locations: readonly ServiceLocation[]): Promise<Result<readonly NacosInstance[]>> {
    const keys = new Set(locations.map(locationKey));
    return this.#instances(
      (target) => this.#options.api.services(locations, target),
      (instance) => keys.has(locationKey(instance)),
    );
  }

  /** The text of a count changes with the count of any server, and if one of them goes or comes. */
  async counts(project: string): Promise<Result<readonly ServiceCount[]>> {
    const { own, others } = await this.#ask((target) => this.#options.api.counts(project, target));
    if (!own.ok) return own;
    const counts = new Map<string, ServiceCount>();
    for (const [server, list] of [own.value, ...others.map(({ list }) => list)].entries()) {
      for (const { location, text } of list ?? []) {
        const key = locationKey(location);
        counts.set(key, { location, text: `${counts.get(key)?.text ?? ''} ${server}:${text}` });
      }
    }
    return { ok: true, value: [...counts.values()] };
  }

  /** `covers` returns whether an instance is part of what `read` returns. */
  async #instances(
    read: Read<NacosInstance>,
    covers: (instance: NacosInstance) => boolean,
  ): Promise<Result<readonly NacosInstance[]>> {
    const { own, others } = await this.#ask(read);
    if (!own.ok || others.length === 0) return own;
    const nowMs = this.#options.clock.monotonicMs();
    const here = new Map(own.value.map((instance) => [keyOf(instance), instance]));
    const isElsewhere = (instance: NacosInstance): boolean => {
      const twin = here.get(keyOf(instance));
      return twin === undefined || (instance.healthy && !twin.healthy);
    };
    this.#noteOnlyHere(here, others, covers);
    const value = [...own.value];
    for (const { lists, list = [] } of others) {
      const listed = new Set<string>();
      for (const instance of list.filter(isElsewhere)) {
        const key = keyOf(instance);
        if (!isCopy(instance)) {
          listed.add(key);
          lists.set(key, { instance, sinceMs: lists.get(key)?.sinceMs ?? nowMs });
        } else if (!here.has(key)) void this.#reportStray(instance);
      }
      for (const [key, { instance, sinceMs, keptUntilMs = nowMs }] of lists) {
        if (!covers(instance)) continue;
        const isKept = nowMs < keptUntilMs && isElsewhere(instance);
        if (!isKept && !listed.has(key)) {
          lists.delete(key);
          continue;
        }
        value.push(instance);
        // No push reports when another server catches up, or a lease ends.
        if (isKept || nowMs - sinceMs < replicationLagMs)
          this.#options.readAgain(instance, retryIntervalMs);
      }
    }
    return { ok: true, value };
  }

  #noteOnlyHere(
    here: ReadonlyMap<string, NacosInstance>,
    others: readonly { readonly list: readonly NacosInstance[] | undefined }[],
    covers: (instance: NacosInstance) => boolean,
  ): void {
    for (const [key, instance] of this.#onlyHere) {
      if (covers(instance) && !here.has(key)) this.#onlyHere.delete(key);
    }
    if (others.some(({ list }) => list === undefined)) return;
    const shared = new Set(others.flatMap(({ list = [] }) => list.map(keyOf)));
    for (const [key, instance] of here) {
      if (shared.has(key) || isCopy(instance)) this.#onlyHere.delete(key);
      else this.#onlyHere.set(key, instance);
    }
  }

  /** Returns a server that is not in use. Except at the start, a new one is the one that was in use until now. */
  #otherAt(address: NacosAddress): Other {
    const known = this.#others.get(address);
    if (known !== undefined) return known;
    const sinceMs = this.#options.clock.monotonicMs();
    const other: Other = {
      address,
      lists: new Map(),
      state: 'answers',
      answeredMs: this.#answeredMs,
    };
    for (const [key, instance] of this.#onlyHere) other.lists.set(key, { instance, sinceMs });
    this.#keepApplications(other);
    this.#onlyHere.clear();
    this.#others.set(address, other);
    return other;
  }

  /** Asks the server in use, and then the others. The `list` of one that does not answer is `undefined`. */
  async #ask<T>(read: Read<T>) {
    const { clock } = this.#options;
    const beganMs = clock.monotonicMs();
    const own = await read();
    if (!own.ok) return { own, others: [] };
    const answeredMs = clock.monotonicMs();
    this.#options.stalls.answered();
    const limitMs = otherTimeoutMs + 3 * (answeredMs - beganMs);
    const addresses = await this.#options.others();
    for (const [address, { lists, absence }] of this.#others) {
      if (addresses.includes(address)) continue;
      this.#others.delete(address);
      // It is in use now, so only the informer's wait after the failover keeps what an earlier outage may have lost.
      const kept = [...lists.values()].filter(({ keptUntilMs }) => keptUntilMs !== undefined);
      const ofStall = new Set(absence?.kept);
      if (kept.some((each) => !ofStall.has(each))) this.#options.stalls.doubt();
    }
    const others = addresses.map(async (address) => {
      const other = this.#otherAt(address);
      const list = await this.#askOther(other, () => read({ address }), limitMs);
      return { lists: other.lists, list };
    });
    this.#answeredMs = answeredMs;
    return { own, others: await Promise.all(others) };
  }

  async #askOther<T>(
    other: Other,
    read: Read<T>,
    limitMs: number,
  ): Promise<readonly T[] | undefined> {
    const { clock, stalls } = this.#options;
    if (other.state === 'away') void this.#call(other, read);
    if (other.state !== 'answers') return undefined;
    const late = Promise.withResolvers<undefined>();
    const timer = clock.after(limitMs, () => late.resolve(undefined));
    const list = await Promise.race([this.#call(other, read), late.promise]).finally(() =>
      timer.cancel(),
    );
    if (list === undefined) this.#keepApplications(other);
    else if (other.absence !== undefined) {
      const { sinceMs, silentMs, kept } = other.absence;
      other.absence = undefined;
      if (stalls.returned(sinceMs, silentMs)) {
        for (const each of kept) each.keptUntilMs = undefined;
      }
    }
    return list;
  }

  async #call<T>(other: Other, read: Read<T>): Promise<readonly T[] | undefined> {
    other.state = 'asked';
    const answer = await read().finally(() => (other.state = 'away'));
    if (!answer.ok) return undefined;
    this.#options.stalls.answered(other.address);
    const nowMs = this.#options.clock.monotonicMs();
    const { absence, answeredMs } = other;
    if (absence !== undefined) absence.silentMs = Math.max(absence.silentMs, nowMs - answeredMs);
    other.answeredMs = nowMs;
    other.state = 'answers';
    return answer.value;
  }

  #keepApplications(other: Other): void {
    other.absence ??= { sinceMs: other.answeredMs, silentMs: 0, kept: [] };
    for (const each of other.lists.values()) {
      if (each.keptUntilMs !== undefined) continue;
      each.keptUntilMs = this.#options.clock.monotonicMs() + each.instance.leaseMs;
      other.absence.kept.push(each);
    }
  }

  async #reportStray(copy: NacosInstance): Promise<void> {
    if (!(await this.#options.onStray(copy))) this.#options.readAgain(copy, strayRetryMs);
  }
}

type Read<T> = (target?: { readonly address: NacosAddress }) => Promise<Result<readonly T[]>>;
