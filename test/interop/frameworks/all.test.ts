// Takes every framework through its situations, each of which is a test.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { skipNote } from '../../support/missing.ts';
import { hostsUnavailable } from '../../support/netns.ts';
import { judge } from './judge.ts';
import { readResults, record } from './results.ts';
import { situations } from './situations.ts';
import { table } from './table.ts';
import { World } from './world.ts';

const isRecording = process.env.TEST_RECORD === '1';

for (const [title, row] of Object.entries(table)) {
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
      // A framework may find a dead address by itself before the first call, so a known failure need not recur.
      else expect(known).toMatchObject(failures);
    });
  });
}
