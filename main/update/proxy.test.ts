import { expect, it, vi } from 'vitest';
import { updateProxy } from './proxy.ts';

const variables = { HTTPS_PROXY: 'edge:p%40ss%3A1@proxy.test:3128' };

function setUp(env: NodeJS.ProcessEnv) {
  const setProxy = vi.fn(async (_config: object) => undefined);
  const proxy = updateProxy('https://feed.test/', { setProxy }, env);
  return { proxy, settings: () => setProxy.mock.calls.flat() };
}

const failingOnce = <Result>(request: () => Promise<Result>) =>
  vi.fn(request).mockRejectedValueOnce(new Error('refused'));

it("keeps the system's settings if they work, and gives its proxy no login", async () => {
  const { proxy, settings } = setUp(variables);
  expect(await proxy.run(async () => proxy.loginFor({ isProxy: true }))).toEqual([]);
  expect(settings()).toEqual([]);
});

it('has no second attempt without a variable', async () => {
  await expect(setUp({}).proxy.run(failingOnce(async () => 'answer'))).rejects.toThrow('refused');
});

it.each([
  [variables, { proxyRules: 'http://proxy.test:3128' }],
  [{ ...variables, NO_PROXY: '.test' }, { mode: 'direct' }],
])('with %j, tries again with %j', async (env, expected) => {
  const { proxy, settings } = setUp(env);
  expect(await proxy.run(failingOnce(async () => 'answer'))).toBe('answer');
  expect(settings()).toEqual([expected, { mode: 'system' }]);
});

it('gives the login once, and only to the proxy', async () => {
  const { proxy } = setUp(variables);
  const challenged = async () => [false, true, true].map((isProxy) => proxy.loginFor({ isProxy }));
  expect(await proxy.run(failingOnce(challenged))).toEqual([[], ['edge', 'p@ss:1'], []]);
});
