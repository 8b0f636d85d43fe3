import { expect, it } from 'vitest';
import type { Client } from './client.ts';
import { never, putPods, putService, server, start, useApiServer } from './index.fixture.ts';
import { listAll } from './resource-watch.ts';
import { serviceExportShape } from './wire.ts';

useApiServer();

it('names a namespace that is left out while it has ready pods', async () => {
  const { otherContent } = start({ namespaces: ['apps'] }).driver.builtIn!;
  putPods('orders', { a: { conditions: { ready: false } } });
  expect(await otherContent(never)).toEqual([]);
  putPods('orders', { a: {} });
  expect(await otherContent(never)).toEqual([{ kind: 'instances', name: 'shop' }]);
  server.forbidden.add('list endpointslices');
  expect(await otherContent(never)).toContainEqual({ kind: 'unreadable', name: 'namespaces' });
});

it.for([{}, { namespaces: ['shop'] }])('names no namespace that is read: %j', async (options) => {
  putPods('orders', { a: {} });
  expect(await start(options).driver.builtIn!.otherContent(never)).toEqual([]);
});

it.for([{ labels: ['tier=shared'] }, { export: 'annotated' }])(
  'names a Service that %j leaves out',
  async (options) => {
    putService('orders');
    putPods('orders', { a: {} });
    putService('idle');
    const { otherContent } = start(options).driver.builtIn!;
    await expect
      .poll(() => otherContent(never))
      .toEqual([{ kind: 'instances', name: 'shop/orders' }]);
  },
);

it('names a Service that its annotation leaves out', async () => {
  putService('orders', {}, { annotations: { 'servicecenter-syncer/export': 'false' } });
  putPods('orders', { a: {} });
  const { otherContent } = start({}).driver.builtIn!;
  await expect
    .poll(() => otherContent(never))
    .toEqual([{ kind: 'instances', name: 'shop/orders' }]);
});

it('starts a list again if its next page has expired, and does not take it for empty', async () => {
  const page = (name: string, next: string) => ({
    ok: true,
    value: {
      metadata: { resourceVersion: '1', continue: next },
      items: [{ metadata: { name, namespace: 'shop', uid: name, resourceVersion: '1' } }],
    },
  });
  const expired = { ok: false, error: { kind: 'refused', status: 410 } };
  const answers = [page('gone', 'more'), expired, page('orders', '')];
  const client = { call: async () => answers.shift() } as unknown as Client;
  const listed = await listAll(client, '/list', serviceExportShape, never);
  expect(listed.ok && [...listed.value.found.keys()]).toEqual(['shop/orders']);
});
