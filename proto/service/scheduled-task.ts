// The scheduled task of the Windows installer. Only exit codes are read, because schtasks prints in the system's
// language, and ordinary users may not query the task at all.

import path from 'node:path';
import { SyncerError } from '../errors.ts';
import { powerShell, powerShellString, system32, type Host } from './host.ts';
import { expectSuccess, type ServiceManager, type ServiceState } from './manager.ts';
import type { ServicePaths } from './paths.ts';

export const taskName = 'ServiceCenter Syncer';
/** In the data directory. It says why the daemon last failed, also if that was before it had a log. */
export const failureLogName = 'service.log';

/** The daemon of the task, as its control API shows it. */
export interface TaskDaemon {
  state(): Promise<ServiceState>;
  /** Asks it to stop, and returns a test for its exit. Rejects if this user may not, or if it does not answer. */
  shutDown(): Promise<() => boolean>;
  /** Waits between two checks of the state. */
  pause(): Promise<void>;
}

/** ERROR_CANCELLED: the user declined the elevation prompt. */
const cancelled = 1223;
const stateChecks = 120;

/** Returns `undefined` unless the task exists. */
export function scheduledTask(
  host: Host,
  paths: ServicePaths,
  daemon: TaskDaemon,
): ServiceManager | undefined {
  if (!host.exists(system32(host, 'Tasks', taskName))) return undefined;
  const log = path.win32.join(paths.dataDirectory, failureLogName);

  const until = async (isDone: () => boolean | Promise<boolean>): Promise<boolean> => {
    for (let check = 0; check < stateChecks; check++) {
      if (await isDone()) return true;
      await daemon.pause();
    }
    return false;
  };
  const reaches = (wanted: ServiceState): Promise<boolean> =>
    until(async () => (await daemon.state()) === wanted);

  return {
    manager: 'task-scheduler',
    name: taskName,
    log,
    // The installer creates the task only to start it with the system.
    enable: async () => false,
    status: async () => ({ registered: true, state: await daemon.state() }),
    async start() {
      if ((await daemon.state()) === 'running') return;
      await asAdministrator(host, 'schtasks', ['/Run', '/TN', taskName]);
      if (!(await reaches('running'))) throw new SyncerError('service.no-start', { log });
    },
    async stop() {
      // Ending the task kills the daemon, which other sites see as a failure. So it is the last resort.
      if (await daemon.shutDown().then(until, () => false)) return;
      await asAdministrator(host, 'schtasks', ['/End', '/TN', taskName]);
      if (!(await reaches('stopped'))) throw new SyncerError('service.no-stop', { log });
    },
    async allow(account) {
      const grant = `${account}:(OI)(CI)RX`;
      await asAdministrator(host, 'icacls', [paths.operatorDirectory, '/grant', grant]);
      return { needsLogin: false };
    },
  };
}

/** Runs a tool as this user and, if that fails, again after the elevation prompt. */
async function asAdministrator(host: Host, tool: string, args: readonly string[]): Promise<void> {
  const program = system32(host, `${tool}.exe`);
  if ((await host.run(program, args)).code === 0) return;
  const line = args.map((arg) => (/\s/.test(arg) ? `"${arg}"` : arg)).join(' ');
  // Start-Process would hide the error code of a declined prompt in a translated message.
  const script = `
    $start = New-Object Diagnostics.ProcessStartInfo ${powerShellString(program)}, ${powerShellString(line)}
    $start.Verb = 'runas'
    $start.WindowStyle = 'Hidden'
    try { $process = [Diagnostics.Process]::Start($start) }
    catch { if ($_.Exception.InnerException.NativeErrorCode -eq ${cancelled}) { exit ${cancelled} }; exit 1 }
    $process.WaitForExit()
    exit $process.ExitCode`;
  const result = await powerShell(host, script, { mayPrompt: true });
  if (result.code === cancelled) throw new SyncerError('service.cancelled');
  // With an encoded command, PowerShell writes XML to stderr.
  expectSuccess(`${tool} ${line}`, { ...result, stderr: '' });
}
