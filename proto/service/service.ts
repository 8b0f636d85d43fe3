// The daemon that an installer has registered with the system, for the command line and the desktop program.

import { setTimeout } from 'node:timers/promises';
import { errorCode } from '../error-message.ts';
import { controlAddress, type ControlAddress } from '../control/address.ts';
import { connectControl } from '../control/client.ts';
import { probeControl } from '../control/probe.ts';
import { thisHost, type Host } from './host.ts';
import type { ServiceManager } from './manager.ts';
import { servicePaths, type ServicePaths } from './paths.ts';
import { scheduledTask, type TaskDaemon } from './scheduled-task.ts';
import { systemdService } from './systemd.ts';

export interface SystemService extends ServiceManager, ServicePaths {
  readonly address: ControlAddress;
}

/** Returns the installed service, even if nobody has enabled it. `version` is the caller's. */
export function installedService(
  version: string,
  host: Host = thisHost(),
): SystemService | undefined {
  const paths = servicePaths(host.platform, host.environment);
  if (paths === undefined) return undefined;
  const address = controlAddress(paths.dataDirectory, host.platform, host.environment);
  const manager =
    host.platform === 'win32'
      ? scheduledTask(host, paths, daemonAt(address, version))
      : systemdService(host);
  return manager && { ...manager, ...paths, address };
}

/** Returns the service if it is this machine's daemon, so that no other must be set up beside it. */
export async function registeredService(
  version: string,
  host: Host = thisHost(),
): Promise<SystemService | undefined> {
  const service = installedService(version, host);
  return (await service?.status())?.registered === true ? service : undefined;
}

function daemonAt(address: ControlAddress, version: string): TaskDaemon {
  const states = {
    open: 'running',
    denied: 'running',
    absent: 'stopped',
    unknown: 'unknown',
  } as const;
  return {
    state: async () => states[(await probeControl(address)).outcome],
    async shutDown() {
      const client = await connectControl(address, { version });
      await client.call('shutdown', { reason: 'service stop' }).finally(() => client.close());
      // The control API closes first, while the daemon still says goodbye to its peers.
      return () => hasExited(client.daemon.pid);
    },
    pause: () => setTimeout(250),
  };
}

function hasExited(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return errorCode(error) === 'ESRCH';
  }
}
