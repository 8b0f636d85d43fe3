// Keeps the port of an instance closed while that refuses connections. Frameworks try another instance after a refusal,
// but not after a reset, because the request may have arrived.

import { setTimeout as sleep } from 'node:timers/promises';
import type { CallDestination } from '../../model/calls.ts';

const retryMs = 1_000;
/** Trials cost an edge traffic, so the port then opens until the next call is refused. By then, most leases have ended. */
const maxTrials = 300;

interface DeadPortsOptions {
  /** `trials` counts from 1. */
  isRefusing(destination: CallDestination, trials: number): Promise<boolean>;
  setClosed(port: number, isClosed: boolean): void;
}

export class DeadPorts {
  readonly #options: DeadPortsOptions;
  readonly #closed = new Map<number, { readonly to: CallDestination }>();

  constructor(options: DeadPortsOptions) {
    this.#options = options;
  }

  /** Resolves when the port is open again. */
  async close(port: number, to: CallDestination): Promise<void> {
    if (this.#closed.has(port)) return;
    const closure = { to };
    const isCurrent = (): boolean => this.#closed.get(port) === closure;
    this.#closed.set(port, closure);
    this.#options.setClosed(port, true);
    for (let trials = 1; trials <= maxTrials; trials++) {
      await sleep(retryMs);
      if (!isCurrent() || !(await this.#options.isRefusing(to, trials))) break;
    }
    if (isCurrent()) this.#open(port);
  }

  openWhere(test: (port: number, to: CallDestination) => boolean): void {
    for (const [port, { to }] of this.#closed) if (test(port, to)) this.#open(port);
  }

  #open(port: number): void {
    this.#closed.delete(port);
    this.#options.setClosed(port, false);
  }
}
