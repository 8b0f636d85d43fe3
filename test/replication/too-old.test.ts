// A site whose syncer is too old, at either end of a stream, over a memory link and a virtual clock.

import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { PeerState } from '../../daemon/sync/peers/peer-state.ts';
import { MemoryExport } from './models/memory-export.ts';
import { MemoryStream } from './models/memory-stream.ts';
import { fill } from './models/site.ts';

describe.each([
  ['exporter', false],
  ['importer', false],
  ['exporter', true],
  ['importer', true],
])('if the %s is too old (in a tunnel: %s)', (oldSite, inTunnel) => {
  it('nothing crosses, nothing permits a removal, and all arrives after its upgrade', () => {
    const clock = new VirtualClock();
    const source = new MemoryExport('exporter');
    const sink = new PeerState('exporter', undefined, clock, {
      serviceChanged: () => undefined,
      peerChanged: () => undefined,
      reportTo: () => undefined,
      roomFor: () => Infinity,
    });
    let isOld = false;
    const isTooOld = (site: string): boolean => isOld && site === oldSite;
    fill(source, 3);
    const link = new MemoryStream({ clock, source, sink, delayMs: 5, inTunnel, isTooOld });
    clock.advance(3_000);
    expect([sink.weight, sink.provesAbsence]).toEqual([3, true]);

    isOld = true;
    link.cut();
    source.remove('i/a/0');
    fill(source, 5, 'b');
    for (let seconds = 0; seconds < 300; seconds++) {
      clock.advance(1_000);
      expect([sink.weight, sink.streamState, sink.provesAbsence]).toEqual([3, 'connected', false]);
    }

    isOld = false;
    link.exportStreams.review();
    clock.advance(10_000);
    expect([sink.weight, sink.provesAbsence]).toEqual([7, true]);
  });
});
