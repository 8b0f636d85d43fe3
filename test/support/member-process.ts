// Starts and controls a process of `gossip-member.ts`.

import { spawn, type ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type {
  JoinResult,
  PoolEvent,
  PoolMember,
  PoolSettings,
} from '../../daemon/mesh/gossip/pool.ts';
import type { MemberReply, MemberRequest } from './gossip-member.ts';

type Ask = MemberRequest extends infer R
  ? R extends { id: number }
    ? Omit<R, 'id'>
    : never
  : never;

/** An event of a member, with the wall clock time at which the process sent it. */
export interface SeenEvent {
  readonly node: string;
  readonly event: PoolEvent;
  readonly atMs: number;
}

export class MemberProcess {
  readonly pid: number;
  readonly events: SeenEvent[] = [];
  readonly #child: ChildProcess;
  readonly #waiting = new Map<
    number,
    { resolve: (value: unknown) => void; reject: (error: Error) => void }
  >();
  #nextId = 0;

  /** `script` replaces `gossip-member.ts`; it may be followed by arguments. */
  constructor(
    wrap: (command: readonly string[]) => readonly string[] = (command) => command,
    script: readonly string[] = [fileURLToPath(new URL('./gossip-member.ts', import.meta.url))],
  ) {
    const [file = '', ...args] = wrap([process.execPath, ...script]);
    const child = spawn(file, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
    this.#child = child;
    this.pid = child.pid ?? 0;
    child.on('message', (reply: MemberReply) => this.#receive(reply));
    child.on('exit', () => {
      for (const { reject } of this.#waiting.values()) reject(new Error('the process ended'));
      this.#waiting.clear();
    });
  }

  /** Starts a member and returns its `host:port`. */
  async start(settings: PoolSettings): Promise<string> {
    const { host, port } = (await this.ask({ op: 'start', settings })) as {
      host: string;
      port: number;
    };
    return `${host}:${port}`;
  }

  /** Joins a pool. `begunMs` is the wall clock time at which the member began to join. */
  async join(
    node: string,
    addresses: readonly string[],
  ): Promise<JoinResult & { readonly begunMs: number }> {
    return (await this.ask({ op: 'join', node, addresses })) as JoinResult & { begunMs: number };
  }

  async members(node: string): Promise<readonly PoolMember[]> {
    return (await this.ask({ op: 'members', node })) as PoolMember[];
  }

  async ask(request: Ask): Promise<unknown> {
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      this.#child.send({ ...request, id });
    });
  }

  /** Kills the process (SIGKILL), so that its members cannot tell the pool. */
  async kill(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = new Promise((resolve) => this.#child.once('exit', resolve));
    this.#child.kill('SIGKILL');
    await ended;
  }

  #receive(reply: MemberReply): void {
    if ('event' in reply) {
      this.events.push(reply);
      return;
    }
    const waiting = this.#waiting.get(reply.id);
    this.#waiting.delete(reply.id);
    if ('error' in reply) waiting?.reject(new Error(reply.error));
    else waiting?.resolve(reply.value);
  }
}
