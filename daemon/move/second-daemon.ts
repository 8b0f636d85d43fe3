// Runs the daemon of the new site as a child process, and keeps track of how it is doing.

import { spawn, type ChildProcess } from 'node:child_process';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl, type ControlClient } from '../../proto/control/client.ts';
import { errorMessage } from '../../proto/error-message.ts';
import { factsOf } from '../../proto/status/conditions.ts';
import { followParentVariable } from '../../proto/system/follow-parent.ts';
import type { Condition, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { daemonNodeFlags } from '../../proto/system/node-flags.ts';
import { sealingKey } from '../../proto/system/sealing-key.ts';
import type { SecondDaemonHealth } from '../monitor/health/move-conditions.ts';
import { backoff, type Backoff } from '../support/backoff.ts';
import { every, sleep, type Timer } from '../support/clock.ts';
import { firstPortsVariable, reservedPorts } from '../app/reserved-ports.ts';
import type { StartContext } from '../app/start-context.ts';
import { supervise } from '../support/supervise.ts';
import { secondDirectory, secondSettingsFile } from './record.ts';
import { withoutSettings } from './second-settings.ts';

const pollIntervalMs = 5_000;
/** A daemon drains its write queue for 5 s, and ends at the latest 5 s after that. */
const stopTimeoutMs = 15_000;
/** A daemon that has not answered for this long has a problem, even if it is only starting. */
const silenceMs = 30_000;
/** Two minutes. They are counted in polls, because this process may have been suspended, too. */
const maxMissedPolls = 24;

export class SecondDaemon {
  readonly site: string;
  readonly directory: string;
  readonly #context: StartContext;
  readonly #interrupt = new AbortController();
  readonly #waits: Backoff;
  readonly #timer: Timer;
  readonly #ended: Promise<unknown>;
  #child: ChildProcess | undefined;
  #answeredMs: number;
  /** `undefined` until this run has answered, because a start may take long. */
  #missedPolls: number | undefined;
  #isAnswering = false;
  #isLeaving = false;
  #problem: string | undefined;
  #worstCondition: Condition | undefined;

  /** `joinAddress` is that of the first daemon. It may differ after each start, so it is no setting. */
  constructor(
    context: StartContext,
    site: string,
    joinAddress: string,
    onSpawn: (child: ChildProcess) => void,
  ) {
    const { config, clock, random } = context;
    this.site = site;
    this.directory = secondDirectory(config.dataDir);
    this.#context = context;
    this.#answeredMs = clock.monotonicMs();
    this.#waits = backoff({ initialMs: 500, maxMs: 15_000, factor: 2 }, random);
    this.#timer = every(clock, pollIntervalMs, () => void this.#poll());
    this.#ended = supervise({
      interrupt: this.#interrupt.signal,
      spawn: () => {
        const child = this.#spawn(joinAddress);
        this.#child = child;
        this.#missedPolls = undefined;
        onSpawn(child);
        return child;
      },
      stop(child) {
        child.stdin?.end();
        const timer = clock.after(stopTimeoutMs, () => child.kill('SIGKILL'));
        child.once('close', () => timer.cancel());
      },
      ended: (code, stderr, signal) => this.#afterExit(code, stderr, signal),
    });
  }

  /** As of the last answer or exit. */
  get health(): SecondDaemonHealth & { readonly isAnswering: boolean } {
    const { site, directory } = this;
    const isAnswering = this.#isAnswering;
    return {
      site,
      directory,
      isAnswering,
      problem: this.#problem,
      worstCondition: this.#worstCondition,
    };
  }

  /** Connects for one piece of work. Rejects with `control.…`. */
  async ask<Answer>(use: (client: ControlClient) => Promise<Answer>): Promise<Answer> {
    const { version } = this.#context;
    const client = await connectControl(controlAddress(this.directory), { version });
    return use(client).finally(() => client.close());
  }

  /** Asks for its state. `undefined` if it does not answer. */
  async state(): Promise<State | undefined> {
    const { clock } = this.#context;
    try {
      const state = await this.ask((client) => client.call('getState', {}));
      this.#answeredMs = clock.monotonicMs();
      this.#isAnswering = true;
      this.#missedPolls = 0;
      this.#problem = undefined;
      // The first daemon reports the same services and sites itself.
      this.#worstCondition = state.summary?.conditions.find(
        (one) => one.severity !== 'info' && factsOf(one).needsPerson !== true,
      );
      this.#waits.reset();
      return state;
    } catch (error) {
      this.#isAnswering = false;
      this.#worstCondition = undefined;
      if (clock.monotonicMs() - this.#answeredMs > silenceMs) this.#problem ??= errorMessage(error);
      return undefined;
    }
  }

  /** Tells the other sites when it will be back, and ends. */
  async leave(forMs: number): Promise<void> {
    this.#isLeaving = true;
    await this.ask((client) => client.call('leave', { forMs }));
    await Promise.race([this.#ended, sleep(this.#context.clock, stopTimeoutMs)]);
  }

  /** Resolves when its process has ended. */
  async stop(): Promise<void> {
    this.#timer.cancel();
    this.#interrupt.abort();
    await this.#ended;
  }

  /** Ends a frozen daemon, so that it starts again. The watchdog of systemd only covers the first one. */
  async #poll(): Promise<void> {
    const state = await this.state();
    if (state !== undefined || this.#missedPolls === undefined) return;
    if (++this.#missedPolls >= maxMissedPolls) this.#child?.kill('SIGKILL');
  }

  #spawn(joinAddress: string): ChildProcess {
    const entry = process.argv[1] ?? '';
    const flags = [
      ...['--config', secondSettingsFile(this.#context.config.dataDir)],
      ...['--data-dir', this.directory, '--join-addr', joinAddress],
    ];
    const child = spawn(process.execPath, [...daemonNodeFlags(), entry, 'daemon', ...flags], {
      env: {
        ...withoutSettings(process.env),
        [followParentVariable]: '1',
        [firstPortsVariable]: JSON.stringify(reservedPorts(this.#context.config)),
      },
      stdio: ['pipe', 'ignore', 'pipe', 'ipc'],
      // Otherwise Ctrl-C would reach it twice, and the second time ends a daemon at once.
      detached: process.platform !== 'win32',
      windowsHide: true,
    });
    // The pipe breaks if the process dies first.
    child.stdin?.on('error', () => undefined).write(`${sealingKey() ?? ''}\n`);
    return child;
  }

  /** Whatever has ended it, it starts again: the move needs it, and a person may correct its settings meanwhile. */
  #afterExit(code: number, stderr: string, signal?: NodeJS.Signals): number | undefined {
    const isWanted = this.#interrupt.signal.aborted || this.#isLeaving;
    if (isWanted && signal === undefined) return undefined;
    const lastWords = code === 0 || code === 1 ? [] : stderr.trim().split('\n').slice(-2);
    this.#isAnswering = false;
    this.#worstCondition = undefined;
    this.#problem = lastWords.join(' ').slice(0, 1_000) || (signal ?? `exit code ${code}`);
    this.#context
      .loggerOf('move')
      .error(
        { code, signal, stderr: stderr.slice(-2_000) },
        `the daemon of ${this.site} has ended`,
      );
    return isWanted ? undefined : this.#waits.nextMs();
  }
}
