import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { processIo } from './io.ts';

it('a full disk below its output ends a command, but not the daemon', () => {
  const before = process.stdout.listeners('error');
  const io = processIo();
  onTestFinished(() => {
    for (const listener of process.stdout.listeners('error')) {
      if (!before.includes(listener)) process.stdout.off('error', listener as () => void);
    }
  });
  const fail = (code: string): boolean =>
    process.stdout.emit('error', Object.assign(new Error(code), { code }));
  expect(() => fail('ENOSPC')).toThrow('ENOSPC');
  io.outliveOutput?.();
  expect(() => fail('ENOSPC')).not.toThrow();
  expect(io.interrupt.aborted).toBe(false);
  fail('EPIPE');
  expect(io.interrupt.aborted).toBe(true);
});

it('lets a signal end work that blocks the thread', { tags: 'posix' }, () => {
  const program = `
    import { processIo } from '${new URL('io.ts', import.meta.url).href}';
    processIo().killable(() => process.kill(process.pid, 'SIGTERM'));`;
  const { signal } = spawnSync(process.execPath, ['--input-type=module', '--eval', program]);
  expect(signal).toBe('SIGTERM');
});

it('lets the first Ctrl-C end a list that waits for its answer', { tags: 'posix' }, async () => {
  await using silent = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const program = `
    import { runCli } from '${new URL('run-cli.ts', import.meta.url).href}';
    process.exitCode = await runCli(['plan', '--url', '${url}']);`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    env: { SYNCER_TOKEN: 'any' },
  });
  await once(silent, 'connection');
  child.kill('SIGINT');
  expect(await once(child, 'exit')).toEqual([null, 'SIGINT']);
});
