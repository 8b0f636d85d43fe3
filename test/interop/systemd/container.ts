// The Debian of the virtual machine, booted by systemd-nspawn on a host of `netns.ts`. It has a real systemd at the speed of
// this machine, so times can be measured in it. It shares the page cache, so it cannot have a power cut.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { runProgram } from '../../../build/package/programs.ts';
import { missingCommand } from '../../support/missing.ts';
import { hostsUnavailable, type Host } from '../../support/netns.ts';
import { poll } from '../../support/poll.ts';
import { debianImage } from './artifacts.ts';

export type Container = Awaited<ReturnType<typeof startContainer>>;

export function containerUnavailable(): string | undefined {
  if (process.arch !== 'x64') return 'the image needs an x64 host';
  return (
    hostsUnavailable() ??
    missingCommand('systemd-nspawn', 'install the Debian package systemd-container') ??
    missingCommand('debootstrap', 'install the Debian package debootstrap')
  );
}

/** `onEnd` gets what has to be stopped, the latest first. `shared` are files of this machine that the container may read. */
export async function startContainer(
  host: Host,
  folder: string,
  onEnd: (stop: () => unknown) => void,
  { image, shared = [] }: { readonly image?: string; readonly shared?: readonly string[] } = {},
) {
  const [disk, root] = [join(folder, `${host.name}.disk`), join(folder, host.name)];
  await runProgram('cp', ['--sparse=always', image ?? join(await debianImage(), 'disk'), disk]);
  mkdirSync(root);
  await runProgram('mount', ['-o', 'loop', disk, root]);
  onEnd(() => runProgram('umount', [root]));
  // The namespace has its address already.
  await runProgram('rm', [join(root, 'etc/systemd/network/wired.network')]);

  // This machine need not run systemd, so the container gets control groups of its own.
  const mounts = await runProgram('findmnt', [
    '-nlo',
    'TARGET,FSTYPE,OPTIONS',
    '-t',
    'cgroup,cgroup2',
  ]);
  const groups = mounts
    .split('\n')
    .flatMap((line) =>
      / cgroup2 |name=systemd/.test(line) ? join(line.split(' ')[0]!, basename(root)) : [],
    );
  for (const group of groups) mkdirSync(group);
  onEnd(() =>
    poll(() => runProgram('find', [...groups, '-depth', '-type', 'd', '-delete']), 20_000),
  );
  const nspawn = spawn(
    'sh',
    [
      ...[
        '-ec',
        `${groups.map((group) => `echo $$ >${group}/cgroup.procs; `).join('')}exec "$@"`,
        'sh',
      ],
      ...[
        'systemd-nspawn',
        '--quiet',
        '--boot',
        '--register=no',
        '--keep-unit',
        '--console=passive',
      ],
      ...['--resolv-conf=off', '--link-journal=no', '--directory', root],
      ...shared.map((file) => `--bind-ro=${file}`),
      `--network-namespace-path=/run/netns/${host.name}`,
    ],
    { stdio: ['ignore', 'ignore', 'inherit'] },
  );
  const ended = once(nspawn, 'exit');
  const children = `/proc/${nspawn.pid}/task/${nspawn.pid}/children`;
  const init = (): string => readFileSync(children, 'utf8').trim();
  const destroy = async (): Promise<void> => {
    if (nspawn.exitCode === null) execFileSync('kill', ['-KILL', init()]);
    await ended;
  };
  onEnd(destroy);

  /** Runs a line in the shell of a user who may use sudo. Returns its output, and rejects if it fails. */
  const run = async (line: string): Promise<string> =>
    (
      await runProgram('nsenter', [
        '--all',
        '--target',
        init(),
        'su',
        '--login',
        'admin',
        '--command',
        line,
      ])
    ).trim();
  await poll(() => run('systemctl is-active multi-user.target'), 60_000, 250);
  return {
    run,
    /** Ends all its processes at once, without a goodbye. */
    destroy,
    /** Copies a file into the container, and returns its path there. */
    async receive(file: string): Promise<string> {
      const copy = `/srv/${basename(file)}`;
      await runProgram('install', ['--mode=644', file, join(root, copy)]);
      return copy;
    },
    journal: () => run('sudo journalctl --no-pager -n 60 -u syncer'),
  };
}
