// Our part of the Windows installer, compiled with makensis and run under Wine. The registry and the files are real.
// Wine has no firewall, scheduler or ACLs, so for those only the commands are checked.

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chown, cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { writeInstallerPart } from '../../../build/package/windows/installer.ts';
import { missingCommand, skipNote } from '../../support/missing.ts';
import { windowsPath, wineUnavailable } from './wine.ts';

const run = promisify(execFile);
const here = import.meta.dirname;
const root = fileURLToPath(new URL('../../..', import.meta.url));
const reason = wineUnavailable() ?? missingCommand('makensis', 'install the Debian package nsis');

const tools = ['netsh.exe', 'schtasks.exe', 'icacls.exe'];
const machineKey =
  'HKEY_LOCAL_MACHINE\\System\\CurrentControlSet\\Control\\Session Manager\\Environment';
const userKey = 'HKEY_CURRENT_USER\\Environment';
const program = 'C:\\R&D 程序\\Syncer';
const bin = `${program}\\resources\\bin`;

let folder: string;
let wineProgram: string;
const driveC = (...names: string[]): string => path.join(folder, 'prefix/drive_c', ...names);
const data = (...names: string[]): string => driveC('ProgramData/syncer', ...names);

async function wine(...args: string[]): Promise<void> {
  const env = { ...process.env, WINEPREFIX: path.join(folder, 'prefix') };
  // Wine's background processes would keep pipes open.
  await run('sh', ['-c', '"$@" </dev/null >/dev/null 2>&1', 'sh', wineProgram, ...args], { env });
}

/** Runs one of the two programs, and returns the tools' command lines. */
async function execute(name: 'install' | 'uninstall', ...args: string[]): Promise<string> {
  await writeFile(driveC('commands.txt'), '');
  await wine(path.join(folder, `${name}.exe`), ...args);
  return readFile(driveC('commands.txt'), 'utf16le');
}

async function compile(output: string, ...defines: string[]): Promise<void> {
  const values = [`OUTPUT=${output}`, `PART=${folder}/part.nsh`, `PROJECT_DIR=${root}`, ...defines];
  const includes = path.join(root, 'node_modules/app-builder-lib/templates/nsis/include');
  await run('makensis', [
    ...['-INPUTCHARSET', 'UTF8', `-X!addincludedir "${includes}"`],
    ...values.map((value) => `-D${value}`),
    path.join(here, 'installer-harness.nsi'),
  ]);
}

/** Through a file, because a command line is too short. */
async function setPath(key: string, value: string | undefined): Promise<void> {
  const bytes = Buffer.from(`${value ?? ''}\0`, 'utf16le').toString('hex');
  const entry = value === undefined ? '-' : `hex(2):${bytes.replaceAll(/..(?!$)/g, '$&,')}`;
  const text = `\uFEFFWindows Registry Editor Version 5.00\r\n\r\n[${key}]\r\n"Path"=${entry}\r\n`;
  await writeFile(driveC('path.reg'), text, 'utf16le');
  await wine('reg', 'import', windowsPath(driveC('path.reg')));
}

/** Only finds a value that is still of the type REG_EXPAND_SZ. */
async function pathIn(key: string): Promise<string | undefined> {
  await wine('reg', 'export', key, windowsPath(driveC('path.reg')), '/y');
  const text = await readFile(driveC('path.reg'), 'utf16le');
  const bytes = /^"Path"=hex\(2\):([\da-f,\\\s]+?)\r\n(?! )/im.exec(text)?.[1];
  if (bytes === undefined) return undefined;
  return Buffer.from(bytes.replaceAll(/[^\da-f]/g, ''), 'hex')
    .toString('utf16le')
    .slice(0, -1);
}

describe.skipIf(reason !== undefined)(`the Windows installer${skipNote(reason)}`, () => {
  beforeAll(async () => {
    folder = await mkdtemp(path.join(tmpdir(), 'syncer-installer-'));
    wineProgram = (await run(path.join(here, 'set-up.sh'))).stdout.trim();
    await writeInstallerPart(path.join(folder, 'part.nsh'));
    await compile(path.join(folder, 'install.exe'));
    await compile(path.join(folder, 'uninstall.exe'), 'BUILD_UNINSTALLER');
    await compile(path.join(folder, 'recorder.exe'), 'RECORDER');
    await wine('wineboot', '-i');
    for (const tool of tools) {
      await cp(path.join(folder, 'recorder.exe'), driveC('windows/system32', tool));
      await wine('reg', 'add', 'HKCU\\Software\\Wine\\DllOverrides', '/v', tool, '/d', 'native');
    }
  }, 900_000);

  beforeEach(async () => {
    await execute('uninstall', '/allusers');
    await rm(driveC('ProgramData'), { recursive: true, force: true });
    await mkdir(driveC('ProgramData'));
  });

  afterAll(async () => {
    await wine('wineboot', '--end-session', '--shutdown');
    await rm(folder, { recursive: true, force: true, maxRetries: 10 });
  });

  it('adds itself to a long PATH once, and restores it exactly', async () => {
    const long = Array.from({ length: 600 }, (_, index) => `%Tools%\\工具 ${index}`).join(';');
    await setPath(machineKey, long);
    await execute('install', '/allusers');
    await execute('install', '/allusers');
    expect(await pathIn(machineKey)).toBe(`${long};${bin}`);
    await setPath(machineKey, `${bin}2;${bin.toLowerCase()};${long};`);
    await execute('uninstall', '/allusers');
    expect(await pathIn(machineKey)).toBe(`${bin}2;${long};`);
  });

  it('changes only the PATH of the user, if it installs for one', async () => {
    await setPath(userKey, undefined);
    expect(await execute('install')).toBe('');
    expect(await pathIn(userKey)).toBe(bin);
    expect(existsSync(data())).toBe(false);
    await execute('uninstall');
    expect(await pathIn(userKey)).toBeUndefined();
  });

  it('registers the service, its operator and the firewall rules, and removes them', async () => {
    const installed = await execute('install', '/allusers', '--with-system');
    for (const file of ['resources\\node\\node.exe', 'resources\\etcd\\etcd.exe']) {
      expect(installed).toContain(
        `dir=in action=allow profile=domain,private program="${program}\\${file}"`,
      );
    }
    expect(installed).toMatch(
      /"C:\\ProgramData\\syncer\\operators" \/grant "[^"]+\\[^"]+:\(OI\)\(CI\)RX"/,
    );
    expect(installed).toContain('/Create /F /TN "ServiceCenter Syncer"');
    const task = await readFile(driveC('task.xml'), 'utf16le');
    expect(task).toContain('<Command>C:\\R&amp;D 程序\\Syncer\\resources\\node\\node.exe');
    expect(task).toContain('system-service run --config "C:\\ProgramData\\syncer\\syncer.yaml"');
    expect((await readdir(data())).sort()).toEqual(['desktop.yaml', 'operators', 'syncer.yaml']);

    const removed = await execute('uninstall', '/allusers');
    expect(removed).toContain('/Delete /F /TN "ServiceCenter Syncer"');
    expect(removed).toContain('delete rule name="ServiceCenter Syncer"');
    expect(existsSync(data('syncer.yaml'))).toBe(true);
  });

  it('removes the Start menu entry that Electron has made for the user', async () => {
    const menu = 'AppData/Roaming/Microsoft/Windows/Start Menu/Programs';
    const entry = driveC('users', userInfo().username, menu, 'ServiceCenter Syncer.lnk');
    await writeFile(entry, '');
    await execute('uninstall', '/allusers', '--updated');
    expect(existsSync(entry)).toBe(true);
    await execute('uninstall', '/allusers');
    expect(existsSync(entry)).toBe(false);
  });

  it('keeps the service, its files, operators and firewall rules in an update', async () => {
    await execute('install', '/allusers', '--with-system');
    const files = ['syncer.yaml', 'desktop.yaml', 'state.db'];
    for (const name of files) await writeFile(data(name), 'kept');
    const commands = await execute('install', '/allusers', '--updated');
    expect(commands).toMatch(/\/End[^]*\/Create/);
    expect(commands).not.toMatch(/\/Delete|delete rule|add rule|\/grant/);
    for (const name of files) expect(await readFile(data(name), 'utf8')).toBe('kept');
  });

  it.for([
    ['the folder', '', /^syncer\.\d+\.untrusted$/],
    ['syncer.yaml', 'syncer.yaml', /^syncer\/syncer\.yaml\.\d+\.untrusted$/],
  ] as const)('does not use %s of another user', async ([, name, renamed], { skip }) => {
    skip(process.getuid?.() !== 0, 'only root can give a file to another user');
    await mkdir(data());
    await writeFile(data('syncer.yaml'), 'planted');
    await chown(data(name), 12_345, 12_345);
    await execute('install', '/allusers', '--with-system');
    expect(await readFile(data('syncer.yaml'), 'utf8')).toMatch(/^# Settings/);
    const all = await readdir(driveC('ProgramData'), { recursive: true });
    expect(all).toContainEqual(expect.stringMatching(renamed));
  });

  it('uses the settings that an administrator has prepared', async () => {
    await mkdir(data());
    await writeFile(data('syncer.yaml'), 'prepared');
    await execute('install', '/allusers', '--with-system');
    expect(await readFile(data('syncer.yaml'), 'utf8')).toBe('prepared');
  });
});
