// Builds the daemon as it is released, once before the tests that start processes. The output is in `dist`, because
// the daemon finds its packages and the page from there. Each state of the sources has its own folder, so
// that parallel runs do not disturb each other and Node can reuse its compile cache.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = `${root}dist/program-`;
const keptMs = 24 * 3_600_000;

export function setup(): void {
  if (process.env.TEST_PROGRAM !== undefined) return;
  const fresh = `${folder}new-${process.pid}`;
  execFileSync(process.execPath, ['build/daemon.ts', fresh], { cwd: root, stdio: 'inherit' });
  const hash = createHash('sha256');
  for (const file of globSync(`${fresh}/**/*.js`).sort()) hash.update(readFileSync(file));
  const built = `${folder}${hash.digest('hex').slice(0, 12)}`;
  if (existsSync(built)) rmSync(fresh, { recursive: true });
  else renameSync(fresh, built);
  for (const old of globSync(`${folder}*`)) {
    if (old !== built && statSync(old).mtimeMs < Date.now() - keptMs) {
      rmSync(old, { recursive: true });
    }
  }
  process.env.TEST_PROGRAM = `${built}/daemon/index.js`;
}
