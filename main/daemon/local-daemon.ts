// This machine's daemon, as the tray and the window see it: the system service if one is registered, and otherwise
// our own. Every launch checks for the service first, so there is no second daemon beside it.

import { userInfo } from 'node:os';
import path from 'node:path';
import * as z from 'zod';
import { Emitter } from '../../proto/system/emitter.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { DaemonHandlers, DaemonProcess } from '../../proto/ipc/contract.ts';
import { hasOwnLog } from '../../proto/ipc/own-log.ts';
import { streamLogs } from '../../proto/log/log-stream.ts';
import type { ProbeResult } from '../../proto/probes/result.ts';
import type { SystemService } from '../../proto/service/service.ts';
import { configFileHandlers, configWithOrWithoutDaemon } from './config-file.ts';
import { createDaemonConnection, probeDaemon, type DaemonConnection } from './daemon-connection.ts';
import type { Launcher } from './launcher.ts';
import { openLogFile } from './log-file.ts';
import type { DaemonPaths } from './paths.ts';
import { answerOf, parametersSchema, withPrivateFile } from './run-command.ts';
import { superviseService, type ServiceSupervisor } from './service-supervisor.ts';
import { createSupervisor, type Supervisor } from './supervisor.ts';

export interface LocalDaemonOptions {
  readonly version: string;
  readonly places: DaemonPaths;
  readonly launcher: Launcher;
  readonly findService: () => Promise<SystemService | undefined>;
}

export interface LocalDaemon {
  readonly process: DaemonProcess;
  readonly link: DaemonConnection;
  readonly handlers: DaemonHandlers;
  /** Of our own daemon. It starts none while there is a service. */
  readonly supervisor: Supervisor;
  /** Carries out a command of the user. For the service, it may prompt for elevation, and may reject. */
  command(verb: 'start' | 'stop' | 'restart'): Promise<void>;
  /** Lets this user use the service, after an elevation prompt. */
  allowUser(): Promise<{ readonly needsLogin: boolean }>;
  /** Says whom a code would join, also while no daemon runs. */
  probeInvitation(code: string): Promise<ProbeResult>;
  onChange(listener: () => void): () => void;
  /** Stops our own daemon gracefully, and leaves any other running. */
  close(): Promise<void>;
}

const probeResult = z.object({ ok: z.boolean(), found: z.string(), detail: parametersSchema });

export async function openLocalDaemon(parts: LocalDaemonOptions): Promise<LocalDaemon> {
  const { version, places, launcher } = parts;
  const changes = new Emitter();
  const changed = (): void => {
    changes.emit();
  };
  /** Kept once found: a unit that was started but not enabled must still be the one to start again. */
  let system:
    | { readonly service: SystemService; readonly supervisor: ServiceSupervisor }
    | undefined;

  const link = createDaemonConnection({
    own: places.address,
    candidates: () => places.candidates(),
    version,
    answered: (pid) =>
      system === undefined ? own.answered(pid) : void system.supervisor.refresh(),
    silent: () => (system === undefined ? own.silent() : void system.supervisor.refresh()),
  });

  const file = configFileHandlers({
    file: places.configFile,
    dataDirectory: places.dataDirectory,
    run: (args) => launcher.run(args),
  });

  const adoptService = async (): Promise<boolean> => {
    const service = system === undefined ? await parts.findService() : undefined;
    if (service !== undefined && system === undefined) {
      const supervisor = superviseService({
        service,
        probe: () => probeDaemon(service.address, version),
        askToRestart: () => link.handlers.restart({}),
        onChange: changed,
      });
      system = { service, supervisor };
      link.watch(service.address);
      await supervisor.refresh();
    }
    return system !== undefined;
  };

  const log = openLogFile(path.join(places.dataDirectory, 'desktop.log'), () => Date.now());
  const own = createSupervisor({
    launcher: log.record(launcher),
    nowMs: () => Date.now(),
    awakeMs: () => performance.now(),
    after(delayMs, run) {
      const timer = setTimeout(run, delayMs);
      return { cancel: () => clearTimeout(timer) };
    },
    probe: async () => ((await adoptService()) ? { found: 'service' } : link.probe()),
    watch: () => link.watch(),
    async askToEnd() {
      await (await link.control.client()).call('shutdown', { reason: 'desktop' });
    },
    endForeign: (pid) => void process.kill(pid, 'SIGTERM'),
  });
  own.onChange(changed);
  await adoptService();

  const current = (): DaemonProcess => (system?.supervisor ?? own).process;
  return {
    get process() {
      return current();
    },
    link,
    handlers: {
      ...configWithOrWithoutDaemon(link.handlers, file, current),
      logs: (request, signal) =>
        hasOwnLog(current())
          ? streamLogs(log, { ...request, follow: true }, signal)
          : link.handlers.logs(request, signal),
    },
    supervisor: own,
    command: async (verb) => (system?.supervisor ?? own)[verb](),
    async allowUser() {
      if (system === undefined) throw new SyncerError('service.not-installed');
      return system.service.allow(accountName());
    },
    probeInvitation: (code) =>
      withPrivateFile(path.dirname(places.configFile), code, async (codeFile) =>
        answerOf(probeResult, await launcher.run(['join', '--dry-run', '--json', `@${codeFile}`])),
      ),
    onChange: changes.on,
    async close() {
      system?.supervisor.close();
      if (own.process.state !== 'attached') await own.end();
      link.close();
    },
  };
}

export function isRunning({ state }: DaemonProcess): boolean {
  return state !== 'stopped' && state !== 'failed';
}

function accountName(): string {
  const { username } = userInfo();
  const domain = process.platform === 'win32' ? process.env.USERDOMAIN : undefined;
  return domain === undefined ? username : `${domain}\\${username}`;
}
