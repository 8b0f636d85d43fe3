// Shows, starts and stops the daemon that is registered with the system. Its service manager supervises it, so
// this never launches or kills a process, and starts the service only when the user asks.

import { isDeepStrictEqual } from 'node:util';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import type { SystemService } from '../../proto/service/service.ts';
import type { ProbeState } from './supervisor.ts';

export interface ServicePorts {
  readonly service: Pick<
    SystemService,
    'name' | 'configFile' | 'log' | 'status' | 'start' | 'stop'
  >;
  /** Tries its control API. */
  readonly probe: () => Promise<ProbeState>;
  /** Asks the daemon to restart itself, which needs no elevation. */
  readonly askToRestart: () => Promise<unknown>;
  readonly onChange: () => void;
}

/** The commands reject with the errors of the service manager. */
export interface ServiceSupervisor {
  readonly process: DaemonProcess;
  start(): Promise<void>;
  stop(): Promise<void>;
  restart(): Promise<void>;
  /** Determines the state again, and goes on doing so until the daemon answers. */
  refresh(): Promise<void>;
  close(): void;
}

type Finding = Pick<DaemonProcess, 'state' | 'reason' | 'pid'>;

const recheckMs = 3_000;

export function superviseService(ports: ServicePorts): ServiceSupervisor {
  const { service } = ports;
  const { name, configFile, log } = service;
  let finding: Finding = { state: 'starting', reason: '', pid: undefined };
  let sinceMs = Date.now();
  /** A stop by the user is no reason for a notification. */
  let wasStoppedHere = false;
  let isBusy = false;
  let timer: NodeJS.Timeout | undefined;
  /** Identifies the latest refresh, so that a slower, older one cannot overwrite it. */
  let round = 0;

  const report = (next: Finding): void => {
    if (isDeepStrictEqual(next, finding)) return;
    finding = next;
    sinceMs = Date.now();
    ports.onChange();
  };

  const find = async (): Promise<Finding> => {
    const pid = undefined;
    // The service manager comes first: the folder of a stopped daemon refuses this user, too.
    const { state } = await service.status();
    if (state === 'stopped') {
      return { state, pid, reason: wasStoppedHere ? '' : 'service-stopped' };
    }
    wasStoppedHere = false;
    const probe = await ports.probe();
    if (probe.found === 'daemon') return { state: 'attached', reason: '', pid: probe.pid };
    if (probe.found === 'refusal' && probe.why !== 'hangs' && state === 'running') {
      return { state: 'attached', reason: `service-${probe.why}`, pid };
    }
    return { state: 'attached', reason: state === 'running' ? 'silent' : 'service-unknown', pid };
  };

  const cancel = (): number => {
    clearTimeout(timer);
    return (round += 1);
  };

  const refresh = async (): Promise<void> => {
    if (isBusy) return;
    const own = cancel();
    const next = await find();
    if (own !== round) return;
    report(next);
    if (next.pid === undefined) timer = setTimeout(() => void refresh(), recheckMs);
  };

  const command = async (verb: 'start' | 'stop'): Promise<void> => {
    // A second click must not open a second elevation prompt.
    if (isBusy) return;
    isBusy = true;
    cancel();
    wasStoppedHere = verb === 'stop';
    report({ state: verb === 'stop' ? 'stopping' : 'starting', reason: '', pid: undefined });
    try {
      await service[verb]();
    } finally {
      isBusy = false;
      await refresh();
    }
  };

  return {
    get process() {
      return {
        ...finding,
        sinceMs,
        restarts: 0,
        lastLines: [],
        service: { name, configFile, log },
      };
    },
    start: () => command('start'),
    stop: () => command('stop'),
    async restart() {
      if (finding.pid !== undefined) {
        await ports.askToRestart();
        return;
      }
      if (finding.state !== 'stopped') await command('stop');
      await command('start');
    },
    refresh,
    close: () => void cancel(),
  };
}
