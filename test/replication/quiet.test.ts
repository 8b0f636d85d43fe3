// The two ends of a stream in a tunnel, on a virtual clock: they say nothing while nothing happens, and report news at once.

import { describe, expect, it, vi } from 'vitest';
import type { ImportReport } from '../../daemon/model/import-report.ts';
import type { Clock } from '../../daemon/support/clock.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { MemoryExport } from './models/memory-export.ts';
import { MemoryImport } from './models/memory-import.ts';
import { MemoryStream } from './models/memory-stream.ts';
import { fill, isEqual, payload } from './models/site.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

class Import extends MemoryImport {
  reported: Partial<ImportReport> = {};
  answers = true;
  fits = true;

  override report(): ImportReport {
    return { ...super.report(), ...this.reported };
  }
  isAnswering(): boolean {
    return this.answers;
  }
  admit(): boolean {
    return this.fits;
  }
}

/** Returns a stream that has become quiet. */
function settled(delayMs = 20, streams = 1) {
  const clock = new VirtualClock();
  const importerTime = { aheadMs: 0 };
  const importerClock: Clock = {
    nowMs: () => clock.nowMs() + importerTime.aheadMs,
    monotonicMs: () => clock.monotonicMs(),
    after: (ms, run) => clock.after(ms, run),
  };
  const source = new MemoryExport('exporter');
  fill(source, 30);
  const sink = new Import('exporter');
  const link = new MemoryStream({
    clock,
    importerClock,
    source,
    sink,
    delayMs,
    streams,
    inTunnel: true,
  });
  clock.advance(2 * minuteMs);
  return {
    clock,
    importerTime,
    source,
    sink,
    link,
    exported: () => link.exportStreams.statuses[0],
    /** Lets time pass, and returns what was sent meanwhile. */
    sentIn(durationMs: number) {
      const { frames, bytes } = link.sent;
      clock.advance(durationMs);
      return { frames: link.sent.frames - frames, bytes: link.sent.bytes - bytes };
    },
  };
}

describe('an idle quiet stream', () => {
  it('stays open and current without a frame, and proves equality about once an hour', () => {
    const { clock, sink, link, exported, sentIn } = settled();
    expect(sentIn(hourMs).frames).toBe(0);
    expect(sink.beats.at(-1)).toMatchObject({ roundTripMs: 40, provenEqual: false });
    expect(clock.nowMs() - sink.beats.at(-1)!.receivedAtMs).toBeLessThanOrEqual(1_000);
    expect(sentIn(20 * minuteMs).frames).toBe(2);
    for (const status of [link.importStream.status, exported()]) {
      expect(clock.nowMs() - status!.provenEqualMs!).toBeLessThan(10 * minuteMs);
    }
    expect(link.ends).toEqual([]);
  });

  it('gives another stream five seconds before its site counts as silent', () => {
    const { clock, sink, link } = settled();
    link.stall(true);
    link.cut();
    clock.advance(4_900);
    expect(sink.state).toBe('connecting');
    clock.advance(200);
    expect(sink.state).toBe('silent');
  });

  it('waits for a Hello that is on its way for twelve seconds', () => {
    const { source, sink, link } = settled(6_000);
    expect(link.ends).toEqual([]);
    expect(isEqual(source, sink)).toBe(true);
  });

  it('reports the delays of an earlier time as those of a longer window', () => {
    const { clock, exported } = settled();
    const before = exported()!.report!.lag.windowSeconds;
    clock.advance(30 * minuteMs);
    expect(exported()?.report?.lag.windowSeconds).toBe(before + 1_800);
  });
});

describe('a stream in a tunnel among 200 sites', () => {
  it('stays current, but looks for news only twice a minute', () => {
    const { clock, source, sink, link, sentIn } = settled(20, 200);
    const { health } = source;
    const readHealth = vi.fn(() => health);
    Object.defineProperty(source, 'health', { get: readHealth });
    const report = vi.spyOn(sink, 'report');
    sink.beats = [];
    expect(sentIn(10 * minuteMs).frames).toBe(0);
    expect(report).toHaveBeenCalledTimes(20);
    expect(readHealth).toHaveBeenCalledTimes(20);
    expect(sink.beats).toHaveLength(300);
    expect(clock.nowMs() - sink.beats.at(-1)!.receivedAtMs).toBeLessThanOrEqual(2_000);
    expect(sentIn(70 * minuteMs).frames).toBe(2);
    expect(link.ends).toEqual([]);
  });

  it.each(['a review', 'half a minute'])('passes on news of both ends after %s', (cause) => {
    const { clock, source, sink, link, exported } = settled(20, 200);
    const pass = (end: { review(): void }): void => {
      if (cause === 'a review') end.review();
      else clock.advance(30_000);
      clock.advance(20);
    };
    sink.reported = { calls: { services: [7], kept: [9] } };
    pass(link.importStream);
    expect(exported()?.report?.calls).toEqual({ services: [7], kept: [9] });
    source.health = { ...source.health, held: { other: 3 } };
    pass(link.exportStreams);
    expect(sink.beats.at(-1)?.health.held).toEqual({ other: 3 });
  });

  it('needs no review for a change, its proof, a repair or a lack of trust', () => {
    const { clock, source, sink } = settled(20, 200);
    source.put('instance', 'i/a/new', payload('new'));
    clock.advance(20);
    expect(isEqual(source, sink)).toBe(true);
    clock.advance(2_000);
    expect(sink.provenRevision).toBe(source.revision);
    sink.drift('invent', 'i/a/3');
    source.put('instance', 'i/a/newer', payload('newer'));
    clock.advance(5_000);
    expect(isEqual(source, sink)).toBe(true);
    source.setHealth({ state: 'unknown', reason: 'it does not answer' });
    clock.advance(20);
    expect(sink.beats.at(-1)?.health.state).toBe('unknown');
  });
});

describe('the exporter of a quiet stream', () => {
  it('follows a change with one proof, and becomes quiet again', () => {
    const { source, sink, exported, sentIn } = settled();
    source.put('instance', 'i/a/new', payload('new'));
    expect(sentIn(1_100).bytes).toBeLessThan(300);
    expect(sink.provenRevision).toBe(source.revision);
    expect(exported()?.report?.copies).toBe(31);
    expect(sentIn(hourMs).frames).toBe(0);
  });

  it('sends a lack of trust at once, and any other part of its health within a second', () => {
    const { clock, source, sink } = settled();
    source.setHealth({ state: 'unknown', reason: 'it does not answer' });
    clock.advance(20);
    expect(sink.beats.at(-1)?.health.state).toBe('unknown');
    source.health = { ...source.health, held: { other: 3 } };
    clock.advance(1_020);
    expect(sink.beats.at(-1)?.health.held).toEqual({ other: 3 });
  });

  it('passes on a change of the canary at once or never', () => {
    const { clock, source, sink } = settled();
    const delays: number[] = [];
    let lastMs: number | undefined;
    sink.heartbeat = ({ health: { canary }, receivedAtMs }) => {
      if (canary && canary.originTimeMs !== lastMs) delays.push(receivedAtMs - canary.originTimeMs);
      lastMs = canary?.originTimeMs;
    };
    for (let count = 0; count < 10; count++) {
      source.setHealth({ ...source.health, canary: { originTimeMs: clock.nowMs(), spreadMs: 1 } });
      clock.advance(9 * minuteMs);
    }
    clock.advance(2 * hourMs);
    expect(delays).toEqual([20, 20]);
  });

  it('repairs a difference, and does not keep sending digests that cannot repair it', () => {
    const { clock, source, sink, sentIn } = settled();
    sink.drift('invent', 'i/a/3');
    source.setHealth({ state: 'unknown', reason: 'the cache is cold' });
    expect(sentIn(2 * hourMs).bytes).toBeLessThan(25_000);
    expect(sink.removed).toEqual([]);
    source.setHealth({ state: 'healthy', reason: '' });
    clock.advance(3_000);
    expect(isEqual(source, sink)).toBe(true);
  });

  it.each(['exporter', 'importer'])('measures again when the clock of the %s was set', (side) => {
    const { clock, importerTime, sink } = settled();
    if (side === 'exporter') clock.jumpWallClock(7_000);
    importerTime.aheadMs = -7_000;
    clock.advance(4_000);
    expect(sink.beats.at(-1)?.clockOffsetMs).toBe(7_000);
  });
});

describe('the importer of a quiet stream', () => {
  it('reports a pause and its coverage within a second, and the coverage only once', () => {
    const { clock, sink, exported, sentIn } = settled();
    const origins = Array.from({ length: 19 }, (_, index) => {
      return { cluster: `factory-${index}`, leftOut: [], incomplete: [], withheld: [] };
    });
    sink.reported = { coverage: { origins } };
    clock.advance(1_020);
    sink.pausedSinceMs = clock.nowMs();
    expect(sentIn(1_020).bytes).toBeLessThan(100);
    expect(exported()?.report).toMatchObject({ paused: true, coverage: { origins } });
    sink.reported = {};
    clock.advance(1_020);
    expect(exported()?.report?.coverage).toBeUndefined();
  });

  it('keeps the age of a backlog true to a tenth, with few echoes', () => {
    const { sink, exported, sentIn } = settled();
    let frames = 0;
    for (let backlogMs = minuteMs; backlogMs <= hourMs; backlogMs += 1_000) {
      sink.reported = { backlogWrites: 5, backlogMs };
      frames += sentIn(1_000).frames;
    }
    expect(frames).toBeLessThan(50);
    expect(exported()?.report?.backlogMs).toBeGreaterThan(hourMs / 1.1);
  });

  it('has a change proven as soon as its registry answers again', () => {
    const { clock, source, sink } = settled();
    sink.answers = false;
    source.put('instance', 'i/a/new', payload('new'));
    clock.advance(minuteMs);
    expect(sink.provenRevision).toBe(source.revision - 1);
    sink.answers = true;
    clock.advance(3_000);
    expect(sink.provenRevision).toBe(source.revision);
  });

  it('asks again for an export that was too large', () => {
    const { clock, source, sink } = settled();
    sink.fits = false;
    source.startEpoch('epoch-2');
    clock.advance(5_000);
    sink.fits = true;
    clock.advance(30_000);
    expect(sink.position?.epoch).toBe('epoch-2');
  });

  it('does not repeat a heartbeat from before a snapshot', () => {
    const { clock, source, sink } = settled();
    sink.onSnapshotEnd = () => (sink.beats = []);
    source.startEpoch('epoch-2');
    clock.advance(3_000);
    expect([...new Set(sink.beats.map(({ position }) => position.epoch))]).toEqual(['epoch-2']);
  });
});
