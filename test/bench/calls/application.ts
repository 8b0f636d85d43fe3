// Runs a provider or a consumer on a host (application-process.ts).

import { spawn } from 'node:child_process';
import { on } from 'node:events';
import { fileURLToPath } from 'node:url';
import { cleanEnvironment } from '../../support/clean-environment.ts';
import type { Host } from '../../support/netns.ts';
import type { Tasks } from './application-process.ts';

const limitMs = 90_000;

export interface Application extends Disposable {
  run<Name extends keyof Tasks>(
    name: Name,
    ...words: Parameters<Tasks[Name]>
  ): Promise<Awaited<ReturnType<Tasks[Name]>>>;
}

export function startApplication(host: Host, interrupted: AbortSignal): Application {
  const entry = fileURLToPath(new URL('./application-process.ts', import.meta.url));
  const [file = '', ...args] = host.wrap([process.execPath, entry]);
  const child = spawn(file, args, {
    env: cleanEnvironment(),
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  let tasks = 0;
  return {
    async run(name, ...words): Promise<never> {
      const id = ++tasks;
      const signal = AbortSignal.any([interrupted, AbortSignal.timeout(limitMs)]);
      child.send([id, name, words]);
      for await (const message of on(child, 'message', { signal, close: ['exit'] })) {
        const [[answered, result]] = message as [[number, never]];
        if (answered === id) return result;
      }
      throw new Error(`the application at ${host.address} has failed in '${name}'`);
    },
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  };
}
