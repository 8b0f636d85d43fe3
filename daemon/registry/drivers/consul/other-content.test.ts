import { expect, it } from 'vitest';
import { fakeConsul, started } from './fake-consul.fixture.ts';

it('names keys, sessions, queries, and the parts of a Consul that are not read', async () => {
  const { fake, url } = await fakeConsul();
  fake.instead = (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', url);
    const namespace = searchParams.get('ns');
    const body = {
      '/v1/namespaces': ['default', 'empty', 'prod'].map((Name) => ({ Name })),
      '/v1/catalog/datacenters': ['dc1', 'dc2'],
      '/v1/partitions': [{ Name: 'default' }, { Name: 'bank' }],
      '/v1/session/list': [{ ID: '1', Name: '' }],
      '/v1/query': [{ ID: '2', Name: 'nearest' }],
      '/v1/internal/ui/services': [{ Name: 'orders' }, { Name: 'edge', Kind: 'mesh-gateway' }],
      '/v1/kv/': namespace === null ? ['config/', 'leader'] : ['config/'],
      '/v1/kv/config/': namespace === 'prod' ? ['config/orders/data'] : ['config/'],
      '/v1/catalog/services': namespace === 'empty' ? { consul: [] } : undefined,
    }[pathname];
    if (body !== undefined) response.end(JSON.stringify(body));
    return body !== undefined;
  };
  expect(await started(url).driver.builtIn!.otherContent(new AbortController().signal)).toEqual([
    { kind: 'unreadable', name: 'datacenters:dc2' },
    { kind: 'configuration', name: 'leader' },
    { kind: 'configuration', name: 'mesh:edge' },
    { kind: 'unreadable', name: 'partitions:bank' },
    { kind: 'instances', name: 'prod' },
    { kind: 'configuration', name: 'prod:config/' },
    { kind: 'configuration', name: 'queries:nearest' },
    { kind: 'configuration', name: 'sessions:1' },
  ]);
});
