import { beforeEach, describe, expect, it } from 'vitest';
import type { Instance, Service } from '../../model/service.ts';
import { stampInstance, stampService } from '../../model/stamp.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { RegistryChange, RegistryCondition } from '../driver.ts';
import { createSnapshotFeed, type SnapshotFeed } from './snapshot-feed.ts';

const service = { domain: 'd', project: 'p', serviceId: 's', name: 'n', properties: {} } as Service;
const leaseMs = 20_000;
const instanceOf = (id: number, hostName = ''): Instance => ({
  serviceId: 's',
  instanceId: `i${id}`,
  endpoints: [],
  hostName,
  status: 'UP',
  properties: {},
  healthCheck: { mode: 'push', port: 0, interval: 5, times: 3, url: '' },
  dataCenterInfo: undefined,
  version: '',
});
const view = (...ids: number[]) => ({
  services: [service],
  instances: ids.map((id) => instanceOf(id)),
});
const nothing = { services: [], instances: [] };

let clock: VirtualClock;
let feed: SnapshotFeed;
let changes: RegistryChange[];
let conditions: RegistryCondition[];
let again: number;

beforeEach(() => {
  clock = new VirtualClock();
  changes = [];
  conditions = [];
  again = 0;
  feed = createSnapshotFeed({
    clock,
    logger: silentLogger,
    address: () => 'here',
    ownersWaitMs: 2_000,
    again: () => (again += 1),
  });
});

function start(known?: number): void {
  feed.start(
    {
      changed: (change) => changes.push(change),
      condition: (condition) => conditions.push(condition),
    },
    known === undefined ? undefined : { known },
  );
}
/** A reading every half second for so long. */
function read(snapshot: Parameters<SnapshotFeed['seen']>[0], forMs = 0): void {
  for (let passedMs = 0; passedMs <= forMs; passedMs += 500) {
    clock.advance(500);
    feed.seen(snapshot);
  }
}
const removed = () => changes.flatMap(({ removedInstances }) => removedInstances);
const condition = (): string => {
  const last = conditions.at(-1);
  return last === undefined || last.state === 'answering' ? 'answering' : last.reason;
};

describe('the snapshot feed', () => {
  it('reports everything first, then what is new or different, and equal content never again', () => {
    start(0);
    read(view(1, 2));
    read(view(1, 2));
    read({ services: [service], instances: [instanceOf(1), instanceOf(2, 'moved')] });
    expect(changes.map(({ instances }) => instances.map(({ instanceId }) => instanceId))).toEqual([
      ['i1', 'i2'],
      ['i2'],
    ]);
    expect(condition()).toBe('answering');
  });

  it('says when the registry received what is new: after the last reading had begun', () => {
    start(0);
    const reading = (snapshot: Parameters<SnapshotFeed['seen']>[0]): number => {
      clock.advance(500);
      const beganMs = clock.monotonicMs();
      clock.advance(300);
      feed.seen(snapshot, beganMs);
      return beganMs;
    };
    const firstMs = reading(view(1));
    const offsetMs = clock.nowMs() - clock.monotonicMs();
    reading(view(1, 2));
    const { since, instances } = changes.at(-1)!;
    expect(since?.(instances[0]!)).toEqual({ fromMs: firstMs + offsetMs, toMs: clock.nowMs() });
  });

  it('removes by a tombstone what two readings do not list, and asks for the second one', () => {
    start(0);
    read(view(1, 2, 3));
    read(view(1, 3));
    expect(removed()).toEqual([]);
    expect(again).toBe(1);
    read(view(1, 3));
    expect(removed()).toMatchObject([{ instanceId: 'i2', proof: 'tombstone' }]);
  });

  it('reports changes, but concludes nothing, while a reading may be out of date', () => {
    start(0);
    const lack = { reason: 'refused-rights', detail: 'one folder', interrupts: false } as const;
    feed.seen(view(1), undefined, lack);
    expect(changes.flatMap(({ instances }) => instances)).toHaveLength(1);
    expect(condition()).toBe('refused-rights');
    read(view(1));
    expect(condition()).toBe('answering');
  });

  it('keeps what one reading left out and the next one lists', () => {
    start(0);
    read(view(1, 2));
    read(view(1));
    read(view(1, 2), 5_000);
    expect(removed()).toEqual([]);
    expect(changes).toHaveLength(1);
  });

  it('concludes nothing from an error, and gives owners a lease after an outage', () => {
    start(0);
    read(view(1, 2), 5_000);
    feed.failed({ reason: 'unreachable', detail: 'refused', interrupts: true });
    expect(condition()).toBe('unreachable');
    clock.advance(3_000);
    read(view(1), leaseMs - 2_000);
    expect(removed()).toEqual([]);
    expect(condition()).toBe('waiting-for-owners');
    read(view(1), 6_000);
    expect(removed()).toMatchObject([{ instanceId: 'i2', proof: 'absence' }]);
    expect(condition()).toBe('answering');
  });

  it('counts a repeated snapshot object as proof that a service has survived an outage', () => {
    const both = { ...view(1), services: [service, { ...service, serviceId: 'other' }] };
    start(0);
    read(both);
    feed.failed({ reason: 'unreachable', detail: 'refused', interrupts: true });
    read(both, 10_000);
    read(view(1), 1_000);
    expect(changes.at(-1)?.removedServices).toMatchObject([
      { serviceId: 'other', proof: 'tombstone' },
    ]);
    expect(condition()).toBe('answering');
  });

  it('reports the last of two services with the same id, and only once', () => {
    const twice = () => ({ ...view(1), services: [service, { ...service, name: 'last' }] });
    start(0);
    read(twice());
    read(twice());
    expect(changes.flatMap(({ services }) => services)).toMatchObject([{ name: 'last' }]);
  });

  it('removes at once what left in an outage if the registry has provably kept its data', () => {
    const registered = ({ instanceId }: Instance): string => `made-${instanceId}`;
    start(0);
    read({ ...view(1, 2), registered }, 5_000);
    feed.failed({ reason: 'unreachable', detail: 'refused', interrupts: true });
    clock.advance(3_000);
    read({ ...view(1), registered }, 100);
    read({ ...view(1), registered }, 100);
    expect(removed()).toMatchObject([{ instanceId: 'i2', proof: 'tombstone' }]);
    expect(condition()).toBe('answering');
  });

  it('waits for no copy that went in an outage: nobody but the syncer brings it back', () => {
    const stamp = { originCluster: 'c', originService: 's', originInstance: 'i', epoch: 1 };
    const copy = { ...instanceOf(9), properties: stampInstance({}, stamp, undefined) };
    const { services, instances } = view(1, 2);
    start(0);
    read({ services, instances: [...instances, copy] }, 5_000);
    feed.failed({ reason: 'unreachable', detail: 'refused', interrupts: true });
    clock.advance(8_000);
    read(view(1, 2), 1_000);
    expect(removed()).toMatchObject([{ instanceId: 'i9', proof: 'absence' }]);
    expect(condition()).toBe('answering');
  });

  it('never believes a registry that comes up empty after an outage', () => {
    start(0);
    read(view(1, 2, 3), 5_000);
    feed.failed({ reason: 'unreachable', detail: 'refused', interrupts: true });
    read(nothing, 200_000);
    expect(removed()).toEqual([]);
    expect(condition()).toBe('suspicious-loss');
  });

  it('waits a lease where everything is gone at once, even without an outage that was seen', () => {
    start(0);
    read(view(1, 2), 5_000);
    read(nothing, leaseMs - 2_000);
    expect(removed()).toEqual([]);
    expect(condition()).toBe('suspicious-loss');
    read(nothing, 6_000);
    expect(removed().map(({ proof }) => proof)).toEqual(['absence', 'absence']);
  });

  it('misses no copy where nothing else was: we have removed it', () => {
    const origin = { originCluster: 'b', originService: 's', originInstance: 'i', epoch: 1 };
    const copy = instanceOf(1);
    const ours = {
      services: [{ ...service, properties: stampService({}, 'b') }],
      instances: [{ ...copy, properties: stampInstance({}, origin, undefined) }],
    };
    start(0);
    read(ours, 5_000);
    read(nothing, 2_000);
    expect(removed()).toMatchObject([{ instanceId: 'i1' }]);
    expect(condition()).toBe('answering');
  });

  it('holds a loss of more than half', () => {
    start(0);
    read(view(1, 2, 3, 4, 5, 6, 7, 8), 5_000);
    read(view(1, 2), 5_000);
    expect(removed()).toEqual([]);
    expect(condition()).toBe('suspicious-loss');
  });

  it('believes what leaves in a restart loop: as many are there as before', () => {
    start(0);
    const ids = (first: number) => Array.from({ length: 6 }, (_, index) => first + index);
    read(view(...ids(0)), 5_000);
    for (const first of [10, 20, 30, 40]) read(view(...ids(first)), 1_000);
    expect(removed().map(({ proof }) => proof)).toEqual(Array(24).fill('tombstone'));
    expect(conditions.at(-1)?.state).toBe('answering');
  });

  it('says that a registry has kept its content while nobody looked, where one registration survives', () => {
    const registered =
      (at: string) =>
      ({ instanceId }: Instance) =>
        `${at}-${instanceId}`;
    start(0);
    read({ ...view(1, 2, 3), registered: registered('first') });
    const witnesses = feed.witnesses();
    expect(witnesses).toHaveLength(3);
    const keptBy = (at: string): boolean | undefined => {
      const seen: RegistryChange[] = [];
      const later = createSnapshotFeed({
        clock,
        logger: silentLogger,
        address: () => 'here',
        ownersWaitMs: 2_000,
        again: () => undefined,
      });
      const observer = {
        changed: (change: RegistryChange) => seen.push(change),
        condition: () => undefined,
      };
      later.start(observer, { known: 4, witnesses });
      later.seen({ ...view(3), registered: registered(at) });
      return seen[0]?.kept;
    };
    expect(keptBy('first')).toBe(true);
    expect(keptBy('second')).toBeUndefined();
  });

  it('trusts an empty registry only if nothing was known of it', () => {
    start(0);
    read(nothing);
    expect(condition()).toBe('answering');
    start(7);
    read(nothing);
    expect(condition()).toBe('suspicious-loss');
  });

  it('reports nothing after it was stopped', () => {
    start(0);
    feed.stop();
    read(view(1));
    expect(changes).toEqual([]);
  });
});
