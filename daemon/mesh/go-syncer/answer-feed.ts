// Feeds the whole answers of a Go syncer to the engine, as a snapshot and the changes since.

import { randomUUID } from 'node:crypto';
import { splitRecordKey } from '../../model/records.ts';
import type { ImportSink, Position, RemovalProof } from '../../model/records.ts';
import { withoutVersion, serviceKeyText } from '../../model/service.ts';
import type { Clock } from '../../support/clock.ts';
import { recordsOf, type Native } from './decode.ts';

/** A Go syncer does not say how its registry is, and repeats its last answer while that is away. */
const health = { state: 'healthy', reason: '', isUnmeasurable: true } as const;

/** A loss is measured against this many earlier answers, because leases do not all expire between two of them. */
const comparedAnswers = 3;

/** The number of instances for each name of a service, in all its versions. */
type Counts = ReadonlyMap<string, number>;

export class AnswerFeed {
  readonly #sink: ImportSink;
  readonly #clock: Clock;
  /** `undefined` until the sink has a snapshot. */
  #position: Position | undefined;
  #hashes: ReadonlyMap<string, number> = new Map();
  #earlier: readonly Counts[] = [];

  constructor(sink: ImportSink, clock: Clock) {
    this.#sink = sink;
    this.#clock = clock;
  }

  /** Makes the next answer a snapshot. After a gap, nobody has seen the missing instances leave. */
  restart(): void {
    this.#position = undefined;
    this.#earlier = [];
  }

  take(natives: readonly Native[]): void {
    const sink = this.#sink;
    const nowMs = this.#clock.nowMs();
    const records = recordsOf(natives);
    const counts = countsOf(natives);
    const from = this.#position;
    const before = from === undefined ? new Map<string, number>() : this.#hashes;
    let { revision } = from ?? { revision: 0 };
    const upserts = [...records.values()]
      .filter(({ key, hash }) => before.get(key) !== hash)
      .map((record) => ({ ...record, revision: ++revision, originTimeMs: nowMs }));
    const isMassLoss = this.#earlier.some((earlier) => isMuchSmaller(counts, earlier));
    const proof: RemovalProof = isMassLoss ? 'absence' : 'tombstone';
    const removals = [...before.keys()]
      .filter((key) => !records.has(key))
      .reverse()
      .map((key) => {
        const kind = splitRecordKey(key)?.instanceId === undefined ? 'service' : 'instance';
        return { kind, key, revision: ++revision, proof, originTimeMs: nowMs } as const;
      });
    const position = { epoch: from?.epoch ?? randomUUID(), revision };
    const payloadBytes = upserts.reduce((sum, { payload }) => sum + payload.length, 0);
    const size = from === undefined ? { records: records.size, payloadBytes } : undefined;
    if (sink.admit?.(size) === false) {
      this.restart();
      return;
    }
    if (from === undefined) sink.snapshotBegin(position);
    sink.upsert(upserts, nowMs);
    if (from === undefined) sink.snapshotEnd(position, health);
    else {
      sink.remove(removals, nowMs);
      sink.advance(position);
    }
    this.#position = position;
    this.#hashes = new Map([...records].map(([key, { hash }]) => [key, hash]));
    this.#earlier = [...this.#earlier, counts].slice(-comparedAnswers);
    this.heartbeat();
  }

  /** Tells the engine that the last answer still applies. Nothing is measured or proven. */
  heartbeat(): void {
    this.#sink.heartbeat({
      noCalls: 'unsupported',
      position: this.#position ?? { epoch: '', revision: 0 },
      health,
      clockOffsetMs: undefined,
      roundTripMs: undefined,
      provenEqual: false,
      receivedAtMs: this.#clock.nowMs(),
    });
  }
}

function countsOf(natives: readonly Native[]): Counts {
  const byName = Map.groupBy(natives, ({ service }) => withoutVersion(serviceKeyText(service)));
  return new Map([...byName].map(([name, all]) => [name, all.length]));
}

/** Whether more than half of the instances are gone, without others of the same name in their place. */
function isMuchSmaller(now: Counts, earlier: Counts): boolean {
  let total = 0;
  let lost = 0;
  for (const [name, count] of earlier) {
    total += count;
    lost += Math.max(0, count - (now.get(name) ?? 0));
  }
  return 2 * lost > total;
}
