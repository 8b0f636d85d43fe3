import { expect, it } from 'vitest';
import { fakeHost } from './host.fixture.ts';
import { isAdministratorsOnly, makePrivate, sids } from './windows-acl.ts';

const alice = 'S-1-5-21-1-2-3-1001';
const read = 0x12_0089;
const genericWrite = 0x4000_0000;
const full = 0x1f_01ff;

it.each([
  [true, sids.administrators, `Allow ${sids.users} ${read}`],
  [true, sids.administrators, `Deny ${sids.users} ${full}`],
  [false, sids.administrators, `Allow ${sids.users} ${full}`],
  [false, sids.administrators, `Allow ${alice} ${genericWrite}`],
  [false, alice, `Allow ${sids.users} ${read}`],
])('only administrators write: %s, with owner %s and "%s"', async (expected, owner, rule) => {
  const stdout = `self ${alice}\r\nowner ${owner}\r\nAllow ${sids.system} ${full}\r\n${rule}\r\n`;
  const host = fakeHost('win32', [], () => ({ stdout }));
  expect(await isAdministratorsOnly('C:\\policy.yaml', host)).toBe(expected);
});

it('does not guess if PowerShell prints nothing', async () => {
  expect(await isAdministratorsOnly('C:\\policy.yaml', fakeHost('win32'))).toBeUndefined();
});

function commandsOfMakePrivate(whoami: string): readonly string[] {
  const commands: string[] = [];
  makePrivate('C:\\syncer', (tool, args) => {
    if (tool !== 'whoami') commands.push([tool, ...args].join(' '));
    return whoami;
  });
  return commands;
}

it('closes a directory to all but this account, SYSTEM and administrators', () => {
  expect(commandsOfMakePrivate(`"corp\\alice","${alice}"\r\n`)).toEqual([
    `icacls C:\\syncer /inheritance:r /grant:r *${alice}:(OI)(CI)F *S-1-5-18:(OI)(CI)F *S-1-5-32-544:(OI)(CI)F ` +
      '/remove:g *S-1-1-0 *S-1-5-4 *S-1-5-11 *S-1-5-32-545',
  ]);
});

it('does not lock itself out if it cannot tell its own account', () => {
  expect(commandsOfMakePrivate('')).toEqual([]);
});
