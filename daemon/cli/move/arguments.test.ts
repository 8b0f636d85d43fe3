import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isRegistryOf, readStartArguments } from './arguments.ts';

it('tells addresses from the names of sites', () => {
  expect(readStartArguments([], { from: '10.0.0.1', to: '10.0.0.2-8848' })).toMatchObject({
    request: { from: '10.0.0.1', to: '10.0.0.2-8848', registry: '' },
    old: undefined,
  });
  expect(
    readStartArguments([], { from: 'http://a/eureka', to: 'b:8848,c:8848', name: 'n' }),
  ).toMatchObject({
    request: { from: '', to: 'n', registry: 'b:8848,c:8848' },
    old: { addresses: 'http://a/eureka' },
  });
});

it('gives each setting to its daemon, and refuses one that has none', () => {
  const words = ['from.registry.credentials.password=a=b', 'registry.options.namespace=007'];
  const { request, old } = readStartArguments(words, { from: 'a:1', to: 'b:2', account: 'me' });
  expect(old?.edits).toEqual([{ key: 'registry.credentials.password', value: 'a=b' }]);
  expect(request.settings).toEqual([
    { key: 'registry.options.namespace', valueJson: '"007"' },
    { key: 'registry.credentials.account', valueJson: '"me"' },
  ]);
  expect(() => readStartArguments(words, { to: 'b:2' })).toThrow('would have no effect');
  expect(() => readStartArguments(['prod'], { to: 'b:2' })).toThrow('KEY=VALUE');
});

it('reads the password of the old registry from a file', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'move-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const fromPasswordFile = path.join(directory, 'password');
  writeFileSync(fromPasswordFile, 'secret\n');
  const options = { from: 'a:1', to: 'b:2', fromAccount: 'me', fromPasswordFile };
  const { request, old } = readStartArguments([], options);
  expect(request.settings).toEqual([]);
  expect(old?.edits).toEqual([
    { key: 'registry.credentials.account', value: 'me' },
    { key: 'registry.credentials.password', value: 'secret' },
  ]);
});

it('takes a host alone for an address where it cannot be a site', () => {
  const hosts = { from: '10.0.0.1', to: 'nacos.lan' };
  expect(readStartArguments([], hosts, false)).toMatchObject({
    old: { addresses: '10.0.0.1' },
    next: { addresses: 'nacos.lan' },
  });
  expect(readStartArguments([], { ...hosts, account: 'me' }).request.registry).toBe('nacos.lan');
  for (const to of ['e/eureka/', 'n:8848?namespace=a', 'me:secret@e']) {
    expect(readStartArguments([], { to }).request.registry).toBe(to);
  }
});

it.each([
  ['nacos://me:secret@b?backup=a&namespace=dev', true],
  ['a:8848', true],
  ['nacos://a?namespace=prod', false],
  ['nacos://a:8849', false],
])('tells whether %s is the registry of a daemon', (from, expected) => {
  const values = {
    kind: 'nacos',
    addresses: ['http://a:8848/nacos'],
    options: { namespace: 'dev' },
  };
  const entries = Object.entries(values).map(([name, value]) => ({
    key: `registry.${name}`,
    valueJson: JSON.stringify(value),
  }));
  expect(isRegistryOf(entries, from)).toBe(expected);
});
