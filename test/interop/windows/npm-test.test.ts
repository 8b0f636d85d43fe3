// The whole of `npm test` with Node for Windows, under Wine.

import { readdir } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { startWindows, wineUnavailable } from './wine.ts';

/** What this run has set for itself, such as its sizes, its list of files and its built program. */
const ofThisRun = /^(?:TEST_|VITEST|SYNCER_|NODE_COMPILE_CACHE$)/;

/** Wine overwrites this variable with the value in its registry. */
const setLocalData = 'data:text/javascript,process.env.LOCALAPPDATA=process.env.TEMP';

it(
  'npm test passes on Windows, and leaves the settings of the user alone',
  { timeout: 3_600_000 },
  async ({ skip }) => {
    const unavailable = wineUnavailable();
    skip(unavailable !== undefined, unavailable);
    const windows = await startWindows();
    onTestFinished(async () => {
      await windows.killAll();
      await windows.close();
    });
    const unset = Object.keys(process.env).filter((name) => ofThisRun.test(name));
    // npm on Linux has written no `vitest.cmd`, so this does what npm would.
    const words = manifest.scripts.test.split(' ').slice(1);
    const run = windows.node(
      ['--import', setLocalData, 'node_modules/vitest/vitest.mjs', ...words],
      {
        ...Object.fromEntries(unset.map((name) => [name, undefined])),
        npm_lifecycle_event: 'test',
        TEST_MAY_LACK: 'etcd,openssl,faketime,tar',
        NO_COLOR: '1',
      },
    );
    const exitCode = await run.exitCode;
    console.log(run.output());
    expect(/^\d{4,} passed, (\d+) failed/m.exec(run.output())?.[1]).toBe('0');
    expect(exitCode).toBe(0);
    expect(await readdir(windows.temporary)).not.toContain('syncer');
  },
);
