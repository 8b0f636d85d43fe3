import dns from 'node:dns/promises';
import { expect, it, vi } from 'vitest';
import { resolveHosts, withResolvedHosts } from './host-names.ts';
import { registered, reportOf } from './report.fixture.ts';

const lookup = (host: string) =>
  host === 'known.test'
    ? Promise.resolve([{ address: '10.0.0.1' }])
    : Promise.reject(new Error('ENOTFOUND'));

it.each([
  ['known.test', 'twice'],
  ['unknown.test', 'moving'],
])('takes an instance at %s and at its address as %s', async (host, state) => {
  using _spy = vi.spyOn(dns, 'lookup').mockImplementation(lookup as never);
  const [old, fresh] = [
    [registered('orders', `${host}:80`)],
    [registered('orders', '10.0.0.1:80')],
  ];
  await resolveHosts(old, fresh);
  expect(
    reportOf({ services: old.map(withResolvedHosts) }, { services: fresh }).services,
  ).toMatchObject([{ state }]);
});
