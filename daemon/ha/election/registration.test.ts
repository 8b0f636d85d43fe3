import { describe, expect, it } from 'vitest';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { ModelEtcd } from '../../support/etcd/model.fixture.ts';
import { register, type Registrant, type Registration } from './registration.ts';

function setUp() {
  const clock = new VirtualClock();
  const etcd = new ModelEtcd(clock);
  const stops = new Map<string, AbortController>();
  /** Registers a node and returns the result. */
  const join = async (node: string, more: Partial<Registrant> = {}): Promise<Registration> => {
    const stop = new AbortController();
    stops.set(node, stop);
    const who = { node, cluster: 'west', registry: 'r1', ...more };
    const parts = { clock, logger: silentLogger, signal: stop.signal };
    const coming = register(etcd.directClient(), who, parts);
    let over = false;
    coming.then(
      () => (over = true),
      () => (over = true),
    );
    expect(await clock.runUntil(() => over, 60_000)).toBe(true);
    return coming;
  };
  return { clock, etcd, join, stops };
}

describe('the registration of replicas', () => {
  it('refuses a fourth while there are three, and accepts it when one has left', async () => {
    const { clock, join, stops } = setUp();
    const first = await join('one');
    for (const node of ['two', 'three']) await join(node);
    await expect(join('four')).rejects.toMatchObject({
      code: 'cluster.fourth-replica',
      parameters: { node: 'four', members: 'one, three, two' },
    });
    await clock.advanceAsync(120_000);
    await expect(join('four')).rejects.toMatchObject({ code: 'cluster.fourth-replica' });
    stops.get('one')!.abort();
    const gone = first.leave();
    await clock.advanceAsync(1_000);
    await gone;
    await join('four');
  });

  it('accepts a replica that returns under its name', async () => {
    const { join } = setUp();
    for (const node of ['one', 'two', 'three', 'two']) await join(node);
  });

  it('accepts a member that replaces a replica whose entry has not expired yet', async () => {
    const { join } = setUp();
    for (const node of ['one', 'two', 'three']) await join(node);
    await expect(join('new', { isMember: true })).resolves.toHaveProperty('leave');
  });

  it('refuses another cluster in the same etcd', async () => {
    const { join } = setUp();
    await join('one');
    await expect(join('far', { cluster: 'east' })).rejects.toMatchObject({
      code: 'cluster.other-cluster',
      parameters: { cluster: 'east', other: 'west' },
    });
  });

  it('refuses a replica beside another registry, and names the first one', async () => {
    const { join } = setUp();
    await join('one');
    await expect(join('two', { registry: 'r2' })).rejects.toMatchObject({
      code: 'cluster.other-registry',
      parameters: { node: 'one' },
    });
  });

  it('refuses an unsupported etcd, and accepts one that only tells root its version', async () => {
    const { etcd, join } = setUp();
    for (const version of ['3.3.27', '2.3.8', '4.0.0']) {
      etcd.version = version;
      await expect(join('one')).rejects.toMatchObject({ code: 'etcd.unsupported' });
    }
    for (const version of ['3.4.0', '3.5.16', '3.6.0-rc.1', '']) {
      etcd.version = version;
      await join('one');
    }
  });

  it('waits for an etcd that does not answer, and registers again after a lost quorum', async () => {
    const { clock, etcd, join } = setUp();
    etcd.hasQuorum = false;
    clock.after(10_000, () => (etcd.hasQuorum = true));
    await join('one');
    expect(clock.monotonicMs()).toBeGreaterThanOrEqual(10_000);
    etcd.hasQuorum = false;
    await clock.advanceAsync(120_000);
    etcd.hasQuorum = true;
    await clock.advanceAsync(20_000);
    expect(etcd.value('/servicecenter-syncer/v1/replicas/one')).toContain('r1');
  });
});
