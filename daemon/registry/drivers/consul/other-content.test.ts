import { expect, it } from 'vitest';
import { fakeConsul, started } from './fake-consul.fixture.ts';

it('names the namespaces of Consul Enterprise with applications or configuration', async () => {
  const { fake, url } = await fakeConsul();
  fake.instead = (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', url);
    const namespace = searchParams.get('ns');
    const body = {
      '/v1/namespaces': ['default', 'empty', 'prod'].map((Name) => ({ Name })),
      '/v1/kv/': namespace === null ? ['config/', 'leader'] : ['config/'],
      '/v1/kv/config/': namespace === 'prod' ? ['config/orders/data'] : ['config/'],
      '/v1/catalog/services': namespace === 'empty' ? { consul: [] } : undefined,
    }[pathname];
    if (body !== undefined) response.end(JSON.stringify(body));
    return body !== undefined;
  };
  expect(await started(url).driver.builtIn!.otherContent(new AbortController().signal)).toEqual([
    { kind: 'configuration', name: 'leader' },
    { kind: 'instances', name: 'prod' },
    { kind: 'configuration', name: 'prod:config/' },
  ]);
});
