// The accepted figures: as they were stored, or as the version that they came from reaches them now.

import { execFile } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { BenchContext } from '../bench.ts';
import type { Accepted } from './verdict.ts';

export type AcceptedFigures = Readonly<Record<string, Accepted>>;

const root = join(import.meta.dirname, '../../..');
/** Committed, so that everybody who runs the benchmark notices a change that makes something slower. */
const file = 'test/bench/accepted.json';

export function readAccepted(checkout = root): AcceptedFigures {
  const path = join(checkout, file);
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as AcceptedFigures) : {};
}

export function writeAccepted(figures: AcceptedFigures): void {
  writeFileSync(join(root, file), `${JSON.stringify(figures, undefined, 2)}\n`);
}

/**
 * Measures one part of the headline with the commit that last accepted figures. Returns the stored figures if that
 * commit cannot be found or run.
 */
export async function measureAccepted(
  part: string,
  { signal, say }: BenchContext,
): Promise<AcceptedFigures> {
  const checkout = await mkdtemp(join(tmpdir(), 'syncer-accepted-'));
  const run = async (cwd: string, command: string, ...args: readonly string[]): Promise<string> =>
    (await promisify(execFile)(command, args, { cwd, signal })).stdout.trim();
  try {
    // In a shallow clone, the oldest commit seems to have changed every file.
    if ((await run(root, 'git', 'rev-parse', '--is-shallow-repository')) === 'true') {
      throw new Error('this clone has only a part of the history');
    }
    const commit = await run(root, 'git', 'log', '-1', '--format=%h', '--', file);
    say(`${part}: measuring ${commit}`);
    await run(checkout, 'git', 'clone', '-q', '--no-checkout', root, '.');
    await run(checkout, 'git', 'checkout', '-q', commit);
    await symlink(join(root, 'node_modules'), join(checkout, 'node_modules'));
    await run(checkout, process.execPath, 'test/bench/run.ts', '--accept', `headline:${part}`);
    return readAccepted(checkout);
  } catch (error) {
    signal.throwIfAborted();
    say(`the accepted version cannot be measured, so its stored figures count: ${String(error)}`);
    return readAccepted();
  } finally {
    await rm(checkout, { recursive: true, force: true });
  }
}
