import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createLoginItem, xdgAutostart } from './start-at-login.ts';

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
