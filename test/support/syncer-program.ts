// The programs that tests start. They are built once per run (`build-program.ts`), because they then start in half
// the time. Benchmarks do not build them, and run the sources.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const sources = fileURLToPath(new URL('../../daemon/index.ts', import.meta.url));

export const syncerProgram = process.env.TEST_PROGRAM ?? sources;

/** Returns the built form of one of the `testEntries` of `build-program.ts`, or else its source. */
export function testProgram(file: string): string {
  const built = path.join(path.dirname(syncerProgram), `${path.parse(file).name}.js`);
  return existsSync(built) ? built : path.join(import.meta.dirname, file);
}
