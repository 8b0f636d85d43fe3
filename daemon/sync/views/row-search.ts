// Searches up to 150,000 rows by text, fast enough for every keystroke. The searchable text of unchanged rows is
// cached in lower case as one long string per service, so that a single `indexOf` skips most of them.

import type { Clock, Timer } from '../../support/clock.ts';
import type { Steps } from '../../support/steps.ts';
import { namesOf } from '../rules/dubbo-names.ts';
import type { InstanceRow } from '../types.ts';

/** Rows that are cached together, such as the native instances of a service. */
export interface RowBlock {
  /** What the rows are made from. Together with `revision` it identifies them. */
  readonly of: object;
  /** Grows when the rows change. */
  readonly revision: number;
  readonly rows: () => readonly InstanceRow[];
}

/** Consecutive rows of one service. */
interface Run {
  /** The text of the service; a match there finds all rows. */
  readonly shared: string;
  /** The texts of the single rows, joined. */
  readonly own: string;
  /** Where each row's text ends in `own`. */
  readonly ends: readonly number[];
}

/** The cache takes about 150 bytes per instance, and is dropped this long after the last listing. */
const keptMs = 60_000;
/** Listed rows are indexed in the background, in slices of this length. */
const sliceMs = 5;
const restMs = 5;
/** Between two fields. */
const separator = '\n';

export class RowSearch {
  readonly #clock: Clock;
  #cached = new WeakMap<object, { readonly revision: number; readonly runs: readonly Run[] }>();
  #forgetting: Timer | undefined;
  readonly #ahead = new Map<object, RowBlock>();
  #isReading = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns a function that picks the rows of a block with `text` in a name, id or address, ignoring case. */
  picking(text: string): (block: RowBlock) => readonly InstanceRow[] {
    this.#keep();
    if (text === '') {
      return (block) => {
        this.#readLater(block);
        return block.rows();
      };
    }
    const wanted = text.toLowerCase();
    return (block) => pick(block.rows, positionsOf(wanted, this.#runsOf(block)));
  }

  /** Takes one step for each block that has to be read. */
  *index(blocks: Iterable<RowBlock>): Steps<void> {
    this.#keep();
    for (const block of blocks) {
      if (this.#cached.get(block.of)?.revision === block.revision) continue;
      this.#runsOf(block);
      yield;
    }
  }

  #keep(): void {
    this.#forgetting?.cancel();
    this.#forgetting = this.#clock.after(keptMs, () => (this.#cached = new WeakMap()));
  }

  /** Indexes a listed block in the background: the next thing that people do with a list is search it. */
  #readLater(block: RowBlock): void {
    if (this.#cached.get(block.of)?.revision === block.revision) return;
    this.#ahead.set(block.of, block);
    if (this.#isReading) return;
    this.#isReading = true;
    this.#clock.after(restMs, () => this.#readAhead());
  }

  #readAhead(): void {
    const untilMs = this.#clock.monotonicMs() + sliceMs;
    for (const [of, block] of this.#ahead) {
      this.#ahead.delete(of);
      // If the block has changed since, its revision is outdated, and the next search indexes it again.
      this.#runsOf(block);
      if (this.#clock.monotonicMs() >= untilMs) break;
    }
    this.#isReading = this.#ahead.size > 0;
    if (this.#isReading) this.#clock.after(restMs, () => this.#readAhead());
  }

  #runsOf({ of, revision, rows }: RowBlock): readonly Run[] {
    const cached = this.#cached.get(of);
    if (cached?.revision === revision) return cached.runs;
    const runs = readRuns(rows());
    this.#cached.set(of, { revision, runs });
    return runs;
  }
}

function pick(rows: RowBlock['rows'], positions: readonly number[]): readonly InstanceRow[] {
  const all = positions.length === 0 ? [] : rows();
  return positions.flatMap((position) => all[position] ?? []);
}

function positionsOf(wanted: string, runs: readonly Run[]): readonly number[] {
  const positions: number[] = [];
  if (wanted.includes(separator)) return positions;
  let first = 0;
  for (const { shared, own, ends } of runs) {
    if (shared.includes(wanted)) for (const at of ends.keys()) positions.push(first + at);
    else {
      let row = 0;
      for (let at = own.indexOf(wanted); at !== -1; at = own.indexOf(wanted, ends[row - 1])) {
        while ((ends[row] ?? Infinity) <= at) row += 1;
        positions.push(first + row);
        row += 1;
      }
    }
    first += ends.length;
  }
  return positions;
}

function readRuns(rows: Iterable<InstanceRow>): readonly Run[] {
  const runs: Run[] = [];
  let before: InstanceRow | undefined;
  let texts: string[] = [];
  for (const row of rows) {
    if (before !== undefined && !isOfSameService(row, before)) {
      runs.push(runOf(before, texts));
      texts = [];
    }
    before = row;
    texts.push(ownText(row));
  }
  if (before !== undefined) runs.push(runOf(before, texts));
  return runs;
}

function runOf({ key, instance, originServiceId }: InstanceRow, texts: readonly string[]): Run {
  const shared = [...namesOf(key), key.app, instance.serviceId, originServiceId].join(separator);
  const whole = texts.join('');
  const own = whole.toLowerCase();
  // Some letters (İ) become longer in lower case, which moves the ends of the rows.
  const isAsLong = own.length === whole.length;
  let end = 0;
  const ends = texts.map((text) => (end += isAsLong ? text.length : text.toLowerCase().length));
  return { shared: shared.toLowerCase(), own, ends };
}

function isOfSameService(row: InstanceRow, other: InstanceRow): boolean {
  return (
    row.key === other.key &&
    row.instance.serviceId === other.instance.serviceId &&
    row.originServiceId === other.originServiceId
  );
}

function ownText({ instance, originInstanceId }: InstanceRow): string {
  let text = instance.instanceId + separator + instance.hostName + separator;
  for (const endpoint of instance.endpoints) text += endpoint + separator;
  return originInstanceId === instance.instanceId ? text : text + originInstanceId + separator;
}
