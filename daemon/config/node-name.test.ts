import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { loadConfig } from './load.ts';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import { thisMachine } from './machine.ts';
import { findRenamedNode, rememberNode } from './node-name.ts';
import { keptIdentity, rememberName } from './site-name.ts';

let stateRoot: string;
beforeEach(() => void (stateRoot = mkdtempSync(join(tmpdir(), 'syncer-node-'))));
afterEach(() => rmSync(stateRoot, { recursive: true }));

/** Leaves behind what a start does. Returns the node and its folder, as `node@folder`. */
function start(
  hostname: string,
  flags: Readonly<Record<string, string>> = {},
  { id = 'this machine', isReleased = false } = {},
): string {
  const { config, nodeRecord } = loadConfig({
    flags,
    environment: {},
    readFile: readConfigText,
    machine: {
      ...thisMachine({}),
      hostname,
      id,
      stateRoot,
      renamedNode: (facts, registry) =>
        isReleased ? undefined : findRenamedNode(stateRoot, facts, registry),
    },
  });
  const { node, dataDir, clusterName, registry } = config!;
  mkdirSync(dataDir, { recursive: true });
  writeFileSync(join(dataDir, 'state.db'), '');
  rememberName(dataDir, clusterName);
  keptIdentity(dataDir, registry.addresses, 'identity');
  if (!isReleased) rememberNode(dataDir, nodeRecord!);
  return `${node}@${basename(dataDir)}`;
}

describe('after the host name has changed', () => {
  it('each daemon of the machine keeps its name and its directory', () => {
    const daemons = [{}, { bindAddr: '0.0.0.0:30290' }, { bindAddr: '127.0.0.1:30190' }];
    const before = daemons.map((flags) => start('mac.local', flags));
    expect(before).toEqual([
      'mac.local@mac.local',
      'mac.local-30290@mac.local-30290',
      'mac.local-127.0.0.1@mac.local-127.0.0.1',
    ]);
    for (const hostname of ['dhcp-17', 'guest', 'mac.local']) {
      expect(daemons.map((flags) => start(hostname, flags))).toEqual(before);
    }
  });

  it('the settings in that directory still apply', () => {
    start('home');
    writeFileSync(join(stateRoot, 'home', 'settings.yaml'), 'gossip: { bind: "0.0.0.0:40190" }');
    expect([start('office'), start('train')]).toEqual(['home-40190@home', 'home-40190@home']);
  });

  it('a given directory keeps its node, and is not taken by a daemon without one', () => {
    const flags = { dataDir: join(stateRoot, 'desktop') };
    expect([start('home', flags), start('office', flags)]).toEqual([
      'home@desktop',
      'home@desktop',
    ]);
    expect(start('office')).toBe('office@office');
  });

  it('the directory of a given node is not taken', () => {
    expect([start('home', { node: 'a' }), start('office')]).toEqual(['a@a', 'office@office']);
  });
});

it('a clone, or another machine with the same home directory, is another node', () => {
  const other = { id: 'another machine' };
  expect([start('one'), start('two', {}, other)]).toEqual(['one@one', 'two@two']);
  const flags = { dataDir: join(stateRoot, 'service') };
  expect([start('one', flags), start('two', flags, other)]).toEqual(['one@service', 'two@service']);
});

describe('after the address in --bind-addr is gone', () => {
  // No machine has an address that is reserved for documentation.
  const before = { bindAddr: '198.51.100.5:30190', scAddr: 'http://198.51.100.5:30100' };
  const kept = 'lab-198.51.100.5@lab-198.51.100.5';

  it('the site keeps its name and its directory', () => {
    expect(start('lab', before)).toBe(kept);
    const after = { bindAddr: '0.0.0.0:30190', scAddr: 'http://127.0.0.1:30100' };
    expect([start('lab', after), start('lab', after)]).toEqual([kept, kept]);
  });

  it('a site with another registry does not inherit them', () => {
    expect(start('lab', before)).toBe(kept);
    expect(start('lab', { scAddr: 'http://198.51.100.77:30100' })).toBe('lab@lab');
  });
});

describe('a directory of a version before 0.2.0', () => {
  const released = { isReleased: true };

  it('is found by the host name, and from then on under any', () => {
    for (const hostname of ['home', 'office']) start(hostname, {}, released);
    expect([start('office'), start('home')]).toEqual(['office@office', 'office@office']);
  });

  it('is found under a new host name if it is the only one of this registry and port', () => {
    const second = { bindAddr: '0.0.0.0:30290' };
    for (const flags of [{}, second, { dataDir: join(stateRoot, 'desktop') }]) {
      start('home', flags, released);
    }
    expect([start('office'), start('office', second)]).toEqual([
      'home@home',
      'home-30290@home-30290',
    ]);
  });

  it('is not guessed among several, nor taken for another registry', () => {
    start('home', {}, released);
    expect(start('office', { scAddr: 'http://198.51.100.77:30100' })).toBe('office@office');
    rmSync(join(stateRoot, 'office'), { recursive: true });
    start('train', {}, released);
    expect(start('office')).toBe('office@office');
  });
});
