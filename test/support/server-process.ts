// The process of a real server that prints READY when it answers. It can be killed, frozen and started again.

import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import { giveWay } from './give-way.ts';
import { poll } from './poll.ts';

export interface ServerStart {
  readonly command: readonly [string, ...string[]];
  readonly env?: NodeJS.ProcessEnv;
  /** Gives it a lower priority until it is ready. */
  readonly givesWay?: boolean;
  /** For a server that never prints READY. */
  readonly isReady?: () => Promise<boolean>;
}

export interface ServerProcess {
  /** Resolves when the server is ready. Rejects with its output if it ends before. */
  readonly start: (how: ServerStart) => Promise<void>;
  readonly stop: () => Promise<void>;
  readonly freeze: () => void;
  readonly thaw: () => void;
  readonly close: () => Promise<void>;
}

/** The server has ended before it was ready. */
export class EndedEarly extends Error {}

/**
 * Returns one that is not started yet. `name` is for messages. With `cleanUpMs`, it first gets SIGTERM and that long to
 * end, so that a script can remove its files.
 */
export function serverProcess(name: string, startLimitMs: number, cleanUpMs = 0): ServerProcess {
  let child: ChildProcess | undefined;
  const signal = (which: NodeJS.Signals): void => {
    if (child?.exitCode !== null || child.signalCode !== null || child.pid === undefined) return;
    // A script and its server have their own process group.
    process.kill(-child.pid, which);
  };
  const killAtExit = (): void => signal('SIGKILL');
  process.on('exit', killAtExit);

  const stop = async (): Promise<void> => {
    const ending = child;
    if (ending?.exitCode !== null || ending.signalCode !== null) return;
    const exited = new Promise<void>((resolve) => void ending.once('exit', () => resolve()));
    signal('SIGCONT');
    if (cleanUpMs > 0) {
      ending.kill('SIGTERM');
      await Promise.race([exited, wait(cleanUpMs, undefined, { ref: false })]);
    }
    signal('SIGKILL');
    await exited;
    await wait(50);
  };

  return {
    async start({ command: [program, ...words], env, givesWay = false, isReady }) {
      const started = spawn(program, words, {
        stdio: ['ignore', 'pipe', 'pipe'],
        detached: true,
        env: { ...process.env, ...env },
      });
      child = started;
      const restorePriority = givesWay ? giveWay(started.pid) : undefined;
      const said: string[] = [];
      let ready = false;
      for (const stream of [started.stdout, started.stderr]) {
        createInterface({ input: stream }).on('line', (line) => {
          if (line === 'READY') ready = true;
          said.push(line);
          if (said.length > 200) said.shift();
        });
      }
      await poll(async () => {
        if (started.exitCode !== null) return true;
        return ((await isReady?.()) ?? ready) ? true : undefined;
      }, startLimitMs).catch((error: unknown) => {
        signal('SIGKILL');
        throw error;
      });
      if (started.exitCode !== null) throw new EndedEarly(`${name} ended:\n${said.join('\n')}`);
      restorePriority?.();
    },
    stop,
    freeze: () => signal('SIGSTOP'),
    thaw: () => signal('SIGCONT'),
    async close() {
      await stop();
      process.off('exit', killAtExit);
    },
  };
}
