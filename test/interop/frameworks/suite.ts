// Takes one framework through its situations, each of which is a test.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { skipNote } from '../../support/missing.ts';
import { hostsUnavailable } from '../../support/netns.ts';
import { judge } from './judge.ts';
import { readResults, record } from './results.ts';
import { situations } from './situations.ts';
import type { Row } from './table.ts';
import { World } from './world.ts';

const isRecording = process.env.TEST_RECORD === '1';

export function describeFramework(title: string, row: Row): void {
  const moves = row.situations.some((name) => situations[name].move !== undefined);
  const skipped = skipNote(
    hostsUnavailable() ?? row.framework.missing ?? (moves ? row.movesTo.missing : undefined),
  );

  describe.skipIf(skipped !== '')(`${title}${skipped}`, () => {
    const stack = new AsyncDisposableStack();
    let world: World;
    beforeAll(async () => {
      world = await World.start(row, stack);
    }, 900_000);
    afterAll(() => stack.disposeAsync());

    it.each(row.situations)('%s', async (name) => {
      const known = isRecording ? undefined : (readResults()[title]?.[name] ?? {});
      await world.enter(situations[name]);
      const failures = await judge(world, situations[name], known);
      if (isRecording) record(title, name, failures);
      else expect(failures).toEqual(known);
    });
  });
}
