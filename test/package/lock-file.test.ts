// What `npm ci` needs from the lock file on a machine without Python or a compiler.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const { packages } = JSON.parse(
  readFileSync(new URL('../../package-lock.json', import.meta.url), 'utf8'),
);

// npm 10 and 11 run node-gyp for a package with a binding.gyp, although this one brings its binaries. They read the
// package's own `gypfile` only from the lock file, and `npm install PACKAGE` drops it from there.
it('keeps npm from compiling better-sqlite3', () => {
  expect(
    packages['node_modules/better-sqlite3'].gypfile,
    'add "gypfile": false to "node_modules/better-sqlite3" in package-lock.json',
  ).toBe(false);
});
