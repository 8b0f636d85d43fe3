// The program that tests start. It is built once per run (`build-program.ts`), because it then starts in half
// the time. Benchmarks do not build it, and run the sources.

import { fileURLToPath } from 'node:url';

const sources = fileURLToPath(new URL('../../daemon/index.ts', import.meta.url));

export const syncerProgram = process.env.TEST_PROGRAM ?? sources;
