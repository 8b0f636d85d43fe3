// Which port belongs to which endpoint of another site. Consumers cache addresses, so a port only goes to another
// service after it has rested.

import * as z from 'zod';
import type { CallDestination } from '../../model/calls.ts';
import { hasPort, type PortRange } from '../../model/dial-policy.ts';
import { offeredPrefix, type LeaderValues } from '../../store/leader-values.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import type { OwnedPort, RoutePort } from '../rules/routed-copy.ts';

const restMs = 3_600_000;
/** How many ports a lost table is assumed to have given out above the highest one that is known. */
const lostMargin = 100;
const addressKey = 'address';
const ownKey = 'own';
const moveKey = 'move';

const entryShape = z.object({
  /** Empty if it is not known. */
  owner: z.string(),
  /** `RoutePort.group`. */
  group: z.number().optional(),
  to: z.object({ site: z.string(), target: z.string() }).optional(),
  /** Since when no copy has had it, in milliseconds since 1970. */
  freedMs: z.number().optional(),
  /** Its owner at the old site of a move. It leads where the present port of that owner does. */
  follows: z.string().optional(),
  /** Its owner needs another port. */
  isGivenUp: z.boolean().optional(),
});
export type PortEntry = Readonly<z.output<typeof entryShape>>;

export class PortTable {
  readonly #values: LeaderValues;
  readonly #range: PortRange;
  readonly #clock: Clock;
  readonly #entries = new Map<number, PortEntry>();
  readonly #byOwner = new Map<string, number>();
  /** A `draft` is only stored once it is open, so that no replica on this machine binds it first. */
  readonly #unsaved = new Map<number, 'draft' | 'saving'>();
  /** When each port was freed, so that setting the clock neither ends nor extends its rest. */
  readonly #freed = new WeakMap<PortEntry, Moment>();

  constructor(values: LeaderValues, range: PortRange, clock: Clock) {
    this.#values = values;
    this.#range = range;
    this.#clock = clock;
    this.load();
  }

  get entries(): ReadonlyMap<number, PortEntry> {
    return this.#entries;
  }
  get isOpen(): boolean {
    return this.#values.isOpen;
  }
  /** The leader's host. */
  get address(): string | undefined {
    return this.#values.all.get(addressKey);
  }
  set address(host: string | undefined) {
    this.#values.put(addressKey, host);
  }

  /** `CallAddress.ownership`. */
  get ownership(): string | undefined {
    return this.#values.all.get(ownKey);
  }
  set ownership(text: string | undefined) {
    this.#values.put(ownKey, text);
  }

  /** Reads the stored table. A leader also merges the one that a single syncer has brought along. */
  load(): void {
    this.#entries.clear();
    this.#byOwner.clear();
    for (const [port, step] of this.#unsaved) if (step === 'draft') this.#unsaved.delete(port);
    const offers: [string, string][] = [];
    for (const [key, text] of this.#values.all) {
      if (/^\d+$/.test(key)) this.#enter(Number(key), readEntry(text));
      else if (this.isOpen && key.startsWith(offeredPrefix)) offers.push([key, text]);
    }
    for (const [key, text] of offers) {
      const port = Number(key.slice(offeredPrefix.length));
      const entry = readEntry(text);
      if (port > 0 && (this.#entries.get(port)?.owner ?? '') === '') {
        this.#set(port, this.#byOwner.has(entry.owner) ? { ...entry, isGivenUp: true } : entry);
      }
      this.#values.put(key, undefined);
    }
  }

  /** Returns 0 if it has none. */
  portOf(owner: string): number {
    const port = this.#byOwner.get(owner) ?? 0;
    return this.#entries.get(port)?.freedMs === undefined ? port : 0;
  }
  isSaved(port: number): boolean {
    return port !== 0 && !this.#unsaved.has(port);
  }
  /** Whether a consumer may still call it. */
  isInUse(entry: PortEntry): boolean {
    if (entry.freedMs === undefined) return true;
    return (this.#freed.get(entry) ?? new Moment(this.#clock, entry.freedMs)).agoMs < restMs;
  }

  /** Returns the ports that a new owner may get: those that were never used, and then the one that has rested longest. */
  free(): number[] {
    const ports: number[] = [];
    const parity = this.#parity();
    for (let port = this.#range.from; port <= this.#range.to; port += 1) {
      const entry = this.#entries.get(port);
      const isOurs = parity === undefined || port % 2 === parity;
      if (isOurs && (entry === undefined || !this.isInUse(entry))) ports.push(port);
    }
    const freedMs = (port: number): number => this.#entries.get(port)?.freedMs ?? -1;
    return ports.sort((one, other) => freedMs(one) - freedMs(other));
  }

  /** Returns the resting ports that their own service may get, by group and the oldest first. `wanted` owners keep theirs. */
  reusable(wanted: ReadonlySet<string>): ReadonlyMap<number | undefined, number[]> {
    const resting = [...this.#entries]
      .filter(([, entry]) => entry.freedMs !== undefined && this.isInUse(entry))
      .filter(([, { owner, isGivenUp }]) => isGivenUp !== true && !wanted.has(owner))
      .sort(([, one], [, other]) => (one.freedMs ?? 0) - (other.freedMs ?? 0))
      .map(([port]) => port);
    return Map.groupBy(resting, (port) => this.#entries.get(port)?.group);
  }

  /** Whether it has a port, or gets back the one that it had. */
  isServed(owner: string): boolean {
    const entry = this.#entries.get(this.#byOwner.get(owner) ?? 0);
    return entry !== undefined && this.isInUse(entry);
  }

  /** Gives an owner a port, if necessary one out of `free`: its former one, or else the first. */
  claim(
    { owner, group }: Pick<RoutePort, 'owner' | 'group'>,
    to: CallDestination,
    free: number[],
  ): void {
    const former = this.#byOwner.get(owner) ?? 0;
    if (this.isServed(owner)) {
      this.#set(former, { owner, group, to });
      return;
    }
    const [port] = free.splice(Math.max(0, free.indexOf(former)), 1);
    if (port === undefined) return;
    if (port !== former) this.#change(former, { isGivenUp: true });
    this.#unsaved.set(port, 'draft');
    this.#set(port, { owner, group, to });
  }

  /** Enters the ports that copies in the registry have. Returns whether the table lacked any. */
  adopt(stamped: readonly OwnedPort[]): boolean {
    const isKnown = ({ local, owner }: OwnedPort): boolean =>
      this.#entries.get(local)?.owner === owner;
    const confirmed = new Set(stamped.filter(isKnown).map(({ local }) => local));
    for (const port of confirmed) this.#change(port, { freedMs: undefined });
    const before = confirmed.size;
    for (const { local, owner } of stamped) {
      if (confirmed.has(local)) continue;
      confirmed.add(local);
      this.#change(this.#byOwner.get(owner) ?? 0, { isGivenUp: true });
      this.#unsaved.delete(local);
      this.#set(local, { owner });
    }
    return confirmed.size > before;
  }

  /** Rests the ports that a table which was lost at `lostMs` may have freed. They are given out in ascending order. */
  restUnknown(lostMs: number): void {
    const resting = { owner: '', freedMs: lostMs };
    if (!this.isInUse(resting)) return;
    const { from: first, to: last } = this.#range;
    let highest = first - 1;
    for (const [port, { owner }] of this.#entries) {
      if (owner !== '' && port <= last) highest = Math.max(highest, port);
    }
    const limit = highest + Math.min(lostMargin, (last - highest) / 2);
    for (let port = first; port <= limit; port += 1) {
      const entry = this.#entries.get(port);
      if (entry === undefined || (entry.freedMs ?? Infinity) < lostMs) this.#set(port, resting);
    }
  }

  /** Gives up the ports that another program has, and those outside the range. */
  giveUp(isTaken: (port: number) => boolean): void {
    for (const port of this.#byOwner.values()) {
      if (hasPort(this.#range, port) && !isTaken(port)) continue;
      this.#unsaved.delete(port);
      this.#change(port, { isGivenUp: true });
    }
  }

  /** The port stays with its copy, but leads nowhere. */
  disconnect(port: number): void {
    this.#change(port, { to: undefined });
  }

  /** Takes the ports that follow one of `used` into use, and returns them. */
  keepFollowers(used: ReadonlySet<number>): readonly number[] {
    const ports = [...this.#entries].flatMap(([port, entry]) =>
      entry.follows !== undefined &&
      this.isInUse(entry) &&
      hasPort(this.#range, port) &&
      used.has(this.#byOwner.get(entry.follows) ?? -1)
        ? port
        : [],
    );
    for (const port of ports) this.#change(port, { freedMs: undefined });
    return ports;
  }

  /** Returns whether there were any. */
  freeAllBut(kept: ReadonlySet<number>): boolean {
    const unused = [...this.#entries].filter(
      ([port, { freedMs }]) => freedMs === undefined && !kept.has(port),
    );
    for (const [port] of unused) this.#change(port, { freedMs: this.#clock.nowMs() });
    return unused.length > 0;
  }

  /** Deletes everything, unless a port is in use. */
  clearIfRested(): void {
    if ([...this.#entries.values()].some((entry) => this.isInUse(entry))) return;
    for (const key of this.#values.all.keys()) this.#values.put(key, undefined);
    this.load();
  }

  /** Stores the new ports that are open. Resolves with whether there were any, and they are saved now. */
  async save(isOpen: (port: number) => boolean): Promise<boolean> {
    const ports = [...this.#unsaved.keys()].filter(isOpen);
    for (const port of ports) {
      this.#unsaved.set(port, 'saving');
      this.#change(port, {});
    }
    if (ports.length === 0 || !(await this.#values.stored())) return false;
    for (const port of ports) if (this.#unsaved.get(port) === 'saving') this.#unsaved.delete(port);
    return true;
  }

  /**
   * The two daemons of a move share a machine, and one may be down while its copies are called. So one gives out even
   * ports and the other odd ones, until those have rested after the move.
   */
  setParity(parity: 0 | 1 | undefined): void {
    const stored = this.#values.all.get(moveKey);
    if (parity !== undefined) this.#values.put(moveKey, String(parity));
    else if (stored?.includes(' ') === false)
      this.#values.put(moveKey, `${stored} ${this.#clock.nowMs()}`);
  }

  #parity(): number | undefined {
    const [parity, endedMs] = this.#values.all.get(moveKey)?.split(' ').map(Number) ?? [];
    return this.isInUse({ owner: '', freedMs: endedMs }) ? parity : undefined;
  }

  #change(port: number, change: Partial<PortEntry>): void {
    const entry = this.#entries.get(port);
    if (entry !== undefined) this.#set(port, { ...entry, ...change });
  }

  #set(port: number, entry: PortEntry): void {
    this.#enter(port, entry);
    if (this.#unsaved.get(port) !== 'draft') this.#values.put(String(port), JSON.stringify(entry));
  }

  #enter(port: number, entry: PortEntry): void {
    const former = this.#entries.get(port) ?? { owner: '' };
    if (this.#byOwner.get(former.owner) === port) this.#byOwner.delete(former.owner);
    if (entry.freedMs !== undefined) {
      const known = former.freedMs === entry.freedMs ? this.#freed.get(former) : undefined;
      this.#freed.set(entry, known ?? Moment.stored(this.#clock, entry.freedMs));
    }
    this.#entries.set(port, entry);
    if (entry.owner !== '' && entry.isGivenUp !== true) this.#byOwner.set(entry.owner, port);
  }
}

/** An unreadable entry is in use by an unknown owner, so it rests unless a copy has it. */
function readEntry(text: string): PortEntry {
  try {
    return entryShape.parse(JSON.parse(text));
  } catch {
    return { owner: '' };
  }
}

/** Returns what the successor of a site stores for a port of the old site, given what it has itself. */
export function inheritedPort(old: string, own: string | undefined): string {
  const { owner, follows = owner, freedMs } = readEntry(old);
  const isOwnNewer =
    own !== undefined && (readEntry(own).freedMs ?? Infinity) >= (freedMs ?? Infinity);
  return isOwnNewer
    ? own
    : JSON.stringify({ owner: '', freedMs, ...(follows !== '' && { follows }) });
}
