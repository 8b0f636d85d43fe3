// OpenSSH on hosts of the benchmark, with a key and settings of its own. Its servers only forward ports.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missingProgram } from '../../support/missing.ts';
import type { Host } from '../../support/netns.ts';
import { poll } from '../../support/poll.ts';
import { killTree } from '../process-tree.ts';

/** It only starts with an absolute path. */
const sshd = '/usr/sbin/sshd';
export const sshPort = 2_222;

/** Each function resolves with the id of a process when it is ready. */
export interface Ssh {
  serve(host: Host): Promise<number>;
  connect(host: Host, words: readonly string[]): Promise<number>;
}

export function sshMissing(): string | undefined {
  if (existsSync(sshd)) return undefined;
  return missingProgram('sshd', 'apt-get install openssh-server (its service need not run)');
}

/** `stack` ends all its processes. */
export function prepareSsh(stack: AsyncDisposableStack): Ssh {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-bench-'));
  stack.defer(() => rmSync(folder, { recursive: true, force: true }));
  const write = (name: string, ...lines: readonly string[]): string => {
    writeFileSync(join(folder, name), `${lines.join('\n')}\n`);
    return join(folder, name);
  };
  const key = join(folder, 'key');
  execFileSync('ssh-keygen', ['-q', '-t', 'ecdsa', '-N', '', '-f', key]);
  const known = write('known', `bench ${readFileSync(`${key}.pub`, 'utf8')}`);
  // The cipher of our TLS. It is faster than SSH's default.
  const both = [`Port ${sshPort}`, 'Ciphers aes256-gcm@openssh.com'];
  const server = write(
    'server',
    ...both,
    `HostKey ${key}`,
    `AuthorizedKeysFile ${key}.pub`,
    'AuthenticationMethods publickey',
    'StrictModes no',
    'MaxSessions 0',
    'PidFile none',
  );
  const client = write(
    'client',
    ...both,
    `IdentityFile ${key}`,
    'IdentityAgent none',
    `UserKnownHostsFile ${known}`,
    'HostKeyAlias bench',
    'BatchMode yes',
    'ExitOnForwardFailure yes',
  );
  // The service would create it.
  mkdirSync('/run/sshd', { recursive: true, mode: 0o755 });

  const start = async (host: Host, command: readonly string[]): Promise<number> => {
    const [file = '', ...args] = host.wrap(command);
    const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    await once(child, 'spawn');
    const pid = Number(child.pid);
    stack.defer(() => killTree(pid));
    let said = '';
    for (const output of [child.stdout, child.stderr]) {
      output.on('data', (text) => (said += String(text)));
    }
    await poll(() => said.includes('listening') || child.exitCode !== null || undefined, 30_000);
    if (child.exitCode !== null) throw new Error(`${command[0]} has ended: ${said}`);
    return pid;
  };
  const sayReady = ['-o', 'PermitLocalCommand=yes', '-o', 'LocalCommand=echo listening'];
  return {
    serve: (host) => start(host, [sshd, '-D', '-e', '-f', server]),
    connect: (host, words) => start(host, ['ssh', '-N', '-F', client, ...sayReady, ...words]),
  };
}
