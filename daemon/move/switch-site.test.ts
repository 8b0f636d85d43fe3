import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ConfigInput } from '../config/input.ts';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import { thisMachine } from '../config/machine.ts';
import { loadChecked } from '../app/load-checked.ts';
import { readMoveRecord, secondDirectory, secondSettingsFile, updateMoveRecord } from './record.ts';
import { switchSiteIfDue } from './switch-site.ts';

const newSettings = `
registry: { kind: nacos, addresses: ['http://10.0.0.2:8848'], credentials: { account: a, password: 0123 } }
guard: { count: 7 }
gossip: { bind: '127.0.0.1:30200' }
`;

function finishing() {
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-switch-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const second = secondDirectory(dataDir);
  mkdirSync(second);
  writeFileSync(
    join(dataDir, 'settings.yaml'),
    '# mine\nguard: { share: 0.5 }\nlog: { level: warn }\n',
  );
  writeFileSync(secondSettingsFile(dataDir), newSettings);
  for (const name of ['state.db', 'state.db-wal', 'tokens.json'])
    writeFileSync(join(dataDir, name), 'old');
  for (const name of ['state.db', 'tokens.json']) writeFileSync(join(second, name), 'new');
  const backup = join(dataDir, 'retired', 'old');
  const sites = { from: { name: 'old', kind: 'eureka' }, to: { name: 'new', kind: 'nacos' } };
  updateMoveRecord(dataDir, { current: { ...sites, hasSecond: true, phase: 'saving', backup } });
  const input: ConfigInput = {
    flags: {
      dataDir,
      scPlugin: 'eureka',
      scAddr: 'http://10.0.0.1:8761/eureka',
      bindAddr: '127.0.0.1:7000',
    },
    environment: { SYNCER_CLUSTER_NAME: 'old' },
    readFile: readConfigText,
    machine: thisMachine({}),
  };
  return {
    dataDir,
    backup,
    input,
    warn,
    read: (...path: string[]) => readFileSync(join(...path), 'utf8'),
  };
}

it('gives the same command line the new site, and keeps what belongs to the machine', async () => {
  const { dataDir, backup, input, read, warn } = finishing();
  expect(await switchSiteIfDue(input, dataDir)).toBe(true);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining(`the history stays in ${backup}`));
  const { config, notices } = loadChecked(input);
  expect(config).toMatchObject({
    clusterName: 'new',
    registry: { kind: 'nacos', credentials: { password: '0123' } },
    guard: { count: 7, share: 0.2 },
    move: { retired: 'old' },
    gossip: { bind: { port: 7000 } },
    log: { level: 'warn' },
  });
  expect(notices.at(-1)?.parameters).toEqual({
    names: '--sc-plugin, --sc-addr, SYNCER_CLUSTER_NAME',
  });
  expect([read(dataDir, 'state.db'), read(dataDir, 'tokens.json')]).toEqual(['new', 'old']);
  expect(readdirSync(backup).sort()).toEqual(['settings.yaml', 'state.db', 'state.db-wal']);
  expect(read(backup, 'settings.yaml')).toMatch(/# mine.*10\.0\.0\.1/s);
  const changed = { ...input, flags: { ...input.flags, scAddr: 'http://10.0.0.3:8848' } };
  expect(loadChecked(changed).config?.registry.addresses).toEqual(['http://10.0.0.3:8848']);
  expect(await switchSiteIfDue(input, dataDir)).toBe(false);
});

it('goes on after a failure in the middle, without saving the new state as the old', async () => {
  const { dataDir, backup, input, read } = finishing();
  rmSync(secondSettingsFile(dataDir));
  await expect(switchSiteIfDue(input, dataDir)).rejects.toThrow('ENOENT');
  expect(readMoveRecord(dataDir).current?.phase).toBe('switching');
  writeFileSync(secondSettingsFile(dataDir), newSettings);
  await switchSiteIfDue(input, dataDir);
  expect([read(dataDir, 'state.db'), read(backup, 'state.db')]).toEqual(['new', 'old']);
  expect(loadChecked(input).config?.clusterName).toBe('new');
});
