// The server file on a machine of its own: a mount namespace over this one's folders, with a mock of systemctl. Its program
// is a mock too. test/interop/systemd has the real ones.
// @module-tag root

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { packServerFile } from '../../build/package/headless/server-file.ts';
import { writeDebScripts } from '../../build/package/linux/deb-scripts.ts';
import { headlessFolder, writeServiceFiles } from '../../build/package/linux/root.ts';
import { thisMachine } from '../../build/package/target.ts';
import { uninstaller } from '../../daemon/cli/commands/uninstall.ts';
import { root } from './bundles.ts';

/** Keeps in files whether the service is enabled and runs, and logs what changes it. */
const systemctl = `cd /run
for word; do case $word in --now) now=1 ;; fapolicyd.service) exec test -e fapolicyd ;; --*|*.service) ;; *) verb=$word ;; esac; done
case $verb in
  is-enabled) [ -e enabled ] ;;
  is-active) [ ! -e failed ] || echo failed; [ -e active ] ;;
  enable) touch enabled ;;
  start) if [ -e broken ]; then touch failed; exit 1; else touch active; fi ;;
  try-restart) [ ! -e active ] || { echo restarted >>restarts; [ ! -e broken ] || ! mv active failed; } ;;
  disable) rm -f enabled; [ -z "$now" ] || rm -f active ;;
esac`;

/** Runs the command as the user that it names. The mocks above are in a folder that only root can enter. */
const systemdRun = `while [ "$1" != /usr/bin/env ]; do case $1 in User=*) user=\${1#*=} ;; esac; shift; done
exec setpriv --reuid "$user" "$@" >/dev/null`;

let folder: string;
let machine: ReturnType<typeof spawn>;

beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'syncer server-'));
  await mock('systemctl', systemctl);
  await mock('systemd-run', systemdRun);
  await mock('journalctl', '');
  const mounts = `mkdir layers && mount -t tmpfs none layers && mount -t tmpfs none /run && mkdir -p /run/systemd/system
    for name in usr etc var; do
      mkdir layers/$name layers/$name.work
      mount -t overlay none -o lowerdir=/$name,upperdir=layers/$name,workdir=layers/$name.work /$name
    done
    echo mounted; read -r _`;
  machine = spawn('unshare', ['--mount', 'sh', '-ec', mounts], {
    cwd: folder,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  await once(machine.stdout!, 'data');
  await build('new.run', '2.0.0');
});

afterEach(async () => {
  machine.stdin!.end();
  await once(machine, 'exit');
  await rm(folder, { recursive: true });
});

async function write(file: string, text: string | Buffer): Promise<void> {
  await mkdir(path.dirname(path.join(folder, file)), { recursive: true });
  await writeFile(path.join(folder, file), text, { mode: 0o700 });
}

const mock = (name: string, script: string) => write(`bin/${name}`, `#!/bin/sh\n${script}\n`);

async function build(name: string, version: string, files: Record<string, string> = {}) {
  const all = {
    'bin/syncer': `#!/bin/sh\n[ "$1" != --help ] || exec "\${0%/bin/*}/node/node"\nprintf '%s|' ${version} "$@"; [ "$2" != --wrong ] || exit 64`,
    'node/node': '#!/bin/sh\n',
    [`daemon/${'long/'.repeat(25)}index.js`]: version,
    ...files,
  };
  for (const [file, text] of Object.entries(all)) await write(`${name}.d/${file}`, text);
  await write('share/man/man1/syncer.1.gz', '');
  const program = path.join(folder, `${name}.d`);
  const share = path.join(folder, 'share');
  await writeServiceFiles({ root, share, destination: path.join(program, 'system') });
  const input = { root, version, target: thisMachine(), quick: true };
  await write(name, await packServerFile(program, input));
}

function run(line: string) {
  const args = [`--target=${machine.pid}`, '--mount', 'sh', '-c', `cd "$0" && ${line}`, folder];
  const env = { PATH: `${folder}/bin:/usr/bin:/bin` };
  const { status, stdout, stderr } = spawnSync('nsenter', args, { env, encoding: 'utf8' });
  return { status, stdout, stderr };
}

function output(line: string): string {
  const { status, stdout, stderr } = run(line);
  expect(status, stderr).toBe(0);
  return stdout.trim();
}

/** Every file of the machine that was written or removed. */
const changes = () =>
  output(`find layers/usr layers/etc layers/var ! -type d -printf '%p %i %C@\\n'`);

it.for(['dash', 'bash --posix'])('installs and sets up, with %s and a strict umask', (shell) => {
  expect(output(`umask 077; ${shell} new.run --cluster-name 'a b' --json`)).toBe(
    '2.0.0|setup|--cluster-name|a b|--json|',
  );
  const files = `${headlessFolder} ${headlessFolder}/bin/syncer /usr/lib/systemd/system/syncer.service /etc/syncer /etc/syncer/syncer.yaml`;
  expect(output(`stat -c '%U %a' ${files}`).split('\n')).toEqual([
    'root 755',
    'root 755',
    'root 644',
    'syncer 750',
    'syncer 640',
  ]);
  expect(run(`${shell} new.run --wrong`).status).toBe(64);
});

it('starts nothing without flags, and changes nothing when it runs again', () => {
  expect(run('sh new.run').stderr).toContain('Next, run: sudo syncer setup');
  expect(output('ls /run')).not.toMatch(/active|enabled/);
  output('touch /run/active /run/enabled');
  const before = changes();
  expect(run('sh new.run')).toMatchObject({ status: 0, stderr: expect.stringMatching(/already/) });
  expect(changes()).toBe(before);
  expect(output('ls /run')).not.toContain('restarts');
});

it('upgrades a running service, keeps its settings, and removes what the new version lacks', async () => {
  await build('old.run', '2.0.0-rc.1', { gone: '', 'system/usr/lib/syncer/gone.sh': '' });
  output('sh old.run && touch /run/active && echo mine >/etc/syncer/syncer.yaml');
  expect(run('sh new.run').stderr).toContain('in place of 2.0.0-rc.1');
  expect(output('cat /run/restarts /etc/syncer/syncer.yaml; syncer')).toBe(
    'restarted\nmine\n2.0.0|',
  );
  expect(changes()).not.toMatch(/gone|\.old|\.new/);
});

it.for(['true', 'sh old.run --uninstall --keep-copies'])(
  'fails, also when it runs again, if the service does not come back after %s',
  async (before) => {
    await build('old.run', '1.0.0');
    output(`sh old.run && touch /run/active /run/broken && ${before}`);
    const failed = { status: 69, stderr: expect.stringMatching(/journalctl/) };
    expect([run('sh new.run'), run('sh new.run')]).toMatchObject([failed, failed]);
  },
);

it.for(['/etc/syncer', '/usr/lib/systemd/system/syncer.service', '/usr/bin/syncer'])(
  'restores %s',
  (file) => {
    const before = output(`sh new.run && stat -c '%U %a' ${file} && rm -r ${file}`);
    expect(output(`sh new.run && stat -c '%U %a' ${file}`)).toBe(before);
  },
);

it('warns of a command that hides its own', () => {
  expect(run('sh new.run').stderr).not.toContain('Warning');
  expect(run('touch /usr/local/bin/syncer && sh new.run').stderr).toMatch(
    /may run \/usr\/local\/bin\/syncer/,
  );
});

it('keeps settings and state when a removed Debian package is purged, and lets dpkg have them back', async () => {
  await writeDebScripts(root, path.join(folder, 'scripts'), 'headless');
  await write('deb/DEBIAN/conffiles', '/etc/syncer/syncer.yaml\n');
  await write(
    'deb/DEBIAN/control',
    'Package: former\nVersion: 1\nArchitecture: all\nMaintainer: x\nDescription: x\n',
  );
  await write('deb/etc/syncer/syncer.yaml', 'packaged');
  output(`cp scripts/after-remove.sh deb/DEBIAN/postrm && chmod -R 755 deb && dpkg-deb -b deb former.deb
    PATH=$PATH:/usr/sbin; dpkg -i former.deb && dpkg -r former && mkdir /var/lib/syncer &&
    echo mine | tee /etc/syncer/syncer.yaml /var/lib/syncer/pool.key && sh new.run && dpkg -P former`);
  expect(output('cat /etc/syncer/syncer.yaml /var/lib/syncer/pool.key')).toBe('mine\nmine');
  expect(output('sh new.run --uninstall && dpkg-divert --list')).not.toContain('syncer');
});

it('goes back to an older version only after an uninstallation, and then starts it', async () => {
  await build('old.run', '1.10.0');
  output('sh new.run && touch /run/active /run/enabled');
  expect(run('sh old.run')).toMatchObject({ status: 71, stderr: expect.stringMatching(/older/) });
  expect(output('sh old.run --uninstall --keep-copies && ls /run')).not.toMatch(/active|enabled/);
  expect(output('sh old.run && ls /run/active /run/enabled >&2 && syncer')).toBe('1.10.0|');
});

it('does not replace an upgrade from afar by something older, and uninstalls it too', async () => {
  await build('old.run', '1.0.0');
  const own = '/var/lib/syncer/programs/1.0.0';
  output(`sh old.run && mkdir -p ${own} && ln -s 3.0.0 ${own}/current && sh old.run`);
  expect(run('sh new.run')).toMatchObject({
    status: 71,
    stderr: expect.stringContaining('Version 3.0.0 is installed'),
  });
  expect(output('sh new.run --uninstall && ls /var/lib/syncer && sh new.run && syncer')).toBe(
    '2.0.0|',
  );
});

it('leaves only settings, state and the user after an uninstallation', () => {
  output('sh new.run && mkdir /var/lib/syncer && touch /var/lib/syncer/state.db /run/active');
  output('sh new.run --uninstall --keep-copies && sh new.run --uninstall');
  expect(output("cd layers && find usr etc var -path '*syncer*'").split('\n')).toEqual([
    'etc/syncer',
    'etc/syncer/syncer.yaml',
    'var/lib/syncer',
    'var/lib/syncer/state.db',
  ]);
  expect(output('rm -r /etc/syncer && sh new.run && ls /run')).not.toContain('active');
});

it('uninstalls without the file, and a purge leaves no setting and no key', () => {
  const secrets = '/var/lib/syncer/pool.key /etc/syncer-upgrade-keys /etc/default/syncer';
  output(`sh new.run && rm new.run && mkdir /var/lib/syncer && touch ${secrets} /run/active`);
  expect(output(`stat -c '%U %a' ${uninstaller}`)).toBe('root 644');
  output(`sh ${uninstaller} --uninstall --keep-copies --purge`);
  expect(output("cd layers && find usr etc var -path '*syncer*'")).toBe('');
  expect(output('ls /run')).not.toMatch(/active|removed/);
});

it('has the copies withdrawn first, unless the service is stopped and keeps its state', () => {
  expect(output('sh new.run && sh new.run --uninstall --purge')).toBe(
    '2.0.0|system-service|uninstall|--purge|--yes|',
  );
  expect(output('touch /run/active && sh new.run --uninstall')).toBe(
    '2.0.0|system-service|uninstall|--yes|',
  );
  expect(run('rm /run/active && sh new.run --uninstall')).toEqual({
    status: 0,
    stdout: '',
    stderr: expect.stringContaining('copies stay in the registry'),
  });
});

it('has the copies withdrawn at a machine whose program cannot do that', async () => {
  await build('old.run', '1.0.0');
  const uninstall = `rm ${uninstaller} && touch /run/active && sh new.run --uninstall`;
  expect(output(`sh old.run && ${uninstall}`)).toBe('2.0.0|system-service|uninstall|--yes|');
});

it('purges what an uninstallation has left, but not the files of another installation', () => {
  output('sh new.run && sh new.run --uninstall && touch /usr/bin/syncer');
  expect(run('sh new.run --uninstall --purge').status).toBe(71);
  expect(output('ls /etc/syncer && rm /usr/bin/syncer')).toBe('syncer.yaml');
  expect(output('sh new.run --uninstall --purge && ls /etc')).not.toContain('syncer');
});

it.for(['mv', 'ln', 'install', 'sync', 'systemd-sysusers'])(
  'can be repeated after it was killed at %s',
  async (step) => {
    await build('old.run', '1.0.0');
    output('sh old.run && touch /run/active');
    await mock(step, `/usr/bin/${step} "$@"; kill -KILL $PPID`);
    expect(run('sh new.run').status).not.toBe(0);
    expect(output(`rm bin/${step} && sh new.run && cat /run/restarts && syncer`)).toBe(
      'restarted\n2.0.0|',
    );
    expect(changes()).not.toMatch(/\.old|\.new/);
  },
);

it('follows no link of the service’s user', () => {
  output('mkdir /etc/syncer && ln -s /etc/chosen /etc/syncer/syncer.yaml && sh new.run');
  expect(changes()).not.toContain('chosen');
});

const stub = (name: string, script: string) =>
  `printf '#!/bin/sh\\n%s\\n' '${script}' >bin/${name} && chmod +x bin/${name}`;

it.for([
  ['another processor', stub('uname', 'echo Linux riscv64'), 71, /this machine is Linux riscv64/],
  ['an old glibc', stub('getconf', 'echo glibc 2.17'), 71, /2\.28 or newer.*has glibc 2\.17/],
  ['musl', stub('getconf', 'exit 1'), 71, /has no glibc/],
  ['no systemd', 'rm -r /run/systemd', 71, /systemd does not run/],
  ['a full disk', 'mount -t tmpfs -o size=4k none /var/lib', 74, /\/var\/lib needs 10 MB/],
  [
    'a full disk for the state',
    'mkdir /var/lib/syncer && mount -t tmpfs -o size=4k none /var/lib/syncer',
    74,
    /syncer needs 10 MB/,
  ],
  ['read-only settings', 'mount -o remount,ro,bind /etc', 74, /read-only/],
  ['settings of another user', 'install -d -o nobody /etc/syncer', 71, /chown/],
  ['a missing tool', 'rm /usr/bin/flock', 71, /lacks the command flock/],
  ['a changed script', "sed -i 's/Also waits/also waits/' new.run", 74, /checksum is wrong/],
  ['a read-only disk', 'mount -o remount,ro,bind /usr', 74, /cannot be written/],
  ['a truncated archive', 'truncate -s -1 new.run', 74, /incomplete/],
  ['a truncated script', 'truncate -s 400 new.run', 74, /incomplete/],
  ['a transfer as text', "sed -i 's/$/\\r/' new.run", 74, /binary mode/],
  ['a changed byte', 'truncate -s -1 new.run && printf x >>new.run', 74, /checksum is wrong/],
  ['a user who is not root', stub('id', 'echo 1000'), 77, /sudo/],
  ['a Debian package', stub('dpkg-query', 'echo some-syncer: $2'), 71, /apt remove some-syncer”/],
  ['another command', 'touch /usr/bin/syncer', 71, /\/usr\/bin\/syncer belongs to another/],
  ['another unit', 'touch /etc/systemd/system/syncer.service', 71, /belongs to another/],
] as const)('refuses %s, and changes nothing', ([, cause, status, message]) => {
  output(cause);
  const before = changes();
  expect(run('sh new.run --cluster-name lab')).toEqual({
    status,
    stdout: '',
    stderr: expect.stringMatching(message),
  });
  expect(changes()).toBe(before);
});

it.for([
  ['does not start', 'exit 127'],
  ['starts only for root', '[ "$(id -u)" = 0 ]'],
])('keeps the installed version if the new Node %s', async ([, node]) => {
  await build('newer.run', '3.0.0', { 'node/node': `#!/bin/sh\n${node}\n` });
  output('sh new.run');
  const before = changes();
  expect(run('sh newer.run').stderr).toContain('does not start on this machine');
  expect(changes()).toBe(before);
});

it('has fapolicyd trust exactly the installed program, and waits until it does', async () => {
  const list = '/etc/fapolicyd/trust.d/servicecenter-syncer';
  await mock(
    'fapolicyd-cli',
    `if [ "$1" = --update ]; then touch /run/loading; else find "$3" -type f >>/etc/fapolicyd/trust.d/$5; fi`,
  );
  await mock('sleep', `rm /run/loading; cp ${list} /run/trusted`);
  const node = '#!/bin/sh\n[ ! -e /run/loading ] && grep -qxF "$0" /run/trusted';
  await build('old.run', '1.0.0', { 'node/node': node, gone: '' });
  await build('newer.run', '3.0.0', { 'node/node': node });
  await build('broken.run', '4.0.0', { 'node/node': '#!/bin/sh\nexit 1' });
  output('mkdir -p /etc/fapolicyd/trust.d && touch /run/fapolicyd && sh old.run && sh newer.run');
  const expectTrusted = () =>
    expect(output(`sort ${list}`)).toBe(output(`find ${headlessFolder} -type f | sort`));
  expectTrusted();
  expect(run('sh broken.run')).toMatchObject({
    status: 71,
    stderr: expect.stringContaining('fapolicyd'),
  });
  expectTrusted();
  expect(output('sh new.run --uninstall && ls /etc/fapolicyd/trust.d')).toBe('');
});

it('sets the labels of SELinux, and names the command for firewalld', async () => {
  await mock('restorecon', 'echo "$@" >/run/labelled');
  await mock('firewall-cmd', '[ "$1" = --state ]');
  expect(run('sh new.run').stderr).toContain('firewall-cmd --permanent --add-port=30190-30191/tcp');
  expect(output('cat /run/labelled')).toContain(`-R ${headlessFolder} /usr/bin/syncer`);
});

it('unpacks the same with tar and with cpio, and into no folder that has files', () => {
  output('rm -r /run/systemd && sh new.run --extract "with tar"');
  output('rm /usr/bin/tar && sh new.run --extract=cpio');
  const list = (name: string) => output(`cd "${name}" && find -printf '%p %m %u\\n' | sort`);
  expect(list('cpio')).toBe(list('with tar'));
  expect(output('diff -r cpio new.run.d && cpio/bin/syncer')).toBe('2.0.0|');
  expect(run('sh new.run --extract bin').status).toBe(64);
});

it('explains itself in both languages, and takes a misplaced flag for no installation', () => {
  expect(output('sh new.run --cluster-name lab --help')).toContain('Example: sudo sh new.run');
  expect(output('LANG=zh_CN.UTF-8 sh new.run -h')).toContain('示例');
  expect(output('sh new.run --version')).toBe('2.0.0');
  for (const flags of [
    '--json --uninstall',
    '--extract',
    '--extract a b',
    'uninstall',
    '--unistall',
    '--purge',
    '--uninstall --prge',
  ]) {
    expect(run(`sh new.run ${flags}`).status).toBe(64);
  }
  expect(changes()).toBe('');
});
