import { expect, it } from 'vitest';
import type { PoolMember } from '../gossip/pool.ts';
import { hasDrifted, compareSamples, sampleOf } from '../../model/registry-sample.ts';
import type { Instance } from '../../model/service.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { viewPool, type PoolView } from './peers.ts';
import { RegistryComparer } from './registry-comparer.ts';
import { writeTags } from '../directory/tags.ts';

/** A registry with the instances `from` to `to`. */
function registry(from: number, to: number): string {
  return sampleOf(
    Array.from(
      { length: to - from },
      (_, index) =>
        ({ serviceId: 's', instanceId: `i${from + index}`, endpoints: [] }) as unknown as Instance,
    ),
  );
}

it('a sample distinguishes registries, even while they change', () => {
  expect(compareSamples(registry(0, 5_000), registry(3, 5_002))).toBe('same');
  expect(compareSamples(registry(0, 1), registry(0, 1))).toBe('same');
  expect(compareSamples(registry(0, 5_000), registry(5_000, 10_000))).toBe('other');
  expect(compareSamples(registry(0, 3), registry(0, 0))).toBe('other');
  expect(compareSamples(registry(0, 0), registry(0, 0))).toBeUndefined();
  expect(compareSamples('', registry(0, 3))).toBeUndefined();
});

it('a sample is renewed when it is out of date, not at every change', () => {
  expect(hasDrifted('', registry(0, 5_000))).toBe(true);
  expect(hasDrifted(registry(0, 5_000), registry(0, 5_000))).toBe(false);
  expect(hasDrifted('1.2.3.4.5.6.7.8', '1.2.3.4.5.6.9.a')).toBe(false);
  expect(hasDrifted('1.2.3.4.5.6.7.8', '1.2.3.4.5.9.a.b')).toBe(true);
  expect(hasDrifted(registry(0, 3), registry(0, 0))).toBe(true);
  expect(hasDrifted(registry(0, 0), registry(0, 1))).toBe(true);
});

/** Returns what syncer `a` of site x sees some time after the others have published their samples. */
function seen(
  others: readonly { readonly name: string; readonly cluster: string; readonly holds: string }[],
  clusterPort = 0,
  afterMs = 60_000,
): PoolView {
  const clock = new VirtualClock();
  const comparer = new RegistryComparer(clock);
  const address = { registry: 'of http://reg:30100', rpcPort: 1, tls: false, api: 1, clusterPort };
  const all = [{ name: 'a', cluster: 'x', holds: registry(0, 20) }, ...others];
  const members = all.map(({ name, ...tags }): PoolMember => {
    const place = { address: '10.0.0.1', port: 1, roundTripMs: undefined, sinceMs: 0 };
    return { name, status: 'alive', tags: writeTags({ ...address, ...tags }), ...place };
  });
  const own = { cluster: 'x', registry: address.registry, node: 'a' };
  comparer.see(members);
  clock.advance(afterMs);
  return viewPool(members, own, new Map(), comparer);
}

it('two registries with one address and one name are distinguished by their contents', () => {
  const b = { name: 'b', cluster: 'x', holds: registry(50, 70) };
  expect(seen([b]).conflicts).toMatchObject([{ own: true, refusedMembers: ['b (10.0.0.1:1)'] }]);
  // The other syncer may only have seen a change earlier.
  expect(seen([b], 0, 1_000).conflicts).toEqual([]);
  // A site that is neither of the two distinguishes them, too.
  const [c, d] = ['c', 'd'].map((name, at) => ({
    name,
    cluster: 'y',
    holds: registry(100 + 50 * at, 120 + 50 * at),
  }));
  if (c === undefined || d === undefined) throw new Error('no two');
  expect(seen([c, d]).conflicts).toMatchObject([{ cluster: 'y', keptMembers: ['c (10.0.0.1:1)'] }]);
});

it('another syncer of our registry is reported unless it is a replica', () => {
  const holds = registry(0, 20);
  const members = ['b (10.0.0.1:1)'];
  const named = (site: string) => [{ cluster: site, beside: 'x', members }];
  expect(seen([{ name: 'b', cluster: 'y', holds }]).sharedRegistries).toEqual(named('y'));
  expect(seen([{ name: 'b', cluster: 'x', holds }]).sharedRegistries).toEqual(named('x'));
  expect(seen([{ name: 'b', cluster: 'x', holds }], 30_192).sharedRegistries).toBeUndefined();
  expect(
    seen([{ name: 'b', cluster: 'y', holds: registry(50, 70) }]).sharedRegistries,
  ).toBeUndefined();
  const elsewhere = ['y', 'z'].map((site) => ({
    name: site,
    cluster: site,
    holds: registry(50, 70),
  }));
  expect(seen(elsewhere).sharedRegistries).toMatchObject([{ cluster: 'z', beside: 'y' }]);
});

it('compares a member only with those that may use the same registry', () => {
  const clock = new VirtualClock();
  const comparer = new RegistryComparer(clock);
  const names = Array.from({ length: 50 }, (_, number) => `m${number}`);
  const see = (holdsOf: (number: number) => string): void => {
    const address = { registry: 'r', rpcPort: 1, tls: false, api: 1, clusterPort: 0 };
    const place = { address: '10.0.0.1', port: 1, roundTripMs: undefined, sinceMs: 0 };
    comparer.see(
      names.map((name, number): PoolMember => {
        const tags = writeTags({ ...address, cluster: name, holds: holdsOf(number) });
        return { name, status: 'alive', tags, ...place };
      }),
    );
  };
  const own = (number: number) => registry(100 * number, 100 * number + 20);
  see((number) => own(number === 7 ? 3 : number));
  const pairs = names.map((name) => [...comparer.similarTo(name)]);
  expect(
    pairs.flatMap((similar, number) => similar.map((other) => [names[number], other])),
  ).toEqual([
    ['m3', 'm7'],
    ['m7', 'm3'],
  ]);
  expect(comparer.compare('m3', 'm7')).toBe('same');
  // One syncer may report a change of the registry later than the other.
  see(own);
  expect([...comparer.similarTo('m3')]).toEqual(['m7']);
  expect(comparer.compare('m7', 'm3')).toBe('same');
  clock.advance(20_000);
  expect(comparer.compare('m7', 'm3')).toBe('other');
  expect([...comparer.similarTo('m3')]).toEqual([]);
});
