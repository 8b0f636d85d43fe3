// Two real servers on loopback: what one exports the other holds.

import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { poll } from '../support/poll.ts';
import { fill, isEqual, newState, payload, startSite } from './models/site.ts';

const limitMs = 30_000;
const truly = (condition: boolean): true | undefined => (condition ? true : undefined);

describe('pull', () => {
  it('transfers 10,000 records, then changes and removals, and proves equality', async () => {
    const here = newState('here');
    const there = newState('there');
    fill(there.source, 10_000);
    await using a = await startSite(here);
    await using b = await startSite(there);
    a.replication.connect({ cluster: 'there', addresses: [b.address], tls: false });
    const sink = a.sink('there');
    await poll(() => truly(sink.snapshotsEnded === 1), limitMs);
    expect(isEqual(there.source, sink)).toBe(true);
    there.source.put('instance', 'i/a/new', payload('new'));
    there.source.remove('i/a/17');
    await poll(() => truly(isEqual(there.source, sink)), limitMs);
    expect(sink.removed.map(({ key, proof }) => ({ key, proof }))).toEqual([
      { key: 'i/a/17', proof: 'tombstone' },
    ]);
    expect(sink.absent).toEqual([]);
    await poll(() => truly(sink.provenEqual), limitMs);
    // A stall distorts one measurement, and the next heartbeat corrects it.
    await poll(
      () => truly(Math.abs(sink.beats.at(-1)?.clockOffsetMs ?? Infinity) < 1_000),
      limitMs,
    );
    expect(sink.state).toBe('connected');
    expect(sink.snapshotsBegun).toBe(1);
    // The origin is told what became of it.
    const told = (): number | undefined => b.replication.streams()[0]?.report?.copies;
    await poll(() => truly(told() === sink.held.size), limitMs);
    // A pause may be older than this connection.
    sink.pausedSinceMs = Date.now() - 60_000;
    const pausedSince = (): number => b.replication.streams()[0]?.pausedSinceMs ?? 0;
    const { pausedSinceMs } = sink;
    await poll(() => truly(Math.abs(pausedSince() - pausedSinceMs) < 1_000), limitMs);
  });

  it('continues without a snapshot after either side restarts', async () => {
    const here = newState('here');
    const there = newState('there');
    fill(there.source, 1_000);
    const a1 = await startSite(here);
    const b1 = await startSite(there);
    a1.replication.connect({ cluster: 'there', addresses: [b1.address], tls: false });
    const sink = a1.sink('there');
    await poll(() => truly(sink.snapshotsEnded === 1), limitMs);
    await a1.replication.stop(false);
    there.source.put('instance', 'i/a/while-away', payload('1'));
    await using a2 = await startSite(here);
    a2.replication.connect({ cluster: 'there', addresses: [b1.address], tls: false });
    await poll(() => truly(isEqual(there.source, sink)), limitMs);
    await b1.replication.stop(false);
    there.source.remove('i/a/5');
    await using b2 = await startSite(there, { listen: { host: '127.0.0.1', port: b1.port } });
    await poll(() => truly(isEqual(there.source, sink)), limitMs);
    expect(b2.port).toBe(b1.port);
    expect(sink.snapshotsBegun).toBe(1);
  });

  it('follows a site that returns as soon as it calls, without waiting for the next attempt', async () => {
    const [here, there] = [newState('here'), newState('there')];
    fill(there.source, 10);
    const away = await startSite(there);
    await away.replication.stop(false);
    // This clock stands still, so no pause between two attempts ever ends.
    await using a = await startSite(here, { clock: new VirtualClock() });
    a.replication.connect({ cluster: 'there', addresses: [away.address], tls: false });
    await poll(
      () => truly(a.replication.streams()[0]?.reason.includes('ECONNREFUSED') === true),
      limitMs,
    );

    await using back = await startSite(there, {
      listen: { host: '127.0.0.1', port: away.port },
      push: 'never',
    });
    back.replication.connect({ cluster: 'here', addresses: [a.address], tls: false });
    await poll(() => truly(a.sink('there').snapshotsEnded === 1), limitMs);
    expect(isEqual(there.source, a.sink('there'))).toBe(true);
  });
});
