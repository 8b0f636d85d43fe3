import { expect, it } from 'vitest';
import { hostAddresses } from '../support/host-addresses.ts';
import { callAddressFinder } from './call-address.ts';

const find = (advertise: string | undefined, kind = 'eureka') =>
  callAddressFinder(advertise, { kind, addresses: ['http://me:secret@127.0.0.1:8761/eureka'] })();

it('binds the address from which the registry is reached, or the advertised one', async () => {
  expect(await find(undefined)).toEqual({ host: '127.0.0.1', bind: '127.0.0.1' });
  expect(await find('localhost')).toEqual({ host: 'localhost', bind: '127.0.0.1' });
});

it('binds the address of the machine for Kubernetes, and behind a virtual address', async () => {
  const bind = (await hostAddresses([]))[0]?.address ?? '127.0.0.1';
  expect(await find(undefined, 'kubernetes')).toEqual({ host: bind, bind });
  expect(await find('203.0.113.9')).toEqual({ host: '203.0.113.9', bind });
});
