// Requests to the daemon of a data directory, which restarts several times while it is set up.

import { controlAddress } from '../../../proto/control/address.ts';
import { thisAccount } from '../../../proto/control/caller.ts';
import { connectControl, type ControlClient } from '../../../proto/control/client.ts';
import { SyncerError, type ErrorCode } from '../../../proto/errors.ts';
import { isHeld } from '../../config/data-dir-lock.ts';
import { sleep } from '../../support/clock.ts';
import type { CliIo } from '../io.ts';
import type { Session } from '../session.ts';

/** A small board may need minutes to start. */
const whileAway = { forMs: 300_000, everyMs: 250, on: ['control.not-running'] } as const;

export class LocalDaemon {
  readonly dataDir: string;
  readonly #session: Pick<Session, 'io' | 'version'>;
  #startedMs: number | undefined;
  /** The start time of the daemon that is about to restart. */
  #outdatedMs: number | undefined;

  constructor(session: Pick<Session, 'io' | 'version'>, dataDir: string) {
    this.#session = session;
    this.dataDir = dataDir;
  }

  /** Waits for the daemon. The request is sent again if the daemon stops before it answers. */
  readonly call: ControlClient['call'] = (name, request) =>
    retry(this.#session.io, whileAway, async () => {
      const client = await this.#connect();
      return client.call(name, request).finally(() => client.close());
    });

  /** A daemon that starts or stops holds its directory without answering, so this waits until it does one or the other. */
  isRunning(): Promise<boolean> {
    return retry(this.#session.io, whileAway, async () => {
      try {
        (await this.#connect()).close();
        return true;
      } catch (error) {
        if (hasCode(error, 'control.not-running') && !isHeld(this.dataDir)) return false;
        throw error;
      }
    });
  }

  /** Makes the next request wait for the restart that the last one has caused. */
  expectRestart(): void {
    this.#outdatedMs = this.#startedMs;
  }

  async #connect(): Promise<ControlClient> {
    const { io, version } = this.#session;
    const caller = thisAccount(io.environment);
    const client = await connectControl(controlAddress(this.dataDir), { version, caller });
    this.#startedMs = client.daemon.startedMs;
    if (this.#startedMs !== this.#outdatedMs) return client;
    client.close();
    throw new SyncerError('control.not-running', { address: this.dataDir });
  }
}

export function hasCode(error: unknown, ...codes: readonly ErrorCode[]): error is SyncerError {
  return error instanceof SyncerError && codes.includes(error.code);
}

/** Repeats an attempt that fails with one of these errors. Rejects with the last one, or with `setup.interrupted`. */
export async function retry<Result>(
  { clock, interrupt }: CliIo,
  rule: { readonly forMs: number; readonly everyMs: number; readonly on: readonly ErrorCode[] },
  attempt: () => Promise<Result>,
): Promise<Result> {
  const untilMs = clock.monotonicMs() + rule.forMs;
  while (!interrupt.aborted) {
    try {
      return await attempt();
    } catch (error) {
      if (!hasCode(error, ...rule.on) || clock.monotonicMs() >= untilMs) throw error;
    }
    await sleep(clock, rule.everyMs, interrupt).catch(() => undefined);
  }
  throw new SyncerError('setup.interrupted');
}
