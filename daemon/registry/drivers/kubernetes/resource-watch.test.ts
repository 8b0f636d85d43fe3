// Tests our own writes while a list is read, which may not contain them yet, and the pauses after refused watches.

import { setImmediate as turn } from 'node:timers/promises';
import { afterEach, expect, it } from 'vitest';
import { sleep, systemClock } from '../../../support/clock.ts';
import { systemRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { badAnswer, type Result } from '../../result.ts';
import { rejectionIn, type Client } from './client.ts';
import { sliceShape, type SliceObject } from './wire.ts';
import { createResourceWatch, type ResourceWatch } from './resource-watch.ts';

const slice = (name: string, resourceVersion: number, uid = name): SliceObject =>
  sliceShape.parse({
    metadata: { name, namespace: 'apps', uid, resourceVersion: String(resourceVersion) },
    addressType: 'IPv4',
    ports: [],
    endpoints: [],
  });

let watch: ResourceWatch<SliceObject> | undefined;
afterEach(() => watch?.stop());

/** Starts a watch. Its first list is not answered until `answer` is called. */
function listing() {
  const gone: string[] = [];
  const answered = Promise.withResolvers<Result<unknown>>();
  const made = createResourceWatch<SliceObject>({
    client: {
      call: () => answered.promise,
      probe: () => answered.promise,
      // Nothing happens until the watch is stopped.
      watch: (_path, _event, signal) =>
        new Promise((resolve) => signal.addEventListener('abort', () => resolve(undefined))),
      close: async () => undefined,
    },
    clock: systemClock,
    random: systemRandom,
    path: '/slices',
    shape: sliceShape,
    changed: (key, object) => {
      if (object === undefined) gone.push(key);
    },
    statusChanged: () => undefined,
  });
  watch = made;
  made.start();
  const answer = async (resourceVersion: number, items: readonly SliceObject[]): Promise<void> => {
    const metadata = { resourceVersion: String(resourceVersion) };
    answered.resolve({ ok: true, value: { metadata, items } });
    await expect.poll(() => made.synced).toBe(true);
  };
  return { made, gone, answer };
}

it('keeps what was written while a list was read', async () => {
  const { made, gone, answer } = listing();
  made.wrote(slice('new', 12));
  made.wrote(slice('changed', 13));
  await answer(11, [slice('changed', 10)]);
  expect(made.get('apps/new')?.metadata.resourceVersion).toBe('12');
  expect(made.get('apps/changed')?.metadata.resourceVersion).toBe('13');
  expect(gone).toEqual([]);
});

it('does not restore what was removed while a list was read', async () => {
  const { made, answer } = listing();
  made.wrote(slice('old', 10));
  made.removed(slice('old', 10));
  await answer(11, [slice('old', 10)]);
  expect(made.get('apps/old')).toBeUndefined();
});

it('uses the list if somebody else has changed or removed an object since then', async () => {
  const { made, gone, answer } = listing();
  made.wrote(slice('theirs', 10));
  made.wrote(slice('lost', 11));
  await answer(13, [slice('theirs', 12)]);
  expect(made.get('apps/theirs')?.metadata.resourceVersion).toBe('12');
  expect(gone).toEqual(['apps/lost']);
});

/** Returns the seconds at which a server is listed in the first minute, if its watches end like this. */
async function listedAt(end: (clock: VirtualClock) => Client['watch']): Promise<number[]> {
  const clock = new VirtualClock();
  const startMs = clock.monotonicMs();
  const seconds: number[] = [];
  const call = (): Promise<Result<unknown>> => {
    seconds.push(Math.floor((clock.monotonicMs() - startMs) / 1_000));
    return Promise.resolve({ ok: true, value: { metadata: { resourceVersion: '1' }, items: [] } });
  };
  watch = createResourceWatch<SliceObject>({
    client: { call, probe: call, watch: end(clock), close: async () => undefined },
    clock,
    random: { next: () => 0.5 },
    path: '/slices',
    shape: sliceShape,
    changed: () => undefined,
    statusChanged: () => undefined,
  });
  watch.start();
  for (let step = 0; step < 590; step++) {
    await turn();
    await clock.advanceAsync(100);
  }
  return seconds;
}

it.each<[string, Client['watch']]>([
  ['its header', async () => rejectionIn(429, 'busy', '15')],
  [
    'an event',
    async (_path, event) => {
      event({ type: 'ERROR', object: { code: 429, details: { retryAfterSeconds: 15 } } });
      return undefined;
    },
  ],
])('waits as long as a refused watch asks in %s', async (_where, refuse) => {
  expect(await listedAt(() => refuse)).toEqual([0, 15, 30, 45]);
});

it('lists less and less often while only watches are refused', async () => {
  const seconds = await listedAt(() => async () => rejectionIn(500, 'no cache'));
  expect(seconds.filter((second) => second >= 30).length).toBeLessThanOrEqual(6);
});

it('lists at once again after a watch that has lasted', async () => {
  let watches = 0;
  const seconds = await listedAt((clock) => async (_path, _event, signal) => {
    if (++watches <= 10) return rejectionIn(500, 'no cache');
    await sleep(clock, 10_000, signal);
    return badAnswer('cut');
  });
  expect(seconds[11]! - seconds[10]!).toBeLessThanOrEqual(11);
});
