// Runs a real `serf` agent (Debian package serf), and controls it with the `serf` command.

import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { promisify } from 'node:util';
import { freePort } from './free-port.ts';
import { missingCommand } from './missing.ts';
import { poll } from './poll.ts';

const run = promisify(execFile);

/** How long an agent may take to answer on a busy machine. */
const readyMs = 60_000;
/** Another process may take the port first. Every attempt uses a new one, unless the test sets it. */
const launchAttempts = 5;
/** More than ten minutes of debug lines, so that early failures are still visible at the end. */
const maxLogChars = 16 * 1024 * 1024;

/** Returns why the tests with a real agent cannot run here, or `undefined`. */
export function serfUnavailable(): string | undefined {
  return missingCommand('serf', "install Debian's package serf");
}

export interface SerfAgentOptions {
  readonly node: string;
  readonly host?: string;
  readonly port?: number;
  readonly tags?: Readonly<Record<string, string>>;
  readonly profile?: 'lan' | 'wan' | 'local';
  /** The key in Base64. `keyringFile` is the alternative. */
  readonly encrypt?: string;
  readonly keyringFile?: string;
  readonly snapshotFile?: string;
  readonly join?: readonly string[];
  /** Handlers in the format of the agent, `event=command`: `query:lookup=cat`. */
  readonly eventHandlers?: readonly string[];
  /** Changes the command line, for example to run the agent on a host of `netns.ts`. */
  readonly wrap?: (command: readonly string[]) => readonly string[];
}

export interface AgentMember {
  readonly name: string;
  /** `host:port`. */
  readonly addr: string;
  readonly status: string;
  readonly tags: Readonly<Record<string, string>>;
}

export class SerfAgent {
  readonly node: string;
  /** `host:port` of its gossip. */
  readonly address: string;
  readonly pid: number;
  readonly #rpc: string;
  readonly #child: ChildProcess;
  readonly #wrap: (command: readonly string[]) => readonly string[];
  #log = '';

  private constructor(
    options: SerfAgentOptions,
    child: ChildProcess,
    address: string,
    rpc: string,
    wrap: (command: readonly string[]) => readonly string[],
  ) {
    this.node = options.node;
    this.address = address;
    this.#rpc = rpc;
    this.#child = child;
    this.#wrap = wrap;
    this.pid = child.pid ?? 0;
    const keep = (chunk: Buffer): void => {
      this.#log = (this.#log + chunk.toString()).slice(-maxLogChars);
    };
    child.stdout?.on('data', keep);
    child.stderr?.on('data', keep);
  }

  /** Starts an agent and waits until it answers its RPC. */
  static async start(options: SerfAgentOptions): Promise<SerfAgent> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await SerfAgent.#launch(options);
      } catch (error) {
        const taken = String(error).includes('address already in use');
        if (!taken || attempt === launchAttempts) throw error;
      }
    }
  }

  static async #launch(options: SerfAgentOptions): Promise<SerfAgent> {
    const { host = '127.0.0.1', wrap = (command) => command } = options;
    const address = `${host}:${options.port ?? (await freePort())}`;
    const rpc = `127.0.0.1:${await freePort()}`;
    const args = [
      'agent',
      `-node=${options.node}`,
      `-bind=${address}`,
      `-rpc-addr=${rpc}`,
      `-profile=${options.profile ?? 'lan'}`,
      '-log-level=debug',
      ...Object.entries(options.tags ?? {}).flatMap(([key, value]) => ['-tag', `${key}=${value}`]),
      ...(options.encrypt === undefined ? [] : [`-encrypt=${options.encrypt}`]),
      ...(options.keyringFile === undefined ? [] : [`-keyring-file=${options.keyringFile}`]),
      ...(options.snapshotFile === undefined ? [] : [`-snapshot=${options.snapshotFile}`]),
      ...(options.join ?? []).map((peer) => `-join=${peer}`),
      ...(options.eventHandlers ?? []).map((handler) => `-event-handler=${handler}`),
    ];
    const [command = '', ...rest] = wrap(['serf', ...args]);
    const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'pipe'] });
    // A test that is cut off must not leave it behind.
    const end = (): void => void child.kill('SIGKILL');
    process.once('exit', end);
    child.once('exit', () => process.off('exit', end));
    const agent = new SerfAgent(options, child, address, rpc, wrap);
    try {
      const state = await poll(async () => {
        if (child.exitCode !== null || child.signalCode !== null) return 'ended';
        return (await agent.run('members')) === '' ? undefined : 'ready';
      }, readyMs);
      if (state === 'ended') throw new Error('the process ended');
    } catch (error) {
      await agent.kill();
      throw new Error(`serf agent ${options.node} did not start: ${agent.log}`, { cause: error });
    }
    return agent;
  }

  /** The end of the agent's output. */
  get log(): string {
    return this.#log;
  }

  /** Runs `serf COMMAND` for this agent and returns its output. Rejects if it fails. */
  async run(command: string, ...args: readonly string[]): Promise<string> {
    const [file = '', ...rest] = this.#wrap(['serf', command, `-rpc-addr=${this.#rpc}`, ...args]);
    const { stdout } = await run(file, rest);
    return stdout;
  }

  async members(): Promise<readonly AgentMember[]> {
    const { members } = JSON.parse(await this.run('members', '-format=json')) as {
      members: AgentMember[];
    };
    return members;
  }

  /** Returns the status of a member as this agent sees it. */
  async statusOf(node: string): Promise<string | undefined> {
    return (await this.members()).find(({ name }) => name === node)?.status;
  }

  /** Kills the agent (SIGKILL), which the pool sees as a failure. */
  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  /** Ends the agent (SIGTERM). It saves its snapshot, but does not tell the pool. */
  async terminate(): Promise<void> {
    await this.#end('SIGTERM');
  }

  /** Makes the agent leave the pool and end (SIGINT). */
  async leave(): Promise<void> {
    await this.#end('SIGINT');
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill(signal);
    await ended;
  }
}
