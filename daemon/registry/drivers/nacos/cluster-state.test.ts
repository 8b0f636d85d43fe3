import { expect, it } from 'vitest';
import type { NacosApi } from './api.ts';
import { ClusterState } from './cluster-state.ts';
import { readsV2 } from './read-dialects.ts';

it.each([
  [['a:8848'], { run: '7' }],
  [['a:8848', 'b:8848'], undefined],
])('knows the run of a server that may be in a cluster: %j', async (addresses, history) => {
  const data = addresses.map((address) => ({ address, extendInfo: { lastRefreshTime: 7 } }));
  const api: Pick<NacosApi, 'state' | 'members' | 'read'> = {
    state: async () => ({ version: '2.x', isClustered: true }),
    members: async () => ({ ok: true, value: addresses }),
    read: async (request) => ({ ok: true, value: request(readsV2).decode({ data }) }),
  };
  const state = new ClusterState(api, [], () => undefined);
  await state.update();
  await state.readHistory();
  expect(state.history).toEqual(history);
});
