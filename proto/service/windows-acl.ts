// Access control lists on Windows, where file modes have no effect. Accounts are always SIDs, because names are translated.

import { spawnSync } from 'node:child_process';
import { powerShell, powerShellString, system32, thisHost, type Host } from './host.ts';

export const sids = {
  everyone: 'S-1-1-0',
  interactive: 'S-1-5-4',
  authenticatedUsers: 'S-1-5-11',
  system: 'S-1-5-18',
  localService: 'S-1-5-19',
  administrators: 'S-1-5-32-544',
  users: 'S-1-5-32-545',
} as const;

/** CREATOR OWNER and OWNER RIGHTS stand for the owner, who is checked separately. */
const ownerPlaceholders = ['S-1-3-0', 'S-1-3-4'];
const trusted: ReadonlySet<string> = new Set([
  sids.system,
  sids.administrators,
  ...ownerPlaceholders,
]);

/** FILE_WRITE_DATA, FILE_APPEND_DATA, DELETE, WRITE_DAC, WRITE_OWNER, GENERIC_ALL and GENERIC_WRITE. */
const writeRights = 0x2 | 0x4 | 0x1_0000 | 0x4_0000 | 0x8_0000 | 0x1000_0000 | 0x4000_0000;

interface Acl {
  /** The account of this process. */
  readonly self: string;
  readonly owner: string;
  readonly allowed: readonly { readonly sid: string; readonly rights: number }[];
}

/** Returns who has access besides this account, SYSTEM and administrators, or `undefined` if that cannot be read. */
export async function otherAccounts(
  file: string,
  host: Host = thisHost(),
): Promise<readonly string[] | undefined> {
  const acl = await readAcl(file, host);
  if (acl === undefined) return undefined;
  const all = new Set([acl.owner, ...acl.allowed.map(({ sid }) => sid)]);
  return [...all].filter((sid) => sid !== acl.self && !trusted.has(sid));
}

/** Whether only administrators can have written this file; `undefined` if that cannot be read. */
export async function isAdministratorsOnly(
  file: string,
  host: Host = thisHost(),
): Promise<boolean | undefined> {
  const acl = await readAcl(file, host);
  if (acl === undefined) return undefined;
  const writers = acl.allowed.filter(({ rights }) => (rights & writeRights) !== 0);
  return [acl.owner, ...writers.map(({ sid }) => sid)].every((sid) => trusted.has(sid));
}

/**
 * Limits a directory to this account, SYSTEM and administrators, and keeps what was granted to single accounts on it.
 * A failure is left to `syncer doctor`: FAT has no ACLs, and the service may not change the one of its installer.
 */
export function makePrivate(directory: string, run = runTool): void {
  const self = /S-1-[\d-]+(?="\s*$)/.exec(run('whoami', ['/user', '/fo', 'csv', '/nh']))?.[0];
  if (self === undefined) return;
  const full = [self, sids.system, sids.administrators].map((sid) => `*${sid}:(OI)(CI)F`);
  const broad = [sids.everyone, sids.interactive, sids.authenticatedUsers, sids.users];
  const removed = broad.map((sid) => `*${sid}`);
  run('icacls', [directory, '/inheritance:r', '/grant:r', ...full, '/remove:g', ...removed]);
}

function runTool(tool: string, args: readonly string[]): string {
  const program = system32(thisHost(), `${tool}.exe`);
  const { error, stdout } = spawnSync(program, args, {
    encoding: 'latin1',
    timeout: 30_000,
    windowsHide: true,
  });
  return error === undefined ? stdout : '';
}

async function readAcl(file: string, host: Host): Promise<Acl | undefined> {
  // Not Get-Acl: its module fails to load in a process that PowerShell 7 has started.
  const script = `
    $ErrorActionPreference = 'Stop'
    $sid = [Security.Principal.SecurityIdentifier]
    $acl = [Security.AccessControl.FileSecurity]::new(${powerShellString(file)}, 'Owner, Access')
    'self ' + [Security.Principal.WindowsIdentity]::GetCurrent().User.Value
    'owner ' + $acl.GetOwner($sid).Value
    foreach ($rule in $acl.GetAccessRules($true, $true, $sid)) {
      "$($rule.AccessControlType) $($rule.IdentityReference.Value) $([int]$rule.FileSystemRights)"
    }`;
  const { code, stdout } = await powerShell(host, script);
  const self = /^self (S-\S+)/m.exec(stdout)?.[1];
  const owner = /^owner (S-\S+)/m.exec(stdout)?.[1];
  if (code !== 0 || self === undefined || owner === undefined) return undefined;
  const allowed = [...stdout.matchAll(/^Allow (\S+) (-?\d+)/gm)].map(([, sid = '', rights]) => ({
    sid,
    rights: Number(rights),
  }));
  return { self, owner, allowed };
}
