// Measures the processor time of `syncer --help` and `syncer status`, beside a Node that runs an empty program.

import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { stateRoot } from '../../../proto/control/state-root.ts';
import { startRegistry } from '../../support/registry.ts';
import type { BenchContext, Figure, Step } from '../bench.ts';
import { program, startMeasuredDaemon } from '../measured-daemon.ts';
import { distribution } from '../statistics.ts';

export async function runCliBench(context: BenchContext): Promise<object> {
  return { registry: 'lab', quick: context.quick, figures: await cliStep(context) };
}

export const cliStep: Step = async (context) => {
  const { quick, signal } = context;
  await using stack = new AsyncDisposableStack();
  const home = await mkdtemp(path.join(tmpdir(), 'syncer-cli-'));
  stack.defer(() => rm(home, { recursive: true, force: true }));
  const empty = path.join(home, 'empty.js');
  await writeFile(empty, '');
  // Without a flag or variable that names the daemon, so that `status` has to find it.
  const env = { HOME: home, LANG: 'en_US.UTF-8', PATH: process.env.PATH };
  const registry = await startRegistry('lab');
  stack.defer(() => registry.close());
  const daemon = stack.use(
    await startMeasuredDaemon(context, {
      cluster: 'beijing',
      registries: [registry.url],
      dataDir: path.join(stateRoot(process.platform, home, env), 'beijing'),
    }),
  );
  await daemon.until(({ summary }) => summary?.overall !== 'starting', 60_000);

  const lines = {
    bareNode: [empty],
    help: [program, '--help'],
    status: [program, 'status'],
    statusInChinese: [program, 'status', '--lang', 'zh-CN'],
  };
  const samples = new Map(Object.keys(lines).map((name) => [name, [] as number[]]));
  // In turns, so that a change in the machine's speed affects all alike.
  for (let turn = 0; turn < (quick ? 5 : 21); turn++) {
    for (const [name, words] of Object.entries(lines)) {
      samples.get(name)?.push(await processorMsOf(words, env, signal));
    }
  }
  const medianOf = (name: keyof typeof lines): number => distribution(samples.get(name) ?? []).p50;
  const figure = (line: keyof typeof lines, name: string, timesLimit: number): Figure => ({
    name: `${name}: processor time`,
    unit: 'ms',
    measured: medianOf(line),
    limit: { of: 'bare Node', value: medianOf('bareNode') },
    goal: { timesLimit },
  });
  return [
    figure('help', 'syncer --help', 4.5),
    figure('status', 'syncer status', 8),
    figure('statusInChinese', 'syncer status in Chinese', 8),
  ];
};

/** Returns user and system time of all threads. Bash reports them, because Node does not for a child. Rejects if it fails. */
async function processorMsOf(
  words: readonly string[],
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<number> {
  const script = 'TIMEFORMAT="%3U %3S"; time "$@"';
  const { stderr } = await promisify(execFile)(
    'bash',
    ['-c', script, 'bash', process.execPath, ...words],
    { env, signal },
  );
  const [, user, system] = /([\d.]+) ([\d.]+)\n$/.exec(stderr) ?? [];
  return (Number(user) + Number(system)) * 1_000;
}
