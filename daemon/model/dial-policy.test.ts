import { expect, it } from 'vitest';
import { compileDialPolicy, readServeEntry, serveEntriesFor } from './dial-policy.ts';

const everything = ['0.0.0.0/0:1-65535', '[::]/0:1-65535'];
const loopback = ['127.0.0.0/8:1-65535', '[::1]:1-65535'];

it.each([
  ['192.168.1.7', 8000, undefined],
  ['192.168.1.7', 8999, undefined],
  ['::ffff:c0a8:107', 8080, undefined],
  ['FD01:0::1', 80, undefined],
  ['127.0.0.1', 8080, undefined],
  ['192.168.1.7', 9000, 'not-listed'],
  ['192.168.1.7', 80, 'not-listed'],
  ['192.168.2.7', 8080, 'not-listed'],
  ['127.0.0.1', 22, 'not-listed'],
  ['192.168.1.7', 8080.5, 'forbidden'],
])('judges %s, port %d: %s', (ip, port, refusal) => {
  const serve = ['192.168.1.0/24:8000-8999', '[fd01::/64]:80', '127.0.0.1:8080'];
  expect(compileDialPolicy({ serve })(ip, port)).toBe(refusal);
});

it.each(['127.0.0.1', '127.9.9.9', '::1', '0:0:0:0:0:0:0:1', '::FFFF:7f00:1'])(
  'needs an entry of its own for %s',
  (ip) => {
    expect(compileDialPolicy({ serve: [...everything, '127.0.0.1/1:22'] })(ip, 22)).toBe(
      'not-listed',
    );
    expect(compileDialPolicy({ serve: loopback })(ip, 22)).toBeUndefined();
  },
);

it.each([
  ...['0.0.0.0', '::', '169.254.169.254', '::ffff:a9fe:a9fe', '100.100.100.200', '224.0.0.1'],
  ...['::127.0.0.1', '64:ff9b::7f00:1', '2002:7f00:1::', 'fe80::1', 'fd01::1%eth0'],
  ...['localhost', '0x7f.1', '2130706433', '127.1', '010.0.0.1', '[::1]', ' 10.0.0.1', ''],
])('forbids "%s" whatever is listed', (ip) => {
  expect(compileDialPolicy({ serve: [...everything, ...loopback] })(ip, 80)).toBe('forbidden');
});

it('forbids a port of this machine on all its addresses, and that of another only there', () => {
  const refusalOf = compileDialPolicy({
    serve: [...everything, ...loopback],
    ownHosts: ['10.0.0.5', 'fd01::5'],
    ownPorts: [{ from: 21_000, to: 21_999 }],
    denied: [
      { host: '10.0.0.5', from: 8848, to: 8848 },
      { host: '::ffff:10.0.0.9', from: 2379, to: 2380 },
      { from: 8761, to: 8761 },
    ],
  });
  const closedAt = (ip: string) =>
    [21_500, 8848, 2380, 8761, 80].filter((port) => refusalOf(ip, port));
  for (const ip of ['10.0.0.5', 'fd01:0::5', '127.0.0.2', '::1'])
    expect(closedAt(ip)).toEqual([21_500, 8848, 8761]);
  expect(closedAt('10.0.0.9')).toEqual([2380, 8761]);
});

it.each([
  ...['10.0.0.0/8', '10.0.0.1:0', '10.0.0.1:9-8', '10.0.0.1:65536', '10.0.0.0/33:80', ':80'],
  ...['orders:80', 'fd01::1:80', '[fd01::]1:80', '[::ffff:10.0.0.1]:80', '10.0.0.1:*'],
])('refuses the entry %s', (text) => {
  expect(readServeEntry(text)).toBeUndefined();
});

it('lists exactly the given addresses', () => {
  const addresses = [81, 83, 80, 81].map((port) => ({ ip: '::ffff:10.0.0.1', port }));
  expect(serveEntriesFor([...addresses, { ip: 'FD01::1', port: 80 }])).toEqual([
    '10.0.0.1:80-81',
    '10.0.0.1:83',
    '[fd01::1]:80',
  ]);
});

it('lists loopback only by the entries that this machine has confirmed', () => {
  const serve = ['127.0.0.1:22', '127.0.0.1:8080', '10.0.0.1:22'];
  const check = compileDialPolicy({ serve, confirmed: ['127.0.0.1:8080'] });
  const refusals = [check('127.0.0.1', 22), check('127.0.0.1', 8080), check('10.0.0.1', 22)];
  expect(refusals).toEqual(['not-listed', undefined, undefined]);
});
