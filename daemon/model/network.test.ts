import { BlockList } from 'node:net';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { inNetworks, isPrivateAddress } from './network.ts';

it('tells private addresses from those of the internet', () => {
  const near = [
    '127.0.0.1',
    '::1',
    '10.1.2.3',
    '100.64.0.1',
    '169.254.1.1',
    'fe80::1%eth0',
    'fd00::1',
  ];
  const far = ['198.51.100.66', '172.32.0.1', '2001:db8::1', ''];
  expect([...near, ...far].filter(isPrivateAddress)).toEqual(near);
});

it('finds the same IPv4 addresses in a network as Node does', () => {
  fc.assert(
    fc.property(fc.ipV4(), fc.nat(32), fc.ipV4(), (net, prefix, other) => {
      const list = new BlockList();
      list.addSubnet(net, prefix);
      const near = net.replace(/\d+$/, other.split('.')[3]!);
      const hosts = [net, near, other];
      expect(hosts.map(inNetworks([`${net}/${prefix}`]))).toEqual(
        hosts.map((host) => list.check(host)),
      );
    }),
  );
});
