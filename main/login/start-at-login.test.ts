import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createLoginItem, restoreLoginItem, xdgAutostart } from './start-at-login.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'syncer-login-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

it('writes an entry with quoted arguments, and removes it again', () => {
  const item = xdgAutostart(path.join(folder, 'autostart'), [
    '/opt/ServiceCenter Syncer/syncer-desktop',
    '--hidden',
    '50% $HOME',
  ]);
  item.set(true);
  const file = path.join(folder, 'autostart', 'servicecenter-syncer.desktop');
  const text = readFileSync(file, 'utf8');
  expect(text).toContain(
    String.raw`Exec="/opt/ServiceCenter Syncer/syncer-desktop" --hidden "50%% \\$HOME"`,
  );
  item.set(true);
  expect(readFileSync(file, 'utf8')).toBe(text);
  item.set(false);
  item.set(false);
  expect(readdirSync(path.join(folder, 'autostart'))).toEqual([]);
});

it('notices that the desktop has disabled its entry', () => {
  const item = xdgAutostart(folder, ['syncer-desktop']);
  expect(item.isOn()).toBe(false);
  item.set(true);
  expect(item.isOn()).toBe(true);
  writeFileSync(path.join(folder, 'servicecenter-syncer.desktop'), 'Hidden=true\n', { flag: 'a' });
  expect(item.isOn()).toBe(false);
});

it.each([
  ['darwin', { openAtLogin: true, status: 'enabled' }, true],
  ['darwin', { openAtLogin: true, status: 'requires-approval' }, false],
  ['darwin', { openAtLogin: false, status: 'not-found' }, false],
  ['win32', { openAtLogin: true, launchItems: [{ enabled: true }] }, true],
  ['win32', { openAtLogin: true, launchItems: [{ enabled: false }] }, false],
] as const)('reports what %s answers (%j), not what was asked for', (platform, answer, isOn) => {
  const app = {
    getPath: () => folder,
    setLoginItemSettings: () => undefined,
    getLoginItemSettings: () => answer as unknown as Electron.LoginItemSettings,
  };
  const item = createLoginItem({ app, platform, environment: {}, command: ['syncer-desktop'] });
  item.set(true);
  expect(item.isOn()).toBe(isOn);
});

it.each(['Hidden=true', 'X-GNOME-Autostart-enabled=false', 'X-MATE-Autostart-enabled = false'])(
  'keeps %s at a start, also when the program has moved',
  (line) => {
    const file = path.join(folder, 'servicecenter-syncer.desktop');
    writeFileSync(file, `[Desktop Entry]\nExec=old\n${line}\n`);
    const item = xdgAutostart(folder, ['new']);
    for (const applied of [undefined, true])
      restoreLoginItem(item, { wanted: true, applied, isLocked: false });
    expect(readFileSync(file, 'utf8')).toBe(`[Desktop Entry]\nExec=new\n${line}\n`);
    expect(item.isOn()).toBe(false);
    item.set(true);
    expect(item.isOn()).toBe(true);
  },
);

it.each([
  ['the user has removed the entry', true, true, false, false],
  ['the user has added the entry', false, false, false, true],
  ['the settings are new here', true, undefined, false, true],
  ['the settings were edited', true, false, false, true],
  ['the settings were edited', false, true, false, false],
  ['a policy demands it', true, true, true, true],
  ['a policy forbids it', false, false, true, false],
])('decides between system and setting if %s', (_, wanted, applied, isLocked, isOn) => {
  const item = xdgAutostart(folder, ['syncer-desktop']);
  item.set(!wanted);
  restoreLoginItem(item, { wanted, applied, isLocked });
  expect(item.isOn()).toBe(isOn);
});

it.each([
  ['win32', { openAtLogin: true, launchItems: [{ enabled: false }] }, undefined, 0],
  ['win32', { openAtLogin: false, launchItems: [] }, true, 1],
  ['darwin', { openAtLogin: false, status: 'requires-approval' }, undefined, 0],
  ['darwin', { openAtLogin: false, status: 'not-registered' }, true, 0],
  ['darwin', { openAtLogin: false, status: 'not-registered' }, undefined, 1],
] as const)('leaves the switch of %s alone (%j)', (platform, answer, applied, calls) => {
  const app = {
    getPath: () => folder,
    setLoginItemSettings: vi.fn(),
    getLoginItemSettings: () => answer as unknown as Electron.LoginItemSettings,
  };
  const item = createLoginItem({ app, platform, environment: {}, command: ['syncer-desktop'] });
  restoreLoginItem(item, { wanted: true, applied, isLocked: false });
  expect(app.setLoginItemSettings).toHaveBeenCalledTimes(calls);
});

it('quotes the path for Windows, in the same way for writing and reading', () => {
  const app = {
    getPath: () => folder,
    setLoginItemSettings: vi.fn(),
    getLoginItemSettings: vi.fn(() => ({ openAtLogin: false }) as Electron.LoginItemSettings),
  };
  const command = [String.raw`C:\Program Files\Syncer.exe`, '--hidden'];
  const item = createLoginItem({ app, platform: 'win32', environment: {}, command });
  item.set(true);
  item.isOn();
  const entry = { path: String.raw`"C:\Program Files\Syncer.exe"`, args: ['--hidden'] };
  expect(app.setLoginItemSettings).toHaveBeenCalledWith({ openAtLogin: true, ...entry });
  expect(app.getLoginItemSettings).toHaveBeenCalledWith(entry);
});
