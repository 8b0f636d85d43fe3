// The line that installs, in a real shell and with a real curl, against a real daemon. Its sudo is a mock that logs, and its
// server file installs nothing.
// test/desktop/install-and-upgrade.test.ts has the installation.
// @module-tag linux

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, open, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { packServerFile } from '../../build/package/headless/server-file.ts';
import { thisMachine } from '../../build/package/target.ts';
import { askJson, createEdgeNetwork } from '../network/edge-sites.ts';
import { root } from '../package/bundles.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { ask } from '../support/encrypted-site.ts';
import { freePort } from '../support/free-port.ts';
import { missingCommand, skipNote } from '../support/missing.ts';
import { commandOn, type Host } from '../support/netns.ts';

const missing = missingCommand('curl', 'install the Debian package curl');
let folder: string;
let file: string;
let hub: TestDaemon;

async function mock(name: string, script: string): Promise<void> {
  await mkdir(path.dirname(path.join(folder, name)), { recursive: true });
  await writeFile(path.join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
}

function shell(line: string, more: NodeJS.ProcessEnv = {}, host?: Host) {
  const env = {
    PATH: `${folder}/bin:/usr/bin:/bin:/usr/sbin`,
    TMPDIR: path.join(folder, 'tmp'),
    ...more,
  };
  const [program, ...args] = commandOn(host, ['sh', '-c', line]);
  return new Promise<{ code: unknown; out: string; error: string }>((resolve) => {
    execFile(program, args, { env }, (failure, out, error) =>
      resolve({ code: failure?.code ?? 0, out, error }),
    );
  });
}

async function invite() {
  const made = await ask<{ line: string; id: string; code: string }>(
    hub.dataDir,
    'invite',
    '--program',
    file,
    '--addr',
    hub.rpc,
  );
  return { ...made, url: `https://${hub.rpc}/${/\$a\/(\w+)/.exec(made.line)![1]}` };
}

const status = async (url: string, flags = '') =>
  (await shell(`curl -sk --http1.1 ${flags} -o /dev/null -w '%{http_code}' ${url}`)).out;
const listed = async (id: string) =>
  (await ask<{ invitations: any[] }>(hub.dataDir, 'invite', '--list')).invitations.find(
    (one) => one.id === id,
  );

describe.skipIf(missing)(`the line that installs${skipNote(missing)}`, () => {
  beforeAll(async () => {
    folder = await mkdtemp(path.join(tmpdir(), 'syncer installer-'));
    for (const name of ['program', 'tmp']) await mkdir(path.join(folder, name));
    await writeFile(path.join(folder, 'program/LICENSE'), randomBytes(2_500_000));
    file = path.join(await mkdtemp(path.join(tmpdir(), 'syncer-')), 'server.run');
    const input = { root, version: '9.0.0', target: thisMachine(), quick: true };
    await writeFile(file, await packServerFile(path.join(folder, 'program'), input));
    await mock('bin/sudo', `echo "$*" >>"${folder}/sudo.log"; exec "$@"`);
    await mock(
      'bin/sh',
      `case $1 in -*) exec /bin/sh "$@" ;; esac; cmp "$1" ${file} || exit; shift; printf '%s|' "$NO_PROXY" "$@"`,
    );
    await mock('hurried/sleep', 'exec /bin/sleep 0.1');
    const ports = { gossipPort: await freePort(), rpcPort: await freePort() };
    hub = await startDaemon({ cluster: 'hub', registries: ['http://127.0.0.1:9'], ...ports });
  });
  afterAll(async () => {
    await hub.stop('SIGKILL');
    for (const one of [folder, path.dirname(file)]) await rm(one, { recursive: true });
  });

  it('runs the file with its flags and the proxy, tells sudo neither, and leaves nothing behind', async () => {
    const { line, code, id } = await invite();
    const variables = { https_proxy: 'http://li:secret@127.0.0.1:9', no_proxy: '*' };
    expect(await shell(`${line} --cluster-name "a b"`, variables)).toMatchObject({
      code: 0,
      out: `*|--proxy|${variables.https_proxy}|--invitation|${code}|--cluster-name|a b|`,
    });
    const logged = await readFile(path.join(folder, 'sudo.log'), 'utf8');
    expect(logged).not.toMatch(new RegExp(`secret|${code}`));
    expect(await readdir(path.join(folder, 'tmp'))).toEqual([]);
    const size = (await readFile(file)).length;
    expect((await listed(id)).download).toEqual({ size, sentBytes: size });
    await ask(hub.dataDir, 'invite', '--revoke', id);
  });

  it('only repeats the setup after its invitation has ended, or says so on a bare machine', async () => {
    const { line, code, id } = await invite();
    await ask(hub.dataDir, 'invite', '--revoke', id);
    await mock('installed/syncer', `printf '%s|' "$@"`);
    expect(await shell(`PATH="${folder}/installed:$PATH"; ${line}`)).toMatchObject({
      code: 0,
      out: expect.stringContaining(`setup|--invitation|${code}|`),
    });
    expect(await shell(`PATH="${folder}/hurried:$PATH"; ${line}`)).toMatchObject({
      code: 69,
      out: '',
      error: expect.stringContaining('the invitation has ended'),
    });
    expect(await readdir(path.join(folder, 'tmp'))).toEqual([]);
  });

  it('serves one path, resumably and not without end, and only while the invitation is open', async () => {
    const { url, id, line } = await invite();
    for (const other of [`${url}0`, `${url}/../../pool.key`, `https://${hub.rpc}/`])
      expect(await status(other, '--path-as-is')).toBe('404');
    expect(await status(url, '-X PUT')).toBe('404');
    expect(await status(url, '-r 1000-')).toBe('206');
    expect(await status(url, '-r 99999999-')).toBe('416');
    const repeated = [];
    while (repeated.length < 11) repeated.push(await status(url));
    expect(repeated).toEqual([...Array.from({ length: 10 }, () => '200'), '429']);
    expect(await shell(`PATH="${folder}/hurried:$PATH"; ${line}`)).toMatchObject({
      code: 69,
      error: expect.stringMatching(/allows no more downloads.\n$/),
    });
    await ask(hub.dataDir, 'invite', '--revoke', id);
    expect((await shell(`curl -k --http1.1 ${url}`)).error).toMatch(/no application protocol/i);
  });

  it('runs nothing if the hub has changed the file, and sends that again for the next invitation', async () => {
    const { line } = await invite();
    const installers = path.join(hub.dataDir, 'installers');
    const served = await open(path.join(installers, (await readdir(installers))[0]!), 'r+');
    await served.write('x', 100).finally(() => served.close());
    expect(await shell(line)).toMatchObject({
      code: 1,
      out: '',
      error: expect.stringContaining('FAILED'),
    });
    expect(await shell((await invite()).line)).toMatchObject({ code: 0 });
  });

  it('does not fill the disk with an endless answer', async () => {
    await mock('endless/curl', 'while [ "$1" != -o ]; do shift; done; yes >"$2"; wc -c <"$2" >&2');
    const { error, code } = await shell(`PATH="${folder}/endless:$PATH"; ${(await invite()).line}`);
    expect(code).toBe(1);
    expect(Number(/^\d+$/m.exec(error)![0])).toBeLessThan(2 * 2_600_000);
  });

  it.for([
    ['curl is missing', 'exit 127'],
    ['the disk is full', 'printf 200; exit 23'],
  ])('does not blame the invitation if %s', async ([, curl]) => {
    await mock('failing/curl', curl!);
    const { line } = await invite();
    expect(await shell(`PATH="${folder}/failing:${folder}/hurried:$PATH"; ${line}`)).toEqual({
      code: 69,
      out: '',
      error: 'The download failed. The reason is above.\n',
    });
  });

  it('waits for its turn as long as that takes, also on a machine that has the program', async () => {
    const tries = `"${folder}/tries"`;
    await mock(
      'busy/curl',
      `echo >>${tries}; [ $(wc -l <${tries}) -le 20 ] || exec /usr/bin/curl "$@"; printf 503; exit 22`,
    );
    await mock('busy/syncer', 'exit 1');
    const { line } = await invite();
    const { code, error } = await shell(`PATH="${folder}/busy:${folder}/hurried:$PATH"; ${line}`);
    expect([code, error.match(/Waiting for a turn/g)?.length]).toEqual([0, 20]);
  });

  it('serves ten machines that share a slow line', { timeout: 180_000 }, async (context) => {
    const { internet, start } = createEdgeNetwork(context);
    const router = internet.addRouter();
    const machine = router.addHost();
    await internet.degrade(router, { roundTripMs: 50, lossPercent: 0, megabits: 5 });
    const { line } = await askJson<{ line: string }>(
      await start('far', internet.addHost()),
      `invite --uses 10 --program ${file}`,
    );
    const runs = await Promise.all(Array.from({ length: 10 }, () => shell(line, {}, machine)));
    expect(runs.map(({ code }) => code)).toEqual(runs.map(() => 0));
    expect(runs.map(({ error }) => error).join('')).toContain('Waiting for a turn');
  });

  it('works behind NAT at 1 Mbit/s, which takes longer than a stranger may stay', async (context) => {
    const { internet, start } = createEdgeNetwork(context);
    const router = internet.addRouter();
    const machine = router.addHost();
    await internet.degrade(router, { roundTripMs: 50, lossPercent: 0, megabits: 1 });
    const { line } = await askJson<{ line: string }>(
      await start('far', internet.addHost()),
      `invite --program ${file}`,
    );
    const { code, error } = await shell(line, {}, machine);
    expect([code, error]).toEqual([0, expect.not.stringContaining('curl:')]);
  });
});
