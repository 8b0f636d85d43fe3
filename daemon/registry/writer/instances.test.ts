import { expect, it } from 'vitest';
import type { Instance } from '../../model/service.ts';
import { done, notOurs, tooLarge } from '../write-failure.ts';
import { copyOf, key, native, ok, refOf, setUp, signal } from './writer.fixture.ts';

it.each([
  ['a native', native, 'not-ours', 'i was registered by an application'],
  ["another site's copy", copyOf({ origin: 'west/i' }), 'not-ours', 'i is the copy of west/i'],
  [
    'the copy of another instance',
    copyOf({ origin: 'south/j' }),
    'not-ours',
    'i is the copy of south/j',
  ],
  ["a newer writer's copy", copyOf({ epoch: 2 }), 'fenced', 'i was written in epoch 2, ours is 1'],
])('does not write over %s', async (_what, existing, code, detail) => {
  const { put, instances, requests } = setUp();
  instances.set('i', existing);
  expect(await put(copyOf())).toEqual({ ok: false, failure: { code, retry: false, detail } });
  expect(requests).toEqual([]);
});

it.each([
  ['a native', native],
  ["another site's copy", copyOf({ origin: 'west/i' })],
])('does not remove %s', async (_what, existing) => {
  const { remove, instances, requests } = setUp();
  instances.set('i', existing);
  expect(await remove()).toMatchObject({ failure: { code: 'not-ours' } });
  expect(requests).toEqual([]);
});

it('leaves a copy alone that the sink does not own', async () => {
  const rejection = notOurs('on another node');
  const { writer, put, remove, instances, requests } = setUp({ checkOwner: () => rejection });
  instances.set('i', copyOf());
  expect([await put(copyOf()), await remove()]).toEqual([rejection, rejection]);
  await writer.rewrite(refOf());
  expect(requests).toEqual([]);
});

it('reads again when it is overtaken, and never writes over what came instead', async () => {
  const { put, remove, instances, state } = setUp();
  state.overtaken = 1;
  expect(await put(copyOf())).toEqual(done);
  expect(instances.get('i')?.version).toBe('1.0.0');
  state.overtaken = 1;
  const removal = remove();
  instances.set('i', native);
  expect(await removal).toMatchObject({ failure: { code: 'not-ours' } });
  expect(instances.get('i')).toBe(native);
});

it('fails a write that is overtaken every time, so that it is retried later', async () => {
  const { put, state } = setUp();
  state.overtaken = Infinity;
  expect(await put(copyOf())).toMatchObject({ failure: { code: 'server-error', retry: true } });
});

it("rejects nothing because of the sink's memory alone", async () => {
  const { put, remove, instances, requests } = setUp({ peek: () => [native] });
  expect([await put(copyOf()), await remove()]).toEqual([done, done]);
  expect(requests).toEqual(['put i', 'delete i']);
  instances.set('i', native);
  expect(await remove()).toMatchObject({ failure: { code: 'not-ours' } });
});

it('writes nothing if the term ends during the read', async () => {
  const term = new AbortController();
  const { calls, requests } = setUp({
    get() {
      term.abort(new Error('no longer the leader'));
      return ok<readonly Instance[]>([]);
    },
  });
  await expect(calls.putInstance(key, copyOf(), term.signal)).rejects.toThrow('no longer');
  expect(requests).toEqual([]);
});

it('rewrites a copy as it is by then, and brings back none that was removed', async () => {
  const { writer, put, remove, instances, requests } = setUp();
  instances.set('i', copyOf());
  await Promise.all([put({ ...copyOf(), hostName: 'newer' }), writer.rewrite(refOf())]);
  expect(instances.get('i')?.hostName).toBe('newer');
  await Promise.all([remove(), writer.rewrite(refOf())]);
  expect(instances.size).toBe(0);
  instances.set('i', native);
  await writer.rewrite(refOf());
  expect(requests).toEqual(['put i', 'put i', 'delete i']);
});

it('rewrites nothing in the background while this replica does not lead', async () => {
  const { writer, instances, requests, term } = setUp();
  instances.set('i', copyOf());
  term.leads = false;
  await writer.rewrite(refOf());
  expect(requests).toEqual([]);
});

it('succeeds in removing what is already gone', async () => {
  const { calls, remove, requests } = setUp();
  expect(await remove()).toEqual(done);
  expect(await calls.removeInstance({ ...refOf(), serviceId: '?' }, 'south', signal)).toEqual(done);
  expect(requests).toEqual([]);
});

it('throws for a copy without a stamp, and fails one of an unknown service', async () => {
  const { calls, put } = setUp();
  await expect(put(native)).rejects.toThrow('carries no stamp');
  expect(await calls.putInstance({ ...key, version: '2.0.0' }, copyOf(), signal)).toMatchObject({
    failure: { code: 'service-gone', retry: true },
  });
});

it('sends nothing for a copy that the registry cannot hold', async () => {
  const { put, requests } = setUp({ validate: () => tooLarge('16 KiB') });
  expect(await put(copyOf())).toEqual(tooLarge('16 KiB'));
  expect(await put({ ...copyOf(), hostName: 'h'.repeat(254) })).toMatchObject({
    failure: { code: 'invalid' },
  });
  expect(requests).toEqual([]);
});

it('converts the error of a request to a failure that names the write', async () => {
  const error = { kind: 'refused', status: 403, code: '', message: 'denied' } as const;
  const { put } = setUp({ put: () => Promise.resolve({ ok: false, error }) });
  expect(await put(copyOf())).toEqual({
    ok: false,
    failure: { code: 'rights', retry: true, detail: 'register i: HTTP 403  denied' },
  });
});

it('does not remove a copy that has moved to another service with its id', async () => {
  const { remove, instances, requests } = setUp();
  instances.set('i', { ...copyOf(), serviceId: 'renamed' });
  expect(await remove()).toEqual(done);
  expect(requests).toEqual([]);
});

it('adopts an instance once, with its content, and never registers one that is gone', async () => {
  const { calls, instances, requests } = setUp({ peek: () => [native] });
  const origin = { originCluster: 'south', originService: 's', originInstance: 'o', epoch: 0 };
  const adopt = () => calls.adoptInstance(key, refOf(), origin, signal);
  expect(await adopt()).toEqual(done);
  expect(requests).toEqual([]);
  instances.set('i', native);
  await adopt();
  await adopt();
  expect(requests).toEqual(['put i']);
  expect(instances.get('i')).toEqual({
    ...native,
    properties: expect.objectContaining({ 'syncer-adopted': 'i', 'syncer-origin-instance': 'o' }),
  });
});
