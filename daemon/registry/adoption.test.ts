import { expect, it, onTestFinished } from 'vitest';
import type { Instance } from '../model/service.ts';
import { isAdopted, readInstanceStamp, stampInstance } from '../model/stamp.ts';
import { silentLogger } from '../support/logger.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { scriptedDriver } from './adoption.fixture.ts';
import { adoptCopies } from './adoption.ts';
import { key, native, refOf, signal } from './writer/writer.fixture.ts';

const origin = { originCluster: 'south', originService: 's', originInstance: 'o', epoch: 0 };
const unstamped = { ...native, instanceId: 'copy' };

function setUp(...content: Instance[]) {
  const scripted = scriptedDriver();
  const clock = new VirtualClock();
  const finished: number[] = [];
  const driver = adoptCopies(scripted.driver, {
    clock,
    logger: silentLogger,
    originOf: ({ instanceId }) => (instanceId === 'copy' ? origin : undefined),
    finished: (count) => finished.push(count),
  });
  /** Each report as `id` for a native, or `id from site`. */
  const reported: string[] = [];
  driver.start({
    changed({ instances }) {
      for (const { instanceId, properties } of instances) {
        const stamp = readInstanceStamp(properties);
        reported.push(stamp ? `${instanceId} from ${stamp.originCluster}` : instanceId);
      }
    },
    condition: () => undefined,
  });
  onTestFinished(() => driver.stop());
  for (const instance of content) scripted.registry.set(instance.instanceId, instance);
  scripted.report({ instances: content });
  return { ...scripted, driver, clock, reported, finished };
}

it('reports a proven copy as a copy at once, stamps it, and leaves natives alone', async () => {
  const { clock, reported, writes, registry, finished } = setUp(native, unstamped);
  expect(reported).toEqual(['i', 'copy from south']);
  await clock.advanceAsync(70_000);
  expect(writes).toEqual(['adopt copy']);
  expect(isAdopted(registry.get('copy')!)).toBe(true);
  expect(registry.get('i')).toBe(native);
  expect(finished).toEqual([1]);
});

it('keeps the origin in a stamp that came through the Go syncer', async () => {
  const exact = { ...origin, originInstance: 'exact', epoch: 9 };
  const properties = stampInstance({}, exact, undefined);
  const { clock, registry } = setUp({ ...unstamped, properties });
  await clock.advanceAsync(1);
  expect(readInstanceStamp(registry.get('copy')!.properties)).toEqual({ ...exact, epoch: 0 });
});

it('stamps before a put or a removal that comes first', async () => {
  const put = setUp(unstamped);
  await put.driver.putInstance(key, unstamped, signal);
  expect(put.writes).toEqual(['adopt copy', 'put copy']);
  const removal = setUp(unstamped);
  await removal.driver.removeInstance(refOf('copy'), 'south', signal);
  expect(removal.writes).toEqual(['adopt copy', 'remove copy']);
});

it('is not finished while a stamp is missing, and a follower writes none', async () => {
  const { clock, state, term, writes, finished } = setUp(unstamped);
  term.leads = false;
  await clock.advanceAsync(70_000);
  state.isReachable = false;
  term.leads = true;
  await clock.advanceAsync(10_000);
  expect({ writes, finished }).toEqual({ writes: [], finished: [] });
  state.isReachable = true;
  await clock.advanceAsync(5_000);
  expect({ writes, finished }).toEqual({ writes: ['adopt copy'], finished: [1] });
});

it('ignores a read that is older than the stamp', async () => {
  const { clock, report, reported } = setUp(unstamped);
  await clock.advanceAsync(1);
  report({ instances: [unstamped] });
  await clock.advanceAsync(5_000);
  expect(reported).toEqual(['copy from south']);
});

it('never touches an application that registers with the id of an adopted copy', async () => {
  const { clock, driver, registry, report, reported, writes } = setUp(unstamped);
  await clock.advanceAsync(1);
  registry.set('copy', unstamped);
  report({ instances: [unstamped] });
  await clock.advanceAsync(5_000);
  expect(reported).toEqual(['copy from south', 'copy']);
  const removed = await driver.removeInstance(refOf('copy'), 'south', signal);
  expect(removed).toMatchObject({ failure: { code: 'not-ours' } });
  expect(writes).toEqual(['adopt copy']);
});

it('never touches an application that takes the id of a copy that has expired', async () => {
  const { clock, term, registry, report, reported, writes } = setUp(unstamped);
  term.leads = false;
  registry.delete('copy');
  report({ removedInstances: [{ ...refOf('copy'), proof: 'tombstone' }] });
  registry.set('copy', unstamped);
  report({ instances: [unstamped] });
  term.leads = true;
  await clock.advanceAsync(5_000);
  expect({ reported, writes }).toEqual({ reported: ['copy from south', 'copy'], writes: [] });
});

it.each([
  [30_000, 'copy from south'],
  [61_000, 'copy'],
])('takes a mapped id that first appears after %i ms for "%s"', async (afterMs, expected) => {
  const { clock, report, reported } = setUp();
  await clock.advanceAsync(afterMs);
  report({ instances: [unstamped] });
  expect(reported).toEqual([expected]);
});
