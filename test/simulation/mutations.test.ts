// The stories protect the promises only if they fail when a guard is broken. Each mutation runs in a process of its own,
// because the test files share their modules.

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { mutations } from './mutations.ts';

const mutant = fileURLToPath(new URL('mutant.ts', import.meta.url));

it.for(Object.entries(mutations))(
  'the default stories fail without %s',
  async ([name, { violation }], { signal }) => {
    // At night, fast-check would take a random seed.
    const env = { ...process.env, TEST_NIGHTLY: '0' };
    const { stdout } = await promisify(execFile)(process.execPath, [mutant, name], { env, signal });
    expect(stdout).toMatch(violation);
  },
);
