// The service of the packages for Linux. systemctl asks for authorization itself, through polkit.

import { SyncerError } from '../errors.ts';
import type { Host } from './host.ts';
import { expectSuccess, type ServiceManager, type ServiceState } from './manager.ts';

const unit = 'syncer.service';
export const unitFile = `/usr/lib/systemd/system/${unit}`;
export const enabledLink = `/etc/systemd/system/multi-user.target.wants/${unit}`;
/** Members may open the socket in the operator directory. */
const operatorGroup = 'syncer';
/** The exit code of pkexec if its dialog was dismissed. */
const dismissed = 126;

/** By `ActiveState`. A unit that is starting or stopping is neither. */
const states: Readonly<Record<string, ServiceState>> = {
  active: 'running',
  reloading: 'running',
  inactive: 'stopped',
  failed: 'stopped',
};

/** Returns `undefined` unless systemd runs this machine and a package has installed the unit. */
export function systemdService(host: Host): ServiceManager | undefined {
  if (!host.exists('/run/systemd/system') || !host.exists(unitFile)) return undefined;
  const log = 'journalctl -u syncer';

  const status: ServiceManager['status'] = async () => {
    const properties = '--property=ActiveState,UnitFileState';
    const { code, stdout } = await host.run('systemctl', ['show', properties, unit]);
    const active = /^ActiveState=(.+)$/m.exec(stdout)?.[1];
    if (code !== 0 || active === undefined) {
      return { registered: host.exists(enabledLink), state: 'unknown' };
    }
    const state = states[active] ?? 'unknown';
    return { registered: state !== 'stopped' || /^UnitFileState=enabled/m.test(stdout), state };
  };

  const systemctl = async (verb: string): Promise<void> => {
    const result = await host.run('systemctl', [verb, unit], { mayPrompt: true });
    // The exit code does not tell a failed start from a refusal. systemctl does not translate its messages.
    if (verb !== 'stop' && result.stderr.includes(`Job for ${unit} failed`)) {
      throw new SyncerError('service.no-start', { log });
    }
    expectSuccess(`systemctl ${verb} ${unit}`, result);
  };

  return {
    manager: 'systemd',
    name: unit,
    log,
    environmentFile: '/etc/default/syncer',
    async enable() {
      if (host.exists(enabledLink)) return false;
      await systemctl('enable');
      return true;
    },
    status,
    async start() {
      await systemctl('start');
      // systemctl also succeeds if the daemon exits right after it was ready.
      if ((await status()).state !== 'running') throw new SyncerError('service.no-start', { log });
    },
    stop: () => systemctl('stop'),
    async allow(account) {
      const args = ['--append', '--groups', operatorGroup, '--', account];
      const usermod = '/usr/sbin/usermod';
      const result = host.isRoot
        ? await host.run(usermod, args)
        : await host.run('pkexec', [usermod, ...args], { mayPrompt: true });
      if (result.code === dismissed) throw new SyncerError('service.cancelled');
      expectSuccess(`usermod ${args.join(' ')}`, result);
      return { needsLogin: true };
    },
  };
}
