// Tests our own writes while a list is read, which may not contain them yet.

import { afterEach, expect, it } from 'vitest';
import { systemClock } from '../../../support/clock.ts';
import { systemRandom } from '../../../support/random.ts';
import type { Result } from '../../result.ts';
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
