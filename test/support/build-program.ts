// Builds the daemon as it is released, once before the tests that start processes. The output is in `dist`, because
// the daemon finds its packages and the page from there. Each state of the sources has its own folder, so
// that parallel runs do not disturb each other and Node can reuse its compile cache.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { renameWithRetry } from '../../proto/system/replace-file.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const dist = path.join(root, 'dist');
/** Built beside the program, with which they share their modules. */
const testEntries = [
  'command-line.ts',
  'lab-process.ts',
  'clock/clocked-syncer.ts',
  'clock/followed-clock.ts',
].map((file) => `test/support/${file}`);
const keptMs = 24 * 3_600_000;

/** The folder is not part of the pattern, because its path may contain brackets. */
function filesIn(folder: string, pattern: string): string[] {
  return globSync(pattern, { cwd: folder }).map((name) => path.join(folder, name));
}

export function setup(): void {
  if (process.env.TEST_PROGRAM !== undefined) return;
  const fresh = path.join(dist, `program-new-${process.pid}`);
  execFileSync(process.execPath, ['build/daemon.ts', fresh, ...testEntries], {
    cwd: root,
    stdio: 'inherit',
  });
  const hash = createHash('sha256');
  for (const file of filesIn(fresh, '**/*.js').sort()) hash.update(readFileSync(file));
  const built = path.join(dist, `program-${hash.digest('hex').slice(0, 12)}`);
  if (existsSync(built)) rmSync(fresh, { recursive: true });
  else renameWithRetry(fresh, built);
  for (const old of filesIn(dist, 'program-*')) {
    if (old !== built && statSync(old).mtimeMs < Date.now() - keptMs) {
      rmSync(old, { recursive: true });
    }
  }
  process.env.TEST_PROGRAM = path.join(built, 'daemon', 'index.js');
}
