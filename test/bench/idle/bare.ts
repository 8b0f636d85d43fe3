// The limit of an idle daemon: a Node process with the same libraries and as many worker threads, which does nothing.

import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** The threads of a daemon: gossip and SQLite. */
const workers = 2;
const libraries = ['@grpc/grpc-js', 'undici', 'better-sqlite3', 'zod', 'pino', 'commander', 'yaml'];

export async function startBareNode(): Promise<Disposable & { readonly pid: number }> {
  const code = [
    "import { Worker } from 'node:worker_threads';",
    ...libraries.map((name) => `await import('${name}');`),
    `for (let n = 0; n < ${workers}; n++) new Worker('setInterval(() => {}, 1000)', { eval: true });`,
    'setInterval(() => {}, 1000);',
  ].join('\n');
  const child = spawn(process.execPath, ['--input-type=module', '--eval', code], {
    cwd: new URL('../../../', import.meta.url),
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  await once(child, 'spawn');
  return { pid: child.pid ?? 0, [Symbol.dispose]: () => void child.kill('SIGKILL') };
}
