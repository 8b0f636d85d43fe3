import { describe, expect, it } from 'vitest';
import { asSyncerError } from '../../../proto/errors.ts';
import { fakeHost, systemdFiles, systemdHost } from '../../../proto/service/host.fixture.ts';
import type { Host } from '../../../proto/service/host.ts';
import { createTranslator, type Locale } from '../../../proto/text/translate.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import { systemClock } from '../../support/clock.ts';
import { runProgram } from '../program.ts';
import { serviceNotices } from '../service-notice.ts';
import { serviceCommand } from './service.ts';
import { decideCopies, uninstaller } from './uninstall.ts';

async function run(host: Host, line: string, locale: Locale = 'en') {
  let out = '';
  const io = {
    out: (text: string) => void (out += text),
    error: () => undefined,
    environment: { SUDO_USER: 'alice' },
    isTerminal: false,
    columns: 120,
    rows: 24,
    clock: systemClock,
    interrupt: new AbortController().signal,
  };
  const parts = { io, t: createTranslator(locale), locale, version: '1' };
  const spec = serviceCommand(() => host);
  const entry = {
    ...spec,
    usage: '',
    heading: 'cli.help.commands' as const,
    load: () => Promise.resolve(spec),
  };
  const code = await runProgram([entry], line.split(' '), parts);
  return { code, out };
}

describe('syncer system-service', () => {
  it('shows, starts and stops the service, with the state as exit code', async () => {
    const host = systemdHost('inactive', 'enabled');
    const stopped = await run(host, 'system-service');
    expect(stopped.code).toBe(69);
    expect(stopped.out).toMatch(/is stopped\.\nConfiguration: \/etc\/syncer\/syncer.yaml/);
    const started = await run(host, 'system-service start --json');
    expect(JSON.parse(started.out)).toMatchObject({ registered: true, state: 'running' });
    expect((await run(host, 'system-service status')).code).toBe(0);
    const { code, out } = await run(host, 'system-service stop', 'zh-CN');
    expect([code, out]).toEqual([0, expect.stringContaining('已停止')]);
  });

  it('says how to enable a unit that does not start with the system', async () => {
    const { out } = await run(systemdHost('inactive', 'disabled'), 'system-service status');
    expect(out).toContain('systemctl enable syncer');
  });

  it('allows the account that used sudo', async () => {
    const { out } = await run(systemdHost('active', 'enabled'), 'system-service allow');
    expect(out).toBe('alice may manage the daemon after the next login.\n');
  });

  it('says that there is none', async () => {
    await expect(run(fakeHost('darwin'), 'system-service start')).rejects.toMatchObject({
      code: 'service.not-installed',
      exitCode: 66,
    });
  });
});

describe('syncer system-service uninstall', () => {
  const machine = (files: readonly string[], debianPackage?: string) => ({
    ...fakeHost('linux', [...systemdFiles, ...files], (command) =>
      command.startsWith('dpkg-query')
        ? { code: debianPackage === undefined ? 1 : 0, stdout: `${debianPackage}: /usr/lib\n` }
        : undefined,
    ),
    isRoot: true,
  });

  it('changes nothing unasked, and then runs the script of the server file', async () => {
    const host = machine([uninstaller, dataPath('/var/lib/syncer', 'state.db')]);
    const line = 'system-service uninstall --keep-copies --purge --json';
    const answer = { purge: true, copies: 'keep' };
    const asked = await run(host, line);
    expect([asked.code, JSON.parse(asked.out)]).toEqual([1, { ...answer, done: false }]);
    expect(await run(host, `${line} --yes --dry-run`)).toEqual({ ...asked, code: 0 });
    expect(host.commands.join()).not.toContain(uninstaller);
    const done = await run(host, `${line} --yes`);
    expect([done.code, JSON.parse(done.out)]).toEqual([0, { ...answer, done: true }]);
    expect(host.commands.at(-1)).toBe(`/bin/sh ${uninstaller} --uninstall --keep-copies --purge`);
  });

  it.for([
    ['', '--remove'],
    [' --purge', '--purge'],
  ])('leaves a Debian package to dpkg%s', async ([flag, action]) => {
    const host = machine([], 'some-syncer');
    expect((await run(host, `system-service uninstall --yes${flag}`)).code).toBe(0);
    expect(host.commands.at(-1)).toBe(`/usr/bin/dpkg ${action} some-syncer`);
  });

  it('needs no daemon on a machine that was never set up', async () => {
    const { code, out } = await run(machine([uninstaller]), 'system-service uninstall --yes');
    expect([code, out]).toEqual([0, expect.not.stringContaining('copies')]);
  });

  it.for([
    [machine([]), { code: 'service.no-uninstaller', exitCode: 71 }],
    [
      { ...machine([uninstaller]), isRoot: false },
      { code: 'service.needs-root', exitCode: 77 },
    ],
  ] as const)('refuses what it cannot uninstall (%#)', async ([host, error]) => {
    await expect(run(host, 'system-service uninstall --purge --yes')).rejects.toMatchObject(error);
    expect(host.commands.join()).not.toContain(uninstaller);
  });

  it.for([
    ['a single syncer', {}, 'withdraw'],
    ['a workstation', { kind: 'none' }, 'none'],
    ['a registry that is down', { reason: 'unreachable' }, 'refused: registry'],
    ['one of three', { others: ['left', 'alive'] }, 'shared'],
    ['one whose replicas may come back', { others: ['left', 'failed'] }, 'refused: replicas'],
    ['the last after a withdrawal', { others: ['left'], withdrawn: true, copies: 0 }, 'none'],
    ['the last during a withdrawal', { others: ['left'], withdrawn: true }, 'withdraw'],
  ] as const)('decides about the copies of %s', async ([, given, expected]) => {
    const facts = { kind: 'consul', reason: '', others: [], withdrawn: false, copies: 1, ...given };
    const others = facts.others.map((status) => ({ status, self: false }));
    const daemon = {
      state: async () => ({ registry: facts, figures: facts }),
      cluster: async () => ({ replicas: [{ status: 'alive', self: true }, ...others] }),
      retire: async () => facts,
    };
    const decision = await decideCopies({ daemon } as never).catch(
      (error: unknown) => `refused: ${String(asSyncerError(error).parameters.cause)}`,
    );
    expect(decision).toBe(expected);
  });
});

describe('a daemon that is started by hand', () => {
  const noticesFor = (host: Host, dataDir: string, port: number) =>
    serviceNotices(
      { dataDir, gossip: { bind: { port } }, rpc: { bind: { port: port + 1 } } },
      '1',
      host,
    );

  it('is told about a registered service, also a stopped one', async () => {
    expect(await noticesFor(systemdHost('inactive', 'enabled'), '/srv/own', 30_190)).toEqual([
      { key: 'cli.say.service-collides', parameters: { state: 'stopped' } },
    ]);
  });

  it('is not if it has other ports, is the service, or the unit is unused', async () => {
    const running = systemdHost('active', 'enabled');
    expect(await noticesFor(running, '/srv/own', 40_190)).toEqual([]);
    expect(await noticesFor(running, '/var/lib/syncer', 30_190)).toEqual([]);
    expect(await noticesFor(systemdHost('inactive', 'disabled'), '/srv/own', 30_190)).toEqual([]);
  });
});
