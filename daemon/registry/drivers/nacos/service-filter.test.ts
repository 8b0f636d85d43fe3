import { expect, it } from 'vitest';
import { readServices } from './service-filter.ts';
import { application } from './timed-cluster.fixture.ts';

const instancesOf = (names: readonly string[]) =>
  names.map((name) => application(name, '10.0.0.1'));

async function read(
  wanted: readonly string[],
  matches = (pattern: string, name: string) => new RegExp(pattern).test(name),
) {
  const registered = instancesOf([...wanted, 'orders-v2']);
  const patterns: string[] = [];
  const listed = await readServices(instancesOf(wanted), ({ name: pattern }) => {
    patterns.push(pattern);
    const value = registered.filter(({ name }) => matches(pattern, name));
    return Promise.resolve({ ok: true, value });
  });
  expect(listed).toEqual({ ok: true, value: instancesOf(wanted) });
  return patterns;
}

it('reads exactly the given services with one request', async () => {
  expect(await read(['orders', 'a(b|c'])).toEqual(['(orders|a.b.c)']);
});

it('keeps the filter as short as the name of a service', async () => {
  const patterns = await read(['a', 'b', 'c'].map((letter) => letter.repeat(240)));
  expect(patterns.map(({ length }) => length)).toEqual([483, 240]);
});

it('asks for each service if the server does not understand alternatives', async () => {
  const patterns = await read(['orders', 'billing'], (pattern, name) => name.includes(pattern));
  expect(patterns).toEqual(['(orders|billing)', 'orders', 'billing']);
});
