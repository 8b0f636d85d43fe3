import { expect, it, vi } from 'vitest';
import { updateProxy } from './proxy.ts';

const variables = { HTTPS_PROXY: 'edge:p%40ss%3A1@proxy.test:3128' };

function setUp(env: NodeJS.ProcessEnv) {
  const setProxy = vi.fn(async (_config: object) => undefined);
  const proxy = updateProxy('https://feed.test/', { setProxy }, env);
  return { proxy, settings: () => setProxy.mock.calls.flat() };
}

it.each([
  [{}, []],
  [variables, [{ proxyRules: 'http://proxy.test:3128' }]],
  [{ ...variables, NO_PROXY: '.test' }, [{ mode: 'direct' }]],
  [{ HTTPS_PROXY: 'socks5://proxy.test' }, [{ mode: 'system' }]],
])('with %j, sets %j', async (env, expected) => {
  const { proxy, settings } = setUp(env);
  expect(await proxy.run(async () => 'answer')).toBe('answer');
  expect(settings()).toEqual(expected);
});

it('gives the login once, and only to the proxy', async () => {
  const { proxy } = setUp(variables);
  const challenged = async () => [false, true, true].map((isProxy) => proxy.loginFor({ isProxy }));
  expect(await proxy.run(challenged)).toEqual([[], ['edge', 'p@ss:1'], []]);
});

it("falls back on the system's settings, without the login", async () => {
  const { proxy, settings } = setUp(variables);
  const request = vi.fn(async () => proxy.loginFor({ isProxy: true }));
  expect(await proxy.run(request.mockRejectedValueOnce(new Error('refused')))).toEqual([]);
  expect(settings().at(-1)).toEqual({ mode: 'system' });
});
