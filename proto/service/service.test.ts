import { describe, expect, it } from 'vitest';
import { fakeHost, systemdFiles, systemdHost, taskFile } from './host.fixture.ts';
import { powerShellString, thisHost, type CommandResult } from './host.ts';
import type { ServiceState } from './manager.ts';
import { servicePaths } from './paths.ts';
import { scheduledTask } from './scheduled-task.ts';
import { installedService, registeredService } from './service.ts';

it.each(['linux', 'win32', 'darwin'] as const)('finds no service on a bare %s', (platform) => {
  expect(installedService('1', fakeHost(platform))).toBeUndefined();
});

describe('the systemd unit', () => {
  it.each([
    ['active', 'disabled', true, 'running'],
    ['inactive', 'enabled', true, 'stopped'],
    ['failed', 'enabled', true, 'stopped'],
    ['activating', 'enabled', true, 'unknown'],
    ['inactive', 'disabled', false, 'stopped'],
    ['inactive', 'masked', false, 'stopped'],
  ])('%s and %s is registered: %s, and %s', async (active, file, registered, state) => {
    const host = systemdHost(active, file);
    expect(await installedService('1', host)?.status()).toEqual({ registered, state });
    expect((await registeredService('1', host)) !== undefined).toBe(registered);
  });

  it('has an unknown state if systemd does not answer, and still counts if it is enabled', async () => {
    const link = '/etc/systemd/system/multi-user.target.wants/syncer.service';
    const host = fakeHost('linux', [...systemdFiles, link], () => ({ code: undefined }));
    const status = await installedService('1', host)?.status();
    expect(status).toEqual({ registered: true, state: 'unknown' });
  });

  it('reports a refusal, and a daemon that exits at once', async () => {
    const refusing = fakeHost('linux', systemdFiles, () => ({ code: 4, stderr: '拒绝访问\n' }));
    await expect(installedService('1', refusing)?.stop()).rejects.toThrow(
      '“systemctl stop syncer.service” failed: 拒绝访问.',
    );
    const failing = fakeHost('linux', systemdFiles, () => ({ stdout: 'ActiveState=failed\n' }));
    await expect(installedService('1', failing)?.start()).rejects.toMatchObject({
      code: 'service.no-start',
    });
  });

  it('reports a daemon that does not become ready', async () => {
    const stderr = 'Job for syncer.service failed because a timeout was exceeded.\n';
    const host = fakeHost('linux', systemdFiles, () => ({ code: 1, stderr }));
    await expect(installedService('1', host)?.start()).rejects.toMatchObject({
      code: 'service.no-start',
    });
  });

  it('admits an operator through the group, with a prompt unless root asks', async () => {
    const host = fakeHost('linux', systemdFiles);
    expect(await installedService('1', host)?.allow('alice')).toEqual({ needsLogin: true });
    await installedService('1', { ...host, isRoot: true })?.allow('bob');
    expect(host.commands).toEqual([
      'pkexec /usr/sbin/usermod --append --groups syncer -- alice',
      '/usr/sbin/usermod --append --groups syncer -- bob',
    ]);
  });
});

describe('the scheduled task', () => {
  interface Machine {
    state: ServiceState;
    readonly isElevated?: boolean;
    readonly isOperator?: boolean;
    /** The exit code of the elevated command. */
    readonly prompt?: number;
    readonly isBroken?: boolean;
  }

  function taskOn(machine: Machine) {
    const host = fakeHost('win32', [taskFile], (command): Partial<CommandResult> => {
      const direct = machine.isElevated === true ? 0 : 1;
      const code = command.startsWith('powershell') ? (machine.prompt ?? 0) : direct;
      if (code === 0 && machine.isBroken !== true) {
        machine.state = command.includes('/Run') ? 'running' : 'stopped';
      }
      return { code, stderr: code === 0 ? '' : '错误: 拒绝访问。' };
    });
    let pauses = 0;
    const task = scheduledTask(host, servicePaths('win32', {})!, {
      state: async () => machine.state,
      async shutDown() {
        if (machine.isOperator !== true) throw new Error('refused');
        machine.state = 'stopped';
        return () => pauses >= 3;
      },
      pause: async () => void (pauses += 1),
    })!;
    return { task, commands: host.commands, pauses: () => pauses };
  }

  it('keeps its files below ProgramData', () => {
    const host = { ...fakeHost('win32', [taskFile]), environment: { ProgramData: 'D:\\数据' } };
    expect(installedService('1', host)).toMatchObject({
      configFile: 'D:\\数据\\syncer\\syncer.yaml',
      address: { kind: 'pipe', operators: { path: 'D:\\数据\\syncer\\operators\\control.json' } },
    });
  });

  it('starts without a prompt for an administrator, and with one for others', async () => {
    const elevated = taskOn({ state: 'stopped', isElevated: true });
    await elevated.task.start();
    expect(elevated.commands).toEqual(['schtasks.exe /Run /TN ServiceCenter Syncer']);
    const { task, commands } = taskOn({ state: 'stopped' });
    await task.start();
    expect(commands[1]).toMatch(/'\/Run \/TN "ServiceCenter Syncer"'[^]*'runas'/);
    expect((await task.status()).state).toBe('running');
  });

  it('leaves a running daemon alone, which /Run would replace', async () => {
    const { task, commands } = taskOn({ state: 'running' });
    await task.start();
    expect(commands).toEqual([]);
  });

  it.each([
    [{ prompt: 1223 }, 'service.cancelled'],
    [{ prompt: 1 }, 'service.failed'],
    [{ isBroken: true }, 'service.no-start'],
  ])('does not claim a start after %j', async (machine, code) => {
    const { task } = taskOn({ state: 'stopped', ...machine });
    await expect(task.start()).rejects.toMatchObject({ code });
  });

  it('stops gracefully for an operator, and waits for the process to exit', async () => {
    const { task, commands, pauses } = taskOn({ state: 'running', isOperator: true });
    await task.stop();
    expect([commands, pauses()]).toEqual([[], 3]);
  });

  it('is ended if its daemon cannot be asked', async () => {
    const { task, commands } = taskOn({ state: 'running' });
    await task.stop();
    expect(commands[1]).toContain('/End /TN "ServiceCenter Syncer"');
    const stuck = taskOn({ state: 'running', isBroken: true });
    await expect(stuck.task.stop()).rejects.toMatchObject({ code: 'service.no-stop' });
  });

  it('admits an operator to the operator directory only', async () => {
    const { task, commands } = taskOn({ state: 'running' });
    await task.allow("CORP\\Pat O'Neil");
    expect(commands[1]).toContain(
      `'C:\\ProgramData\\syncer\\operators /grant "CORP\\Pat O''Neil:(OI)(CI)RX"'`,
    );
  });
});

it('quotes typographic apostrophes for PowerShell', () => {
  expect(powerShellString('O’Neil')).toBe("'O’’Neil'");
});

it('runs a real program, and does not reject for a missing one', async () => {
  const { run } = thisHost();
  const script = 'process.stdout.write("out"); process.exitCode = 3';
  expect(await run(process.execPath, ['-e', script])).toMatchObject({ code: 3, stdout: 'out' });
  expect((await run('syncer-no-such-program', [])).code).toBeUndefined();
});
