import { expect, it, vi } from 'vitest';
import { createApi } from './api.ts';
import { consulSettings } from './options.ts';

it('has Consul answer a blocking query before the 60 s that nginx allows by default', async () => {
  const call = vi.fn(async (_request: { path: string }) => ({ kind: 'failed' }));
  const api = createApi({ call } as never, consulSettings({ addresses: ['http://consul:8500'] }));
  await api.names({ index: 7, signal: new AbortController().signal });
  const askedMs = Number(/wait=(\d+)ms/.exec(call.mock.lastCall?.[0].path ?? '')?.[1]);
  expect(askedMs * (17 / 16)).toBeLessThan(58_000);
});
