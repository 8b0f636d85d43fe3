import { syncBuiltinESMExports } from 'node:module';
import os, { type NetworkInterfaceInfo } from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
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

it.each([
  [false, undefined],
  [true, '203.0.113.10'],
])(
  'binds nothing while its address is gone, unless replicas may have it: %s',
  async (hasReplicas, bind) => {
    const adapters = vi.spyOn(os, 'networkInterfaces');
    syncBuiltinESMExports();
    onTestFinished(() => {
      adapters.mockRestore();
      syncBuiltinESMExports();
    });
    const host = '203.0.113.9';
    const finder = callAddressFinder(host, { kind: 'eureka', addresses: [] }, hasReplicas);
    const findAt = (address: string) => {
      adapters.mockReturnValue({ eth0: [{ address } as NetworkInterfaceInfo] });
      return finder();
    };
    expect(await findAt(host)).toEqual({ host, bind: host });
    expect(await findAt('203.0.113.10')).toEqual({ host, bind });
    expect(await findAt(host)).toEqual({ host, bind: host });
  },
);
