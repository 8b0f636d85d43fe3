// Every kind writes its copies through this one: what it must never touch stays as it is, whatever the kind does.

import { beforeEach, describe, expect, it } from 'vitest';
import type { Instance, ServiceKey } from '../../model/service.ts';
import { readInstanceStamp, stampInstance } from '../../model/stamp.ts';
import { createCopyWriter, type CopyCalls, type RewritingWriter } from './instances.ts';
import { createKeyedLock } from '../../support/keyed-lock.ts';
import { done } from '../http/write-failure.ts';

const key: ServiceKey = {
  domain: 'default',
  project: 'default',
  environment: '',
  app: 'shop',
  name: 'orders',
  version: '1.0.0',
};
const ref = { domain: 'default', project: 'default', serviceId: 'orders', instanceId: 'i' };
const signal = new AbortController().signal;
const native: Instance = {
  serviceId: 'orders',
  instanceId: 'i',
  endpoints: [],
  hostName: 'h',
  status: 'UP',
  properties: {},
  healthCheck: undefined,
  dataCenterInfo: undefined,
  version: '',
};

function copyOf(origin: string, epoch = 1): Instance {
  const [originCluster = '', originInstance = ''] = origin.split('/');
  const stamp = { originCluster, originInstance, originService: 's', epoch };
  return { ...native, properties: stampInstance({}, stamp, undefined) };
}

describe('the writer of copies', () => {
  let there: Instance | undefined;
  /** What the kind was asked to do. */
  let asked: string[];
  /** So often somebody else is faster. */
  let overtaken: number;
  let calls: CopyCalls<{ readonly key: ServiceKey }, Instance>;
  let writer: RewritingWriter;

  beforeEach(() => {
    [there, asked, overtaken] = [undefined, [], 0];
    const act = (what: string, next: Instance | undefined) => {
      asked.push(what);
      if (overtaken > 0) {
        overtaken -= 1;
        return Promise.resolve('overtaken' as const);
      }
      there = next;
      return Promise.resolve(done);
    };
    calls = {
      lock: createKeyedLock(),
      identityOf: ({ serviceId }) => (serviceId === 'orders' ? { key } : undefined),
      lockOf: (_, { instanceId }) => instanceId,
      find: () => Promise.resolve({ ok: true, value: there }),
      stampIn: ({ properties }) => readInstanceStamp(properties),
      writeOf: (copy) => () => act('write', copy),
      remove: () => act('remove', undefined),
      renew: (refs) => Promise.resolve({ ok: true, value: refs }),
      read: () => Promise.resolve({ ok: true, value: there }),
    };
    writer = createCopyWriter(calls);
  });

  it.each([
    ["an application's own", native, 'not-ours', 'i was registered by an application'],
    ["another site's copy", copyOf('west/i'), 'not-ours', 'i is the copy of west/i'],
    ['the copy of another instance', copyOf('south/j'), 'not-ours', 'i is the copy of south/j'],
    ["a newer writer's", copyOf('south/i', 2), 'fenced', 'i was written in epoch 2, ours is 1'],
  ])('does not write over %s', async (_what, found, code, detail) => {
    there = found;
    const result = await writer.putInstance(key, copyOf('south/i'), signal);
    expect(result).toEqual({ ok: false, failure: { code, retry: false, detail } });
    expect([there, asked]).toEqual([found, []]);
  });

  it.each([
    ["an application's own", native],
    ["another site's copy", copyOf('west/i')],
  ])('does not remove %s', async (_what, found) => {
    there = found;
    const result = await writer.removeInstance(ref, 'south', signal);
    expect(result).toMatchObject({ ok: false, failure: { code: 'not-ours' } });
    expect([there, asked]).toEqual([found, []]);
  });

  it('looks again where somebody was faster, and never writes over what came instead', async () => {
    overtaken = 1;
    expect(await writer.putInstance(key, copyOf('south/i'), signal)).toEqual(done);
    expect(there?.version).toBe('1.0.0');
    overtaken = 1;
    const removal = writer.removeInstance(ref, 'south', signal);
    there = native;
    expect(await removal).toMatchObject({ failure: { code: 'not-ours' } });
    expect(there).toBe(native);
  });

  it('refuses nothing by what it remembers alone', async () => {
    let seen: Instance | undefined = native;
    const remembering = createCopyWriter<{ readonly key: ServiceKey }, Instance>({
      ...calls,
      remembers: true,
      find: (_ref, _identity, { again }) =>
        Promise.resolve({ ok: true, value: again ? there : seen }),
    });
    expect(await remembering.putInstance(key, copyOf('south/i'), signal)).toEqual(done);
    seen = native;
    expect(await remembering.removeInstance(ref, 'south', signal)).toEqual(done);
    expect(asked).toEqual(['write', 'remove']);
    there = native;
    expect(await remembering.removeInstance(ref, 'south', signal)).toMatchObject({
      failure: { code: 'not-ours' },
    });
  });

  it('writes a copy once more as it is by then, and brings back none that was removed', async () => {
    there = copyOf('south/i');
    const newer = writer.putInstance(key, { ...copyOf('south/i'), hostName: 'newer' }, signal);
    const again = writer.rewriteInstance(ref, signal);
    expect([await newer, await again]).toEqual([done, done]);
    expect(there.hostName).toBe('newer');
    const removal = writer.removeInstance(ref, 'south', signal);
    expect([await writer.rewriteInstance(ref, signal), await removal]).toEqual([done, done]);
    expect(there).toBeUndefined();
    there = native;
    expect(await writer.rewriteInstance(ref, signal)).toEqual(done);
    expect(there).toBe(native);
    expect(asked).toEqual(['write', 'write', 'remove']);
  });

  it('gives up what is overtaken each time, to be tried later', async () => {
    overtaken = Infinity;
    expect(await writer.putInstance(key, copyOf('south/i'), signal)).toMatchObject({
      failure: { code: 'server-error', retry: true },
    });
  });

  it('takes what is gone already for removed', async () => {
    expect(await writer.removeInstance(ref, 'south', signal)).toEqual(done);
    const elsewhere = { ...ref, serviceId: 'none of ours' };
    expect(await writer.removeInstance(elsewhere, 'south', signal)).toEqual(done);
    expect(asked).toEqual([]);
  });

  it('refuses a copy without a stamp as a broken call, and one of a service that is none', async () => {
    await expect(writer.putInstance(key, native, signal)).rejects.toThrow('carries no stamp');
    const other = { ...key, version: '2.0.0' };
    expect(await writer.putInstance(other, copyOf('south/i'), signal)).toMatchObject({
      failure: { code: 'service-gone', retry: true },
    });
  });
});
