import { expect, it } from 'vitest';
import { createClusterCheck } from './cluster-check.ts';
import { badAnswer, type Result } from '../../result.ts';

/** The servers by address. An address that does not answer is missing. */
function world(servers: Record<string, readonly string[]>) {
  const api = {
    servers: async (address: string): Promise<Result<readonly string[]>> => {
      const value = servers[address];
      return value === undefined ? { ok: false, error: badAnswer('silent') } : { ok: true, value };
    },
  };
  return createClusterCheck(api, ['a', 'b']);
}

it('agents with a common server belong to one registry', async () => {
  const cluster = world({ a: ['s1', 's2'], b: ['s2', 's3'] });
  await cluster.run();
  expect(cluster.difference).toBeUndefined();
});

it('agents without a common server belong to two, even if one of them no longer answers', async () => {
  const servers: Record<string, readonly string[]> = { a: ['s1'], b: ['s9'] };
  const cluster = world(servers);
  await cluster.run();
  expect(cluster.difference).toContain('a and b');
  delete servers.a;
  await cluster.run();
  expect(cluster.difference).toBeDefined();
  // Its address was corrected.
  servers.a = ['s9'];
  await cluster.run();
  expect(cluster.difference).toBeUndefined();
});

it('an address that does not answer stays in its cluster while all servers there are replaced', async () => {
  const servers: Record<string, readonly string[]> = { a: ['s1', 's2'], b: ['s1', 's2'] };
  const cluster = world(servers);
  await cluster.run();
  delete servers.a;
  for (const next of [['s2', 's3'], ['s3', 's4'], ['s5']]) {
    servers.b = next;
    await cluster.run();
    expect(cluster.difference).toBeUndefined();
  }
});
