// A site whose applications are deployed, restart and crash all the time, and whose syncer is frozen now and then. It
// cannot prove why instances leave during the lease after a freeze. All of them are replaced, so their copies must go.

import { expect, it } from 'vitest';
import { encodeService } from '../../daemon/model/record-codec.ts';
import type { ExportHealth, ExportRecord } from '../../daemon/model/records.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { instanceRecord, record, service, setUp } from './one-engine.ts';

const names = ['a', 'b', 'c', 'd'];
const instancesEach = 3;
const leaseMs = 20_000;
const freezeMs = 8_000;
const stepMs = 100;
/** Dead copies may stay until an application that is restarting just now is back. */
const removedWithinMs = 6_000;
const seeds = Array.from({ length: Math.ceil(Number(process.env.TEST_SEEDS) / 10) }, (_, at) => at);

/** Changes `listed` as applications change their registry. Yields how long to wait. */
function* life(listed: Map<number, Listed>, upTo: (count: number) => number, now: () => number) {
  let last = 0;
  const start = (name: string): number => {
    listed.set((last += 1), { name, untilMs: Infinity });
    return last;
  };
  for (const name of names) for (let count = 0; count < instancesEach; count += 1) start(name);
  for (;;) {
    yield 1_000 + upTo(4_000);
    const name = names[upTo(names.length)]!;
    const old = [...listed].filter(([, each]) => each.name === name && each.untilMs === Infinity);
    const event = (['deployment', 'restart', 'loop', 'crash'] as const)[upTo(4)];
    if (event === 'deployment') {
      for (const [id] of old) {
        start(name);
        yield 300;
        listed.delete(id);
      }
    } else if (event === 'restart') {
      for (const [id] of old) listed.delete(id);
      yield 1_000 + upTo(3_000);
      old.forEach(() => start(name));
    } else if (event === 'loop') {
      for (let [id, count] = [old[0]![0], 0]; count < 5; count += 1) {
        listed.delete(id);
        yield 200 + upTo(800);
        id = start(name);
        yield 200 + upTo(800);
      }
    } else {
      old[0]![1].untilMs = now() + leaseMs;
      start(name);
    }
  }
}

interface Listed {
  readonly name: string;
  /** When its lease ends, once it has crashed. */
  untilMs: number;
}

/** In these, an application is between two rounds when its site is sure again. */
const savedSeeds = [7, 8, 9];

it.each([...new Set([...seeds, ...savedSeeds])])(
  'soon removes the copies of instances that were replaced (seed %i)',
  async (seed) => {
    const { clock, start, snapshot, copies } = setUp();
    const engine = await start();
    const sink = engine.peer('b');
    const random = seededRandom(seed);
    const now = (): number => clock.monotonicMs();
    snapshot(engine, 0);
    let revision = 100;
    const serviceOf = (name: string): ExportRecord =>
      record(`s/${name}`, encodeService({ ...service, serviceId: name, name }), (revision += 1));
    sink.upsert(names.map(serviceOf), clock.nowMs());

    const listed = new Map<number, Listed>();
    const exported = new Map<number, ExportRecord>();
    const doubted = new Set<number>();
    /** The origin reads its registry. `isSure` is false while a lease may have ended because of the freeze. */
    const read = (isSure: boolean): void => {
      for (const [id, { name }] of listed) {
        if (exported.has(id)) continue;
        const endpoints = [`rest://10.0.${id >> 8}.${id & 255}:80`];
        const { payload } = instanceRecord(id, { serviceId: name, endpoints });
        exported.set(id, record(`i/${name}/instance-${id}`, payload, (revision += 1)));
        sink.upsert([exported.get(id)!], clock.nowMs());
      }
      for (const [id, { kind, key }] of exported) {
        if (listed.has(id)) continue;
        if (!isSure) {
          doubted.add(id);
          continue;
        }
        const proof = doubted.delete(id) ? 'absence' : 'tombstone';
        sink.remove(
          [{ kind, key, revision: (revision += 1), originTimeMs: 1, proof }],
          clock.nowMs(),
        );
        exported.delete(id);
      }
      sink.advance({ epoch: 'e', revision });
    };
    const beat = (): void => {
      const health: ExportHealth =
        doubted.size === 0
          ? { state: 'healthy', reason: '' }
          : { state: 'unknown', reason: 'waiting-for-owners' };
      sink.heartbeat({
        position: { epoch: 'e', revision },
        health,
        clockOffsetMs: 0,
        roundTripMs: 1,
        provenEqual: false,
        receivedAtMs: clock.nowMs(),
      });
    };

    const events = life(listed, (count) => Math.floor(random.next() * count), now);
    let eventMs = 0;
    let equalAtMs = 0;
    for (let atMs = 0; atMs < 600_000; atMs += stepMs) {
      while (eventMs <= atMs) eventMs += events.next().value ?? 0;
      for (const [id, { untilMs }] of listed) if (untilMs <= now()) listed.delete(id);
      // The syncer is frozen at the end of each minute.
      const inMinuteMs = atMs % 60_000;
      if (inMinuteMs === 57_000) sink.setStreamState('silent', '');
      if (inMinuteMs === 0) sink.setStreamState('connected', '');
      if (inMinuteMs < 60_000 - freezeMs) {
        read(atMs < 60_000 || inMinuteMs > leaseMs + 2_000);
        if (atMs % 1_000 === 0) beat();
      }
      await clock.advanceAsync(stepMs);
      if (copies() === exported.size) equalAtMs = atMs;
      expect(atMs - equalAtMs, `other copies than instances since ${equalAtMs}`).toBeLessThan(
        removedWithinMs,
      );
    }
    void engine.stop(0);
    await clock.advanceAsync(1_000);
  },
);
