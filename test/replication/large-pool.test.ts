// The two ends of a direct stream in a large pool, on a virtual clock: few heartbeats while gossip watches the exporter,
// and a limit on how long a stalled stream counts as connected.

import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { PeerState } from '../../daemon/sync/peers/peer-state.ts';
import { absencePhase } from '../../daemon/sync/rules/absence.ts';
import { MemoryExport } from './models/memory-export.ts';
import { MemoryImport } from './models/memory-import.ts';
import { MemoryStream } from './models/memory-stream.ts';
import { payload } from './models/site.ts';

/** Returns a stream that has just had a heartbeat, some minutes after its beginning. */
function settled(streams = 200) {
  const clock = new VirtualClock();
  const source = new MemoryExport('exporter');
  const sink = new MemoryImport('exporter');
  const gossip = { isAlive: true };
  const isWatched = (): boolean => gossip.isAlive;
  const link = new MemoryStream({ clock, source, sink, delayMs: 5, streams, isWatched });
  clock.advance(120_000);
  const { length } = sink.beats;
  while (sink.beats.length === length) clock.advance(100);
  const beatsIn = (durationMs: number): number => {
    sink.beats = [];
    clock.advance(durationMs);
    return sink.beats.length;
  };
  return { clock, source, sink, gossip, link, beatsIn };
}

/** Returns the same with the engine's state of the peer as its sink. */
function withPeerState() {
  const clock = new VirtualClock();
  const source = new MemoryExport('exporter');
  const canaries: number[] = [];
  const peer = new PeerState('exporter', undefined, clock, {
    serviceChanged: () => undefined,
    peerChanged: () => undefined,
    reportTo: () => undefined,
    canaryChanged: (_, { originTimeMs }) => canaries.push(clock.nowMs() - originTimeMs),
  });
  const gossip = { isAlive: true };
  const isWatched = (): boolean => gossip.isAlive;
  const link = new MemoryStream({ clock, source, sink: peer, delayMs: 5, streams: 200, isWatched });
  clock.advance(120_000);
  while (peer.silentForMs < 25_000) clock.advance(500);
  return { clock, source, peer, gossip, link, canaries };
}

describe('a direct stream whose exporter gossip watches', () => {
  it.each([
    [50, 120],
    [51, 12],
    [150, 6],
    [200, 4],
    [500, 4],
  ])('has, among %i sites, %i heartbeats in two minutes', (streams, beats) => {
    const { link, sink, beatsIn } = settled(streams);
    expect(beatsIn(120_000)).toBe(beats);
    expect(sink.beats.some(({ provenEqual }) => provenEqual)).toBe(true);
    expect(link.ends).toEqual([]);
  });

  it('is silent five seconds after a heartbeat was due', () => {
    const { clock, sink, link } = settled();
    link.stall(true);
    clock.advance(34_500);
    expect(sink.state).toBe('connected');
    clock.advance(500);
    expect(sink.state).toBe('silent');
  });

  it('is silent five seconds after gossip has lost the exporter', () => {
    const { clock, sink, gossip, link } = settled();
    link.stall(true);
    clock.advance(10_000);
    gossip.isAlive = false;
    link.importStream.review();
    clock.advance(4_500);
    link.importStream.review();
    expect(sink.state).toBe('connected');
    clock.advance(501);
    expect(sink.state).toBe('silent');
  });

  it('goes on with regular heartbeats while only gossip is blocked', () => {
    const { clock, gossip, link, beatsIn } = settled();
    clock.advance(20_000);
    gossip.isAlive = false;
    link.importStream.review();
    clock.advance(1_000);
    expect(beatsIn(60_000)).toBe(30);
    gossip.isAlive = true;
    clock.advance(60_000);
    expect(beatsIn(60_000)).toBe(2);
    expect(link.ends).toEqual([]);
  });

  it('has regular heartbeats while the exporter is unsure of its registry', () => {
    const { source, sink, beatsIn } = settled();
    source.setHealth({ state: 'unknown', reason: 'it does not answer' });
    beatsIn(100);
    expect(sink.beats.at(-1)?.health.state).toBe('unknown');
    expect(beatsIn(60_000)).toBe(30);
  });

  it('proves a change within two seconds, and passes on news with the next review', () => {
    const { clock, source, sink, link } = settled();
    source.put('instance', 'i/a/new', payload('new'));
    clock.advance(2_010);
    expect(sink.provenRevision).toBe(source.revision);
    source.health = { ...source.health, held: { other: 3 } };
    link.exportStreams.review();
    clock.advance(10);
    expect(sink.beats.at(-1)?.health.held).toEqual({ other: 3 });
    sink.pausedSinceMs = clock.nowMs();
    link.importStream.review();
    clock.advance(10);
    expect(link.exportStreams.statuses[0]?.report?.paused).toBe(true);
  });

  it('is not replaced by the stream of another replica between two heartbeats', () => {
    const { clock, link } = settled();
    clock.advance(25_000);
    const port = { send: () => undefined, end: () => undefined };
    expect(link.importStream.open('push', 'other', port)).toMatchObject({ code: 'duplicate' });
  });

  it('counts an absence from the end of the stream, not from its last heartbeat', () => {
    const { clock, peer, link } = withPeerState();
    const { lastHeardMs = NaN } = peer;
    link.stall(true);
    link.cut();
    expect([peer.lastHeardMs, peer.excusedMs]).toEqual([lastHeardMs, clock.nowMs() - lastHeardMs]);
    expect(absencePhase({ kind: 'drop' }, peer)).toEqual({ phase: 'kept', remainingMs: 5_000 });
  });

  it('does not measure a change of the canary that it had left out', () => {
    const { clock, source, gossip, link, canaries } = withPeerState();
    for (let count = 0; count < 2; count++) {
      source.setHealth({ ...source.health, canary: { originTimeMs: clock.nowMs(), spreadMs: 1 } });
      clock.advance(60_000);
    }
    gossip.isAlive = false;
    link.importStream.review();
    clock.advance(10_000);
    expect(canaries).toEqual([5]);
  });
});
