// An export that the importer has no memory for, over a memory link and a virtual clock.

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { IncomingExport } from '../../daemon/mesh/replication/incoming-export.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { roomFor } from '../../daemon/sync/peers/capacity.ts';
import { PeerState } from '../../daemon/sync/peers/peer-state.ts';
import { MirroredExports } from '../../daemon/sync/export/mirrored-exports.ts';
import { MemoryExport } from './models/memory-export.ts';
import { MemoryStream } from './models/memory-stream.ts';
import { payload } from './models/site.ts';

const capacity = 100;
/** Longer than a refusal lasts. */
const laterMs = 35_000;
const large = `订单${'x'.repeat(4_096)}`;

function importer({ relays = false } = {}) {
  const clock = new VirtualClock();
  const peers = new Map<string, PeerState>();
  const relayed = new MirroredExports(clock);
  const follow = (site: string, records: number, text = 'x') => {
    const source = new MemoryExport(site);
    let size = 0;
    const resize = (to: number): void => {
      for (; size < to; size++) source.put('instance', `i/a/${size}`, payload(text));
      while (size > to) source.remove(`i/a/${--size}`);
    };
    resize(records);
    const peer = new PeerState(site, undefined, clock, {
      serviceChanged: () => undefined,
      peerChanged: () => undefined,
      reportTo: () => undefined,
      roomFor: (asking) => roomFor(asking, peers, 0, capacity),
    });
    peers.set(site, peer);
    const sink = relays ? relayed.keep(peer) : peer;
    const limits = { frameRecords: 3, frameBytes: 600, windowBytes: 1_500 };
    const warn = vi.fn();
    const importerLogger = { ...silentLogger, warn };
    const link = new MemoryStream({ clock, source, sink, delayMs: 5, limits, importerLogger });
    return { peer, source, resize, link, warn };
  };
  return { clock, follow, relayed };
}

describe('an export that does not fit into memory', () => {
  it('is refused before any of it is read, and its site never counts as silent', () => {
    const { clock, follow } = importer();
    const { peer, link, warn } = follow('large', 101);
    const states = new Set<string>();
    for (let count = 0; count < 1_000; count++) {
      clock.advance(100);
      states.add(peer.streamState);
      expect(peer.excess).toEqual({ records: 101, room: 100 });
    }
    expect(peer.weight).toBe(0);
    expect(states).not.toContain('silent');
    expect(link.ends).toHaveLength(3);
    expect(warn).toHaveBeenCalledOnce();
  });

  it('keeps what has arrived if it grows too much, and arrives once it has shrunk', () => {
    const { clock, follow } = importer();
    const { peer, resize } = follow('large', 100);
    clock.advance(3_000);
    expect([peer.weight, peer.provesAbsence]).toEqual([100, true]);
    resize(1_000);
    clock.advance(laterMs);
    expect(peer.excess).toEqual({ records: 1_000, room: 100 });
    expect(peer.weight).toBeLessThanOrEqual(103);
    expect([peer.isCurrent, peer.position]).toEqual([false, undefined]);
    expect(peer.removal('i/a/0')).toBeUndefined();
    resize(50);
    clock.advance(laterMs);
    expect([peer.excess, peer.weight, peer.provesAbsence]).toEqual([undefined, 50, true]);
  });

  it('is refused for its bytes, and arrives once its metadata has shrunk', () => {
    const { clock, follow } = importer();
    const { peer, source } = follow('large', 30, large);
    clock.advance(laterMs);
    expect([peer.excess, peer.instanceCount]).toEqual([{ records: 30, room: 11 }, 0]);
    for (let at = 5; at < 30; at++) source.put('instance', `i/a/${at}`, payload('x'));
    clock.advance(laterMs);
    expect([peer.excess, peer.instanceCount]).toEqual([undefined, 30]);
  });

  it('is refused when its metadata grows, and gives its room back when it leaves', () => {
    const { clock, follow } = importer();
    const { peer, source, resize } = follow('large', 30);
    clock.advance(3_000);
    for (let at = 0; at < 30; at++) source.put('instance', `i/a/${at}`, payload(large));
    clock.advance(3_000);
    expect(peer.excess?.records).toBe(30);
    expect(peer.weight).toBeLessThan(capacity + 10);
    resize(0);
    clock.advance(laterMs);
    expect([peer.excess, peer.weight]).toEqual([undefined, 0]);
  });

  it('is refused as it arrives if its bytes were not announced, and from then on at once', () => {
    const { clock, follow } = importer();
    const { peer } = follow('large', 30, large);
    const begin = IncomingExport.prototype.beginSnapshot;
    const spy = vi.spyOn(IncomingExport.prototype, 'beginSnapshot');
    onTestFinished(() => spy.mockRestore());
    spy.mockImplementation(function (this: IncomingExport, position, size) {
      begin.call(this, position, { ...size, payloadBytes: 0 });
    });
    for (const ms of [3_000, laterMs, laterMs]) {
      clock.advance(ms);
      expect([peer.excess?.records, peer.instanceCount]).toEqual([30, 12]);
    }
  });

  it('is one of two that arrive together, and does not shut out a small one', () => {
    const { clock, follow } = importer();
    const sites = [follow('first', 100), follow('second', 60), follow('small', 3)];
    clock.advance(laterMs);
    expect(sites.map(({ peer }) => [peer.weight, peer.excess])).toEqual([
      [100, undefined],
      [0, { records: 60, room: 3 }],
      [3, undefined],
    ]);
  });

  it('is passed on by a relay as unknown', () => {
    const { clock, follow, relayed } = importer({ relays: true });
    const { resize } = follow('large', 100);
    const healthAfter = (records: number) => {
      resize(records);
      clock.advance(laterMs);
      return relayed.of('large')?.health.state;
    };
    expect([100, 200, 50].map(healthAfter)).toEqual(['healthy', 'unknown', 'healthy']);
  });
});
