// Tests the client's messages byte by byte, in the format of ZooKeeper's own client and server.

import { expect, it } from 'vitest';
import { ByteReader, ByteWriter, FrameCutter } from './bytes.ts';
import { parseConnectString, serverText } from './connect-string.ts';
import {
  encodeConnect,
  encodeMulti,
  noSession,
  readConnect,
  readMulti,
  ZooKeeperError,
} from './protocol.ts';
import { Watches } from './watches.ts';

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');

it('requests a session, and reads the answer', () => {
  expect(encodeConnect(noSession, 6_000, 9n)).toEqual(
    hex(
      `0000002d 00000000 0000000000000000 00001770 0000000000000000 00000010 ${'00'.repeat(16)} 00`,
    ),
  );
  const password = 'ab'.repeat(16);
  const answer = (timeout: string, id: string): Buffer =>
    hex(`00000000 ${timeout} ${id} 00000010 ${password} 00`);
  expect(readConnect(answer('00001770', '0100000000000007'))).toEqual({
    session: { id: 0x0100_0000_0000_0007n, password: hex(password) },
    timeoutMs: 6_000,
  });
  expect(readConnect(answer('00000000', '0000000000000000'))).toBeUndefined();
});

it('sends several writes together, and names the rejected one', () => {
  const body = encodeMulti(
    [
      { kind: 'create', path: '/a', data: Buffer.from('x'), mode: 'ephemeral' },
      { kind: 'delete', path: '/b', version: 3 },
    ],
    (path) => `/root${path}`,
  );
  const acl = '00000001 0000001f 00000005 776f726c64 00000006 616e796f6e65';
  const create = `00000001 00 ffffffff 00000007 2f726f6f742f61 00000001 78 ${acl} 00000001`;
  const remove = '00000002 00 ffffffff 00000007 2f726f6f742f62 00000003';
  expect(body.frame().subarray(4)).toEqual(hex(`${create} ${remove} ffffffff 01 ffffffff`));

  const refused =
    'ffffffff 00 00000000 00000000 ffffffff 00 ffffff9a 00000000 ffffffff 01 ffffffff';
  const withCode = refused.replace('ffffff9a 00000000', 'ffffff99 ffffff99');
  const read = (): void => readMulti(new ByteReader(hex(withCode)), (index) => `write ${index}`);
  expect(read).toThrow(ZooKeeperError);
  expect(read).toThrow('write 1: bad version (-103)');
});

it('splits data into messages, whatever its pieces, and rejects a message that is too long', () => {
  const messages = ['one', 'second', ''].map((text) => new ByteWriter().text(text).frame());
  const all = Buffer.concat(messages);
  for (const size of [1, 3, 7, all.length]) {
    const cutter = new FrameCutter(100);
    const found: string[] = [];
    for (let at = 0; at < all.length; at += size) {
      for (const message of cutter.take(all.subarray(at, at + size))) {
        found.push(new ByteReader(message).text());
      }
    }
    expect(found).toEqual(['one', 'second', '']);
  }
  expect(() => [...new FrameCutter(100).take(hex('00000065'))]).toThrow(/101 bytes/);
  expect(() => new ByteReader(hex('00000005 61')).text()).toThrow(RangeError);
  expect(() => new ByteReader(hex('7fffffff')).list(() => 0)).toThrow(RangeError);
});

it('sets watches again in several requests if one is too small', () => {
  const watches = new Watches();
  const paths = Array.from({ length: 12_000 }, (_, index) => `/${'x'.repeat(95)}${index}`);
  for (const path of paths) watches.add('data', path);
  watches.add('children', '/folder');
  const requests = [...watches.requests(5n)];
  expect(requests.length).toBeGreaterThan(8);
  const found = requests.flatMap(({ body, withTrees }) => {
    const bytes = body.frame();
    expect(withTrees).toBe(false);
    expect(bytes.length).toBeLessThan(140_000);
    const from = new ByteReader(bytes.subarray(4));
    expect(from.long()).toBe(5n);
    return [0, 1, 2].flatMap(() => from.list(() => from.text()));
  });
  expect(found).toEqual([...paths, '/folder']);
  watches.add('tree', '/');
  watches.fired('changed', paths[0]!);
  expect([...watches.requests(5n)].every(({ withTrees }) => withTrees)).toBe(true);
  watches.clear();
  expect([...watches.requests(5n)]).toEqual([]);
});

it('accepts the usual connect strings, and explains what is wrong with others', () => {
  expect(parseConnectString('zk1,zk2:2182,[::1]:2183/site/a/')).toEqual({
    servers: [
      { host: 'zk1', port: 2181 },
      { host: 'zk2', port: 2182 },
      { host: '::1', port: 2183 },
    ],
    chroot: '/site/a',
  });
  expect(serverText({ host: '::1', port: 1 })).toBe('[::1]:1');
  for (const wrong of [
    '',
    'http://zk1:2181',
    'zk1:99999',
    'zk1:2181,',
    'zk1:2181/a//b',
    'zk1/..',
  ]) {
    expect(() => parseConnectString(wrong), wrong).toThrow(/host:2181/);
  }
});
