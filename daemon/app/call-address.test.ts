import { syncBuiltinESMExports } from 'node:module';
import os, { type NetworkInterfaceInfo } from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
import { hostAddresses } from '../support/host-addresses.ts';
import { callAddressFinder } from './call-address.ts';

const find = (advertise: string | undefined, kind = 'eureka') =>
  callAddressFinder(
    { ...(advertise && { advertise }), from: [] },
    { kind, addresses: ['http://me:secret@127.0.0.1:8761/eureka'] },
  )();

it('binds the address from which the registry is reached, or the advertised one', async () => {
  expect(await find(undefined)).toEqual({ host: '127.0.0.1', bind: '127.0.0.1' });
  expect(await find('localhost')).toEqual({ host: 'localhost', bind: '127.0.0.1' });
});

it('binds the address of the machine for Kubernetes, and behind a virtual address', async () => {
  const bind = (await hostAddresses([]))[0]?.address ?? '127.0.0.1';
  expect(await find(undefined, 'kubernetes')).toEqual({ host: bind, bind });
  expect(await find('203.0.113.9')).toEqual({ host: '203.0.113.9', bind });
});

/** Returns a function that gives the machine an address, beside that of Docker. */
function fakeAdapters() {
  const adapters = vi.spyOn(os, 'networkInterfaces');
  syncBuiltinESMExports();
  onTestFinished(() => {
    adapters.mockRestore();
    syncBuiltinESMExports();
  });
  const at = (address: string) => [{ address, cidr: `${address}/24` } as NetworkInterfaceInfo];
  return (address: string) =>
    adapters.mockReturnValue({ docker0: at('172.17.0.1'), eth0: at(address) });
}
const registry = { kind: 'eureka', addresses: [] };

it.each([
  [false, undefined],
  [true, '203.0.113.10'],
])(
  'binds nothing while its address is gone, also after a restart, unless replicas may have it: %s',
  async (hasReplicas, bind) => {
    const setAddress = fakeAdapters();
    const host = '203.0.113.9';
    const startAt = (address: string, ownership?: string) => {
      setAddress(address);
      return callAddressFinder({ advertise: host, from: [] }, registry, hasReplicas)(ownership);
    };
    const { ownership } = (await startAt(host))!;
    expect(await startAt('203.0.113.10', ownership)).toEqual({ host, bind, ownership });
    expect(await startAt(host, ownership)).toEqual({ host, bind: host, ownership });
  },
);

it('follows the machine with auto, and admits no neighbour without calls.from', async () => {
  const setAddress = fakeAdapters();
  const [closed, open] = [[], ['10.0.0.0/8']].map((from) =>
    callAddressFinder({ advertise: 'auto', from }, registry),
  );
  for (const host of ['192.168.1.10', '10.1.1.7']) {
    setAddress(host);
    expect(await closed!()).toEqual({ host, bind: host, onlyFrom: [host, '172.17.0.1/24'] });
    expect(await open!()).toEqual({ host, bind: host });
  }
});
