// The release that benchmarks run beside this version, with the same work.

import { lastRelease, releasedProgram } from '../support/released-program.ts';

export const release = {
  name: lastRelease.slice(0, 8),
  /** For `DaemonOptions.program`. The first call builds it, so call it before anything is measured. */
  program: (): string => releasedProgram(),
};
