// The release that benchmarks run beside this version, with the same work.

import { fourth, releasedProgram } from '../support/released-program.ts';

export const release = {
  name: fourth.slice(0, 8),
  /** For `DaemonOptions.program`. The first call builds it, so call it before anything is measured. */
  program: (): string => releasedProgram(fourth),
};
