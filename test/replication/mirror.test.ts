// Sites that follow others through a third one.

import { describe, expect, it, vi } from 'vitest';
import { pausedReason } from '../../daemon/model/health-reason.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { MirroredExports } from '../../daemon/sync/export/mirrored-exports.ts';
import { poll } from '../support/poll.ts';
import { fill, isEqual, newState, payload, startSite, type Site } from './models/site.ts';

const limitMs = 20_000;
const truly = (condition: boolean): true | undefined => (condition ? true : undefined);
const peer = ({ source, address }: Site) => ({
  cluster: source.cluster,
  addresses: [address],
  tls: false,
});
/** An address where nobody answers, for sites that cannot be reached directly. */
const nowhere = ['127.0.0.1:1'];

async function startRelay(name: string): Promise<Site> {
  const mirrored = new MirroredExports(systemClock);
  const site: Site = await startSite(newState(name), {
    push: 'never',
    mirrored: mirrored.of,
    sinkFor: (siteName) => mirrored.keep(site.sink(siteName)),
  });
  return site;
}

/** Starts an origin that only the relay can reach, and a leaf that follows it through the relay. */
async function chain(through = ['relay']) {
  const stack = new AsyncDisposableStack();
  const [origin, leaf] = [newState('origin'), newState('leaf')];
  fill(origin.source, 1_000);
  const relay = stack.use(await startRelay('relay'));
  const a = stack.use(await startSite(origin, { push: 'never' }));
  const b = stack.use(await startSite(leaf, { push: 'never', through: () => through }));
  relay.replication.connect(peer(a));
  b.replication.connect(peer(relay));
  b.replication.connect({ ...peer(a), addresses: nowhere });
  return { stack, relay, a, b, origin, sink: b.sink('origin') };
}

describe('a site that follows another through a relay', () => {
  it('gets the same records, changes and proofs', async () => {
    const { stack, a, b, origin, sink } = await chain();
    await using _ = stack;
    await poll(() => truly(isEqual(origin.source, sink)), limitMs);
    origin.source.put('instance', 'i/a/late', payload('late'));
    await poll(() => truly(isEqual(origin.source, sink)), limitMs);
    origin.source.remove('i/a/1');
    origin.source.remove('i/a/2', 'absence');
    await poll(() => truly(isEqual(origin.source, sink)), limitMs);
    const proofs = sink.removed.map(({ key, proof }) => [key, proof]);
    expect(proofs).toEqual([
      ['i/a/1', 'tombstone'],
      ['i/a/2', 'absence'],
    ]);
    expect(sink.position).toEqual({ epoch: a.source.epoch, revision: a.source.revision });
    const link = b.replication.streams().find(({ cluster }) => cluster === 'origin');
    expect(link).toMatchObject({ state: 'connected', address: 'relay' });
  });

  it('stays connected and gets no change while the origin has paused its export', async () => {
    const { stack, origin, sink } = await chain();
    await using _ = stack;
    await poll(() => truly(isEqual(origin.source, sink)), limitMs);
    const heartbeat = vi.spyOn(sink, 'heartbeat');
    const health = () => heartbeat.mock.lastCall?.[0].health;
    Object.assign(origin.source, { isPausedFor: () => true });
    origin.source.remove('i/a/1');
    await poll(
      () => truly(heartbeat.mock.calls.length > 2 && health()?.state === 'unknown'),
      limitMs,
    );
    expect([sink.state, sink.removed, health()?.reason]).toEqual(['connected', [], pausedReason]);
    Object.assign(origin.source, { isPausedFor: () => false });
    await poll(() => truly(isEqual(origin.source, sink) && health()?.state === 'healthy'), limitMs);
    expect(sink.snapshotsBegun).toBe(1);
  });

  it('is known to the origin', async () => {
    const { stack, a } = await chain();
    await using _ = stack;
    const link = await poll(
      () => a.replication.streams().find(({ cluster }) => cluster === 'leaf'),
      limitMs,
    );
    expect(link).toMatchObject({ direction: 'export', state: 'connected', node: 'leaf-1' });
  });

  it('learns that the origin is lost, and finds it again', async () => {
    const { stack, relay, a, origin, sink } = await chain();
    await using _ = stack;
    await poll(() => truly(sink.state === 'connected'), limitMs);
    await a.replication.stop(false);
    await poll(() => truly(sink.state === 'silent'), limitMs);
    const again = stack.use(await startSite(origin, { push: 'never' }));
    origin.source.put('instance', 'i/a/new', payload('new'));
    relay.replication.connect(peer(again));
    await poll(() => truly(isEqual(origin.source, sink)), limitMs);
    // The position was kept, so there was no need for a second snapshot.
    expect(sink.snapshotsBegun).toBe(1);
  });

  it('learns that the origin has left for some time', async () => {
    const { stack, a, sink } = await chain();
    await using _ = stack;
    await poll(() => truly(sink.state === 'connected'), limitMs);
    await a.replication.stop(true, 60_000);
    await poll(() => truly(sink.state === 'left'), limitMs);
    expect(sink.awayForMs).toBe(60_000);
  });

  it('uses another relay if one fails, without a second snapshot', async () => {
    const { stack, relay, a, b, origin, sink } = await chain(['relay', 'spare']);
    await using _ = stack;
    const spare = stack.use(await startRelay('spare'));
    spare.replication.connect(peer(a));
    b.replication.connect(peer(spare));
    await poll(() => truly(isEqual(origin.source, sink)), limitMs);
    await poll(() => truly(b.sink('spare').state === 'connected'), limitMs);
    await poll(() => truly(isEqual(origin.source, spare.sink('origin'))), limitMs);
    await relay.replication.stop(false);
    origin.source.put('instance', 'i/a/new', payload('new'));
    await poll(() => truly(isEqual(origin.source, sink)), limitMs);
    expect(sink.snapshotsBegun).toBe(1);
  });

  it('goes to the origin itself if that offers parts to some sites only', async () => {
    const { stack, a, b, origin, sink } = await chain();
    await using _ = stack;
    await poll(() => truly(isEqual(origin.source, sink)), limitMs);
    b.replication.connect(peer(a));
    origin.source.setHealth({ state: 'healthy', reason: '', limited: true });
    origin.source.put('instance', 'i/a/secret', payload('secret'));
    const direct = (): true | undefined =>
      truly(b.replication.streams().some(({ address }) => address === a.address));
    await poll(direct, limitMs);
    await poll(() => truly(isEqual(origin.source, sink)), limitMs);
  });
});
