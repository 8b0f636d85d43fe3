import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { settingsPatch } from '../../proto/ipc/settings.ts';
import { openSettings } from './settings-store.ts';
import { parseSettings } from './settings-file.ts';
import { migrations } from './migrations.ts';
import { settingsVersion, type Settings } from '../../proto/ipc/settings.ts';

let folder: string;
let file: string;
let policyFile: string;

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'syncer-settings-'));
  file = path.join(folder, 'settings.yaml');
  policyFile = path.join(folder, 'policy.yaml');
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

const open = (fixed: Partial<Settings> = {}) =>
  openSettings({
    file,
    policy: { file: policyFile, values: fixed, updateFeed: undefined, problems: [] },
    nowMs: Date.UTC(2026, 0, 2),
  });

describe('the settings', () => {
  it('are the defaults without a file, and reading creates none', () => {
    expect(open().state).toMatchObject({ locked: {}, setAside: '' });
    expect(open().state.settings).toMatchObject({ language: 'system', onClose: 'hide' });
    expect(readdirSync(folder)).toEqual([]);
  });

  it('are saved if they differ, readable only by this user, and read back', () => {
    open().change({ theme: 'dark', notifications: { peers: false } });
    expect(readFileSync(file, 'utf8')).toMatch(
      /^#[^]*version: 1\ntheme: dark\nnotifications:\n {2}peers: false\n$/,
    );
    if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(open().state.settings).toMatchObject({
      theme: 'dark',
      notifications: { peers: false, held: true },
    });
    open().change({ theme: 'system' });
    expect(readFileSync(file, 'utf8')).not.toContain('theme');
  });

  it('keep the comments of the person', () => {
    writeFileSync(file, '# mine\nversion: 1\n# because it is night\ntheme: dark # always\n');
    open().change({ language: 'zh-CN' });
    const text = readFileSync(file, 'utf8');
    for (const part of ['# mine', '# because it is night', 'theme: dark # always', 'zh-CN']) {
      expect(text).toContain(part);
    }
  });

  it.each([
    ['no YAML', 'theme: [', ''],
    ['no mapping', '- 1\n', ''],
    ['a value that is none', 'theme: pink\nlanguage: en\n', 'en'],
    ['a key that is none', 'thme: dark\nlanguage: en\n', 'en'],
    ['a newer version', 'version: 99\nlanguage: en\n', 'en'],
  ])('set aside a file with %s, and keep its valid values', (_, text, language) => {
    writeFileSync(file, text);
    const { state } = open();
    expect(readFileSync(state.setAside, 'utf8')).toBe(text);
    expect(state.settings.language).toBe(language === '' ? 'system' : language);
    expect(state.settings.theme).toBe('system');
  });

  it('fixed by an administrator apply and cannot be changed', () => {
    const store = open({ startAtLogin: true });
    expect(store.state.settings.startAtLogin).toBe(true);
    expect(store.state.locked).toEqual({ startAtLogin: policyFile });
    expect(() => store.change({ startAtLogin: false })).toThrow(/administrator/);
    expect(store.change({ theme: 'dark' }).settings.startAtLogin).toBe(true);
    expect(readFileSync(file, 'utf8')).not.toContain('startAtLogin');
  });

  it('travel by export and import', () => {
    const store = open();
    store.change({ theme: 'dark', onClose: 'quit' });
    const text = store.exportText();
    store.change({ theme: 'light', onClose: 'hide' });
    expect(store.importText(text, 'x.yaml').settings).toMatchObject({
      theme: 'dark',
      onClose: 'quit',
    });
    expect(() => store.importText('theme: pink', 'x.yaml')).toThrow(/x\.yaml.*theme/);
  });

  it('keep what belongs to this machine when importing: that it is set up, and fixed values', () => {
    open().change({ wizardDone: true });
    const store = open({ theme: 'dark' });
    const { settings } = store.importText('theme: light\nonClose: quit\n', 'x.yaml');
    expect(settings).toMatchObject({ theme: 'dark', onClose: 'quit', wizardDone: true });
    expect(open().state.settings.wizardDone).toBe(true);
  });

  it('are not reset by an empty file, and are exported even if they are the defaults', () => {
    const text = open().exportText();
    const store = open();
    store.change({ theme: 'dark' });
    for (const bare of ['', '\n# nothing\n', 'theme: [']) {
      expect(() => store.importText(bare, 'x.yaml')).toThrow(
        /^x\.yaml does not contain valid settings\.$/,
      );
    }
    expect(store.state.settings.theme).toBe('dark');
    expect(store.importText(text, 'x.yaml').settings.theme).toBe('system');
  });

  it('have a migration for every older version', () => {
    expect(migrations).toHaveLength(settingsVersion);
  });

  it.each([
    ['a key that is empty', '?'],
    ['a key that is a map', '? {a: 1}\n: 2\n'],
    ['an alias that leads nowhere', 'theme: *x\n'],
    ['a value that another points at', 'x: &x dark\ntheme: *x\n'],
    ['a list', '- theme\n'],
    ['nesting without end', '['.repeat(20_000)],
  ])('can be changed after %s', (_, text) => {
    writeFileSync(file, text);
    const store = open();
    expect(readFileSync(store.state.setAside, 'utf8')).toBe(text);
    store.change({ theme: 'light' });
    expect(open().state).toMatchObject({ setAside: '', settings: { theme: 'light' } });
  });

  it('may share values by aliases, and each can be changed separately', () => {
    writeFileSync(file, 'notifications: {peers: &no false, held: *no}\n');
    const store = open();
    expect(store.state.setAside).toBe('');
    store.change({ notifications: { peers: true } });
    expect(open().state.settings.notifications).toMatchObject({ peers: true, held: false });
  });

  it('survive any change after any text', () => {
    fc.assert(
      fc.property(fc.string(), fc.constantFrom('light', 'dark'), (text, theme) => {
        writeFileSync(file, text);
        open().change(settingsPatch.parse({ theme }));
        expect(open().state).toMatchObject({ setAside: '', settings: { theme } });
      }),
      { numRuns: 100 },
    );
  });

  it('never throw, whatever the text', () => {
    fc.assert(
      fc.property(fc.string(), (text) => void parseSettings(text)),
      { numRuns: 300 },
    );
  });
});

it('proposes starting at login only at a first start at which nobody has decided', () => {
  const store = open();
  expect(store.state).toMatchObject({ proposesLogin: true, settings: { startAtLogin: false } });
  expect(open({ startAtLogin: false }).state.proposesLogin).toBe(false);
  expect(store.change({ startAtLogin: false }).proposesLogin).toBe(false);
  for (const text of ['wizardDone: true', 'startAtLogin: false', '{']) {
    writeFileSync(file, text);
    expect(open().state).toMatchObject({ proposesLogin: false, settings: { startAtLogin: false } });
  }
});
