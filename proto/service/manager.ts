// What systemd and the Windows Task Scheduler have in common.

import { SyncerError } from '../errors.ts';
import type { CommandResult } from './host.ts';

export type ServiceState = 'running' | 'stopped' | 'unknown';

export interface ServiceStatus {
  /** Whether it is this machine's daemon: it starts with the system, or is running now. */
  readonly registered: boolean;
  readonly state: ServiceState;
}

/** The actions show the system's elevation prompt if needed, and reject with `service.cancelled` or `service.failed`. */
export interface ServiceManager {
  readonly manager: 'systemd' | 'task-scheduler';
  /** The name of the unit or the task. */
  readonly name: string;
  /** Where a failed start is explained: a command or a file. */
  readonly log: string;
  /** Where the daemon's variables are set, unless it has those of the machine. */
  readonly environmentFile?: string;
  /** Lets it start with the system. Returns `false` if it did so already. */
  enable(): Promise<boolean>;
  status(): Promise<ServiceStatus>;
  /** Resolves when the daemon runs. */
  start(): Promise<void>;
  /** Resolves when the daemon has stopped. It stays stopped until `start` or the next boot. */
  stop(): Promise<void>;
  /** Lets an account use the control API without elevation. */
  allow(account: string): Promise<{ readonly needsLogin: boolean }>;
}

/** Throws `service.failed` unless the command succeeded. */
export function expectSuccess(command: string, { code, stderr }: CommandResult): void {
  if (code === 0) return;
  const reason = stderr.trim().replace(/\.$/, '') || `exit code ${code ?? 'unknown'}`;
  throw new SyncerError('service.failed', { command, reason });
}
