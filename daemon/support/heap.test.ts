import { execFile, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { daemonNodeFlags } from '../../proto/system/node-flags.ts';
import { heapLimitBytes } from './heap.ts';

it('sets only flags that V8 knows', async () => {
  const code = `(await import('${new URL('heap.ts', import.meta.url).href}')).keepHeapSmall()`;
  const flags = ['--no-warnings', '--input-type=module', '--eval'];
  const { stderr } = await promisify(execFile)(process.execPath, [...flags, code]);
  expect(stderr).toBe('');
});

it.each([
  ['', 4_288, 4_096],
  ['', 256, 192],
  ['--max-semi-space-size=8', 4_120, 4_096],
  ['--max-old-space-size=64', 256, 64],
  ['--max-old-space-size=64 --no-warnings --max_old_space_size=8000', 8_192, 8_000],
])('knows the limit of the heap with the flags “%s” and %i MB in all', (flags, allMb, limitMb) => {
  expect(heapLimitBytes(flags, allMb * 2 ** 20) / 2 ** 20).toBe(limitMb);
});

describe('a restart with a small heap', { tags: 'linux' }, () => {
  /** Returns what a program has after the restart. Its input is the word `input`. */
  async function started(args: string[], variables: NodeJS.ProcessEnv = {}, redirection = '') {
    const folder = await mkdtemp(path.join(tmpdir(), 'syncer-heap-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const file = path.join(folder, 'program.mjs');
    await writeFile(
      file,
      `import { readFileSync } from 'node:fs';
      if (process.env.AS_WITH_CAPABILITIES) delete process.env.MALLOC_ARENA_MAX;
      (await import('${new URL('heap.ts', import.meta.url).href}')).restartWithSmallHeap();
      const { pid, execArgv: flags, argv, env } = process;
      const input = readFileSync(0, 'utf8');
      console.log(JSON.stringify({ pid, flags, args: argv.slice(2), arenas: env.MALLOC_ARENA_MAX, input }));`,
    );
    const command = [`exec "$@" ${redirection}`, 'sh', process.execPath, '--no-warnings', file];
    const child = spawn('/bin/sh', ['-c', ...command, ...args], { env: variables, cwd: folder });
    child.stdin.end('input');
    const { pid, ...rest } = (await json(child.stdout)) as Record<string, unknown>;
    expect(pid).toBe(child.pid);
    return rest;
  }

  it('keeps the process, its arguments and its input', async () => {
    expect(await started(['daemon', 'a b'])).toEqual({
      flags: [...daemonNodeFlags(''), '--no-warnings'],
      args: ['daemon', 'a b'],
      arenas: '1',
      input: 'input',
    });
  });

  it('leaves what the operator has set', async () => {
    const variables = { NODE_OPTIONS: '--max-semi-space-size=32', MALLOC_ARENA_MAX: '4' };
    expect(await started([], variables)).toMatchObject({ flags: ['--no-warnings'], arenas: '4' });
  });

  it('happens once where glibc removes its variable', async () => {
    const { flags } = await started([], { AS_WITH_CAPABILITIES: '1' });
    expect(flags).toEqual([...daemonNodeFlags(''), '--no-warnings']);
  });

  it.each(['--import=node:os', '--require node:os', '--no-deprecation -r node:os'])(
    'is left out if it would run the preload of “%s” twice',
    async (options) => {
      expect(await started([], { NODE_OPTIONS: options })).not.toHaveProperty('arenas');
    },
  );

  it.each([
    ['a lock file', '9>lock'],
    ['a socket', '3<&0'],
    ['a pipe', '7<<END\nsettings\nEND'],
  ])('is left out if it would close %s', async (_kind, redirection) => {
    expect(await started([], {}, redirection)).not.toHaveProperty('arenas');
  });
});
