// Takes commands and settings from docs/guides/change-registry.md, and runs the commands in a shell, as an operator does.

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { isHeld } from '../../../daemon/config/data-dir-lock.ts';
import type { MoveReport } from '../../../proto/gen/syncer/control/v1/move.ts';
import { cleanEnvironment } from '../../support/clean-environment.ts';
import { commandOn, type Host } from '../../support/netns.ts';
import { poll } from '../../support/poll.ts';
import { syncerProgram } from '../../support/syncer-program.ts';
import { newFolder } from './resources.ts';

/** Only reached if something never happens, even on a busy machine. */
export const limitMs = 120_000;
/** Divides the times of caches, and the waits of the manual. */
export const speed = process.env.TEST_SHORT_CACHES === '1' ? 10 : 1;

/** Returns the first code block or code span that contains `part`. Both languages must agree on it. */
export function fromManual(part: string, name = 'guides/change-registry.md'): string {
  const [english, chinese] = [name, `zh-CN/${name}`].map((page) =>
    codeOf(page).find((code) => code.includes(part)),
  );
  if (english === undefined) throw new Error(`docs/${name} has no code with "${part}"`);
  expect(chinese).toBe(english);
  return english;
}

export function blocksOf(page: string): readonly string[] {
  return textOf(page).match(/```.*?```/gs) ?? [];
}

function textOf(page: string): string {
  return readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8');
}

function codeOf(page: string): string[] {
  const found = textOf(page).matchAll(/```\w*\n(.*?)\n```|`(.*?)`/gs);
  return Array.from(found, ([, block, span = '']) => block ?? span);
}

/** The shell on one machine. Its syncer is stopped after the test. */
export function openShell(host?: Host) {
  const dataDir = join(newFolder(), 'data');
  const env = {
    ...cleanEnvironment(),
    SYNCER_DATA_DIR: dataDir,
    ...(host === undefined && { SYNCER_BIND_ADDR: '127.0.0.1:0', SYNCER_RPC_ADDR: '127.0.0.1:0' }),
  };
  const syncer = `syncer() { "${process.execPath}" "${syncerProgram}" "$@"; }`;
  const sleep = `sleep() { command sleep $(($1 / ${speed})); }`;
  const run = async (lines: string): Promise<string> => {
    const [file, ...words] = commandOn(host, ['sh', '-ec', `${syncer}; ${sleep}\n${lines}`]);
    return (await promisify(execFile)(file, words, { env })).stdout;
  };
  onTestFinished(async () => {
    if (isHeld(dataDir)) await run('syncer leave');
    await poll(() => !isHeld(dataDir) || undefined, limitMs);
  });
  const check = () => run(fromManual('move --check'));
  const finish = () => run(`${fromManual('move finish')} --yes`);

  return {
    dataDir,
    run,
    /** Leave out `from` where a syncer runs. */
    start: ({ from, to }: { readonly from?: string; readonly to: string }) =>
      run(
        fromManual('move start')
          .replace(/--from \S+/, from === undefined ? '' : `--from '${from}'`)
          .replace(/--to \S+/, `--to '${to}'`),
      ),
    waitForCaches: () => run(fromManual('sleep')),
    /** Returns the name that the report gives to callers that have moved. */
    async newName(service: string): Promise<string> {
      const { services } = JSON.parse(await run('syncer move --json')) as MoveReport;
      const rows = services.filter(({ name }) => name.toLowerCase() === service.toLowerCase());
      expect(rows).toMatchObject([{ newNames: [expect.any(String)] }]);
      return rows[0]?.newNames[0] ?? '';
    },
    async expectTooEarly(): Promise<void> {
      await expect(check()).rejects.toMatchObject({ code: 1 });
      await expect(finish()).rejects.toThrow('Applications still depend');
    },
    /** Waits for the verdict yes, and finishes. */
    async finish(): Promise<string> {
      await poll(check, limitMs, 3_000);
      return finish();
    },
  };
}
