// Runs the gateway's process, and starts it again if it ends.

import { createBirpc, type BirpcReturn } from 'birpc';
import { spawn, type ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import type { Logger } from '../support/logger.ts';
import { supervise } from '../support/supervise.ts';
import type { DaemonApi, GatewayApi, GatewayOptions } from './gateway/api.ts';

/** TypeScript in the sources, and JavaScript in a build. */
const entry = new URL(
  import.meta.url.endsWith('.ts') ? './gateway/main.ts' : './gateway.js',
  import.meta.url,
);
const restartMs = 1_000;
const stopTimeoutMs = 3_000;
/** A gateway that does not answer within this time hangs, and is started again. */
const answerTimeoutMs = 30_000;

export interface ProcessOptions {
  readonly gateway: GatewayOptions;
  readonly daemon: DaemonApi;
  /** Called when a run has ended by itself, and when the next one has begun. */
  onEnded(): void;
  onRestarted(): void;
  readonly logger: Logger;
}

export class GatewayProcess {
  readonly #options: ProcessOptions;
  readonly #interrupt = new AbortController();
  readonly #ended: Promise<unknown>;
  #run:
    | { readonly child: ChildProcess; readonly rpc: BirpcReturn<GatewayApi, DaemonApi> }
    | undefined;

  constructor(options: ProcessOptions) {
    this.#options = options;
    const interrupt = this.#interrupt.signal;
    this.#ended = supervise({
      interrupt,
      spawn: () => this.#spawn(),
      stop: () => void this.ask((gateway) => gateway.stop()),
      ended: (code, stderr, signal) => {
        this.#run?.rpc.$close();
        if (interrupt.aborted) return undefined;
        options.logger.error(
          { code, signal, stderr },
          'the gateway has ended with its calls, and is started again',
        );
        options.onEnded();
        return restartMs;
      },
    });
  }

  /** Returns `undefined` if the request has failed. */
  async ask<Answer>(
    request: (gateway: BirpcReturn<GatewayApi, DaemonApi>) => Promise<Answer>,
  ): Promise<Answer | undefined> {
    return this.#run && request(this.#run.rpc).catch(() => undefined);
  }

  readonly handOver = (socket: Socket, head: Buffer): void => {
    // Without `keepOpen`, Node would read and discard what arrives until the gateway has confirmed.
    this.#run?.child.send(head.toString('base64'), socket, { keepOpen: true }, () =>
      socket.destroy(),
    );
  };

  async stop(): Promise<void> {
    const timer = setTimeout(() => this.#run?.child.kill('SIGKILL'), stopTimeoutMs);
    this.#interrupt.abort();
    await this.#ended;
    clearTimeout(timer);
  }

  /** Leaves it running for its open calls, as a crash of the daemon would. */
  detach(): void {
    const { child, rpc } = this.#run ?? {};
    rpc?.$close();
    this.#interrupt.abort();
    if (child?.connected === true) child.disconnect();
    child?.stderr?.destroy();
    child?.unref();
  }

  #spawn(): ChildProcess {
    const child = spawn(
      process.execPath,
      [fileURLToPath(entry), JSON.stringify(this.#options.gateway)],
      {
        stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
        detached: true,
        windowsHide: true,
      },
    );
    const rpc = createBirpc<GatewayApi, DaemonApi>(this.#options.daemon, {
      post: (message: object) => child.send(message, () => undefined),
      on: (receive) => child.on('message', receive),
      // JSON would turn an error into an empty object.
      serialize: (message: { readonly e?: unknown }) =>
        message.e instanceof Error ? { ...message, e: message.e.message } : message,
      eventNames: ['stop'],
      timeout: answerTimeoutMs,
      onTimeoutError: (name) => {
        if (name === 'configure') child.kill('SIGKILL');
      },
    });
    const isRestart = this.#run !== undefined;
    this.#run = { child, rpc };
    if (isRestart) this.#options.onRestarted();
    return child;
  }
}
