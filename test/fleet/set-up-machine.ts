// Machines that `syncer setup` has set up, as by a pasted line. Their daemons run in the background.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import { freePort } from '../support/free-port.ts';
import { askSyncer, runSyncer } from '../support/run-syncer.ts';

export interface Place {
  readonly dataDir: string;
}

export const eventually = <Value>(read: () => Promise<Value>) =>
  expect.poll(read, { timeout: 60_000, interval: 200 });

/** The same for hooks. */
export const until = (isTrue: () => Promise<boolean>) =>
  vi.waitUntil(isTrue, { timeout: 60_000, interval: 200 });

/** Returns the JSON of a command, with its exit code. */
export async function json({ dataDir }: Place, line: string) {
  const { code, out, error } = await askSyncer(dataDir, [...line.split(' '), '--json']);
  return { exit: code, ...JSON.parse(out === '' ? error : out) };
}

/** Returns the codes of all conditions that are more than a note. */
export async function problemsAt(place: Place): Promise<readonly string[]> {
  const { summary } = await json(place, 'status');
  return summary.conditions.flatMap((one: any) => (one.severity === 'info' ? [] : one.code));
}

/** Returns `undefined` if no daemon runs. */
export async function pidAt({ dataDir }: Place): Promise<number | undefined> {
  const client = await connectControl(controlAddress(dataDir), { version: 'test' }).catch(
    () => undefined,
  );
  const asked = { clientVersion: 'test', apiMin: 0, apiMax: 99 };
  const answer = await client?.call('getVersion', asked).catch(() => undefined);
  client?.close();
  return answer?.pid;
}

export async function kill(place: Place): Promise<void> {
  const pid = await pidAt(place);
  if (pid !== undefined) process.kill(pid, 'SIGKILL');
  await until(async () => (await pidAt(place)) === undefined);
}

/** Returns the arguments that a shell gives to `syncer setup`. */
export function flagsIn(line: string): string[] {
  const flags = line.slice(line.lastIndexOf(' sh syncer setup ') + ' sh syncer setup '.length);
  return execFileSync('sh', ['-c', `printf '%s\\n' ${flags}`], { encoding: 'utf8' })
    .trimEnd()
    .split('\n');
}

export class Machines {
  readonly #all: Place[] = [];

  /** Rejects unless the setup succeeds. */
  async setUp(node: string, flags: readonly string[]): Promise<Place> {
    const place = { dataDir: mkdtempSync(join(tmpdir(), `syncer-${node}-`)) };
    this.#all.push(place);
    const own = [
      ...['--node', node, '--profile', 'local', '--cluster-port', String(await freePort())],
      ...['--bind-addr', `127.0.0.1:${await freePort()}`],
      ...['--rpc-addr', `127.0.0.1:${await freePort()}`],
    ];
    const { code, out, error } = await runSyncer(place.dataDir, ['setup', ...flags, ...own]);
    if (code !== 0) throw new Error(`the setup of ${node} has failed:\n${out}${error}`);
    return place;
  }

  async close(): Promise<void> {
    for (const place of this.#all) await kill(place);
    for (const { dataDir } of this.#all) rmSync(dataDir, { recursive: true, maxRetries: 5 });
  }
}
