import type { NetworkInterfaceInfo } from 'node:os';
import { describe, expect, it } from 'vitest';
import { isOwnAddress, rankAddresses } from './host-addresses.ts';

it('knows an address of this machine in any spelling', () => {
  const found = ['10.0.0.5', '2001:db8::5', 'fe80::1'].map(
    (address) => ({ address }) as NetworkInterfaceInfo,
  );
  const isOwn = (host: string): boolean => isOwnAddress(host, { eth0: found });
  const own = ['10.0.0.5', '2001:db8::5', '2001:DB8:0:0::5', 'fe80::1%eth0'];
  expect(own.filter((host) => !isOwn(host))).toEqual([]);
  expect(['10.0.0.6', '2001:db8::6'].filter(isOwn)).toEqual([]);
});

describe('the addresses of this machine', () => {
  /** `adapters` maps each name to its address, and optionally its MAC address after a space. */
  function ranked(adapters: Record<string, string>, route?: string, peers: string[] = []) {
    const infos = Object.entries(adapters).map(([name, text]): [string, NetworkInterfaceInfo[]] => {
      const [address = '', mac = '3c:22:fb:00:00:01'] = text.split(' ');
      const info = { address, mac, cidr: `${address}/24`, internal: address === '127.0.0.1' };
      return [name, [info as NetworkInterfaceInfo]];
    });
    const all = rankAddresses(Object.fromEntries(infos), route, peers);
    return all.map(({ address, isHostOnly }) => (isHostOnly ? `(${address})` : address));
  }

  it.each([
    'docker0',
    'lxdbr0',
    'bridge100',
    'vEthernet (WSL)',
    'vEthernet (Default Switch)',
    'VMware Network Adapter VMnet8',
    'VirtualBox Host-Only Network',
    '本地连接* 2',
  ])('put %s last, even without a default route', (name) => {
    const adapters = { [name]: '172.20.0.1', 以太网: '198.51.100.7' };
    expect(ranked(adapters)).toEqual(['198.51.100.7', '(172.20.0.1)']);
  });

  it('recognise a virtual adapter with an ordinary name by its MAC address', () => {
    const adapters = { 'Ethernet 2': '192.168.56.1 0a:00:27:00:00:0c', WLAN: '10.0.0.7' };
    expect(ranked(adapters)).toEqual(['10.0.0.7', '(192.168.56.1)']);
  });

  it('begin with the default route, whatever its adapter is called', () => {
    expect(ranked({ odd0: '10.1.0.1', en0: '10.2.0.1' }, 'en0')[0]).toBe('10.2.0.1');
    const hyperV = { 'Ethernet 3': '10.1.0.1', 'vEthernet (External)': '10.2.0.1' };
    expect(ranked(hyperV, '10.2.0.1')).toEqual(['10.2.0.1', '10.1.0.1']);
  });

  it.each([
    [{ eth0: '10.1.0.1', eth1: '10.2.0.1' }, '10.2.0.1'],
    [{ eth0: '10.1.0.1', eth1: '10.2.0.1', eth2: '10.3.0.1' }, '10.3.0.1'],
    [{ eth1: '198.51.100.7', docker0: '172.17.0.1' }, '198.51.100.7'],
    [
      { lo: '127.0.0.1', en0: '2001:db8::5', eth0: '192.0.2.1', eth1: '198.51.100.7' },
      '198.51.100.7',
    ],
  ])('of %j begin with %s', (adapters, first) => {
    expect(ranked(adapters, 'eth1', ['10.3.0.9:30190'])[0]).toBe(first);
  });

  it('begin with a VPN only if it has the default route', () => {
    const adapters = { utun3: '10.8.0.2', en0: '192.168.1.7' };
    expect(ranked(adapters)).toEqual(['192.168.1.7', '10.8.0.2']);
    expect(ranked(adapters, 'utun3')).toEqual(['10.8.0.2', '192.168.1.7']);
  });

  it.each(['eth1', 'wg0'])(
    'keep the private %s of a server ahead of its public address',
    (name) => {
      expect(ranked({ eth0: '203.0.113.5', [name]: '10.0.0.5' }, 'eth0')[0]).toBe('10.0.0.5');
    },
  );

  it('begin with the subnet of a join address', () => {
    const adapters = { wlan0: '192.168.1.7', vboxnet0: '192.168.56.1' };
    const peers = ['site.example', '[2001:db8::1]:30190', '192.168.56.10:30190'];
    expect(ranked(adapters, 'wlan0', peers)).toEqual(['192.168.56.1', '192.168.1.7']);
  });

  it('leave out loopback and link-local ones, and put IPv6 after IPv4', () => {
    const adapters = {
      lo: '127.0.0.1',
      a: 'fe80::1',
      b: '169.254.0.9',
      c: 'fd00::1',
      d: '10.0.0.1',
    };
    expect(ranked(adapters, 'c')).toEqual(['10.0.0.1', 'fd00::1']);
  });
});
