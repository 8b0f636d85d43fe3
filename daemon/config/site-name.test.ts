import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadConfig } from './load.ts';
import { keptIdentity, knownName, rememberName } from './site-name.ts';

/** The name of a site where this is typed on the machine `hostname`. */
function nameAt(
  hostname: string,
  flags: Readonly<Record<string, string>> = {},
  known?: ReturnType<typeof knownName>,
): string | undefined {
  const machine = { hostname, stateRoot: '/state/syncer', knownName: () => known };
  const { config, problems } = loadConfig({
    flags,
    environment: {},
    machine,
    readFile: () => '',
  });
  expect(problems).toEqual([]);
  return config?.clusterName;
}

it('is another one on each machine, whatever the same line means there', () => {
  for (const scAddr of ['http://127.0.0.1:30100', 'http://reg:30100', 'http://localhost:8761']) {
    expect([nameAt('bj-1', { scAddr }), nameAt('sh-1', { scAddr })]).toEqual(['bj-1', 'sh-1']);
  }
  expect(nameAt('bj-1')).toBe('bj-1');
});

it('is another one for each of two syncers on one machine', () => {
  const names = ['127.0.0.1:40190', '127.0.0.1:41190'].map((bindAddr) =>
    nameAt('lab', { bindAddr }),
  );
  expect(names).toEqual(['lab-127.0.0.1-40190', 'lab-127.0.0.1-41190']);
});

it('is one for all replicas', () => {
  const replica = (node: string, scAddr: string) => nameAt(node, { mode: 'cluster', node, scAddr });
  for (const [address, name] of [
    ['http://10.0.0.10:30100', '10.0.0.10'],
    ['http://registry.beijing.example:8848', 'registry.beijing.example-8848'],
    ['http://reg:30100', 'reg'],
  ] as const) {
    expect([replica('a', address), replica('b', address)]).toEqual([name, name]);
  }
});

it('is never a hash, in a container neither', () => {
  const names = ['3f2a9c1b7d0e', '0c5d11aa93fe'].map((hostname) => nameAt(hostname));
  for (const name of names) expect(name).toMatch(/^[a-z]+-[a-z]+-\d+$/);
  expect(names[0]).not.toBe(names[1]);
  expect(nameAt('deadbeef')).toBe('deadbeef');
});

it('stays what it was', () => {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-name-'));
  try {
    expect(knownName(folder)).toBeUndefined();
    writeFileSync(join(folder, 'state.db'), '');
    // The name under which other sites have its copies.
    const before = nameAt('bj-1', { scAddr: 'http://10.0.0.10:30100' }, knownName(folder));
    expect(before).toBe('ba35d69062e47164cc096c225a48414d');
    rememberName(folder, 'beijing');
    expect(nameAt('new-host', { scAddr: 'http://10.9.9.9:1' }, knownName(folder))).toBe('beijing');
    const addresses = ['http://127.0.0.1:30100'];
    expect(keptIdentity(folder, addresses, 'of bj-1')).toBe('of bj-1');
    expect(keptIdentity(folder, addresses, 'of the new machine')).toBe('of bj-1');
    expect(keptIdentity(folder, ['http://10.0.0.1:1'], 'of another')).toBe('of another');
    expect(nameAt('x', { clusterName: 'peking' }, knownName(folder))).toBe('peking');
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it.each(['', '{"clusterName":"bj', '\0\0\0', '{}'])(
  'is the usual default if site.json is %j',
  (text) => {
    const folder = mkdtempSync(join(tmpdir(), 'syncer-name-'));
    try {
      writeFileSync(join(folder, 'state.db'), '');
      writeFileSync(join(folder, 'site.json'), text);
      expect(nameAt('bj-1', {}, knownName(folder))).toBe('bj-1');
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);
