// What electron-builder's configuration is made from, on every system.

import type { Environment } from './environment.ts';
import type { Publisher } from './publisher.ts';

export interface ConfigurationInput {
  readonly root: string;
  /** Filled by stage.ts; further files of it are made by the systems' own parts. */
  readonly stage: string;
  /** Where packages are put. */
  readonly output: string;
  readonly electron: {
    readonly version: string;
    /** A folder with an unpacked Electron or its zip. If undefined, electron-builder downloads it. */
    readonly folder: string | undefined;
  };
  readonly publisher: Publisher;
  /** Hardly compresses, which takes a tenth of the time. For tests. */
  readonly quick: boolean;
  readonly environment: Environment;
}
