// Chooses the settings of each start: those of the file, those before a failed trial, or those that ran last.

import type { SyncerError } from '../../../proto/errors.ts';
import type { Clock } from '../../support/clock.ts';
import type { LoadedConfig } from '../load.ts';
import { changedKeys } from './diff.ts';
import type { ConfigFile } from './file.ts';
import { Trial } from './trial.ts';

export class Trials {
  readonly change: Trial;
  readonly modeSwitch: Trial;
  readonly clock: Clock;
  /** The last configuration that has run in this process. */
  working: LoadedConfig | undefined;
  /** Why the file did not start. It stays as it is, because a person at the machine has written it. */
  failure: SyncerError | undefined;
  /** The sites that should come back after a change. Set by the running syncer. */
  runningSites: () => string[] = () => [];

  constructor(file: ConfigFile, dataDir: string, clock: Clock) {
    this.clock = clock;
    this.change = new Trial('trial.json', file, dataDir, clock);
    this.modeSwitch = new Trial('switch.json', file, dataDir, clock);
  }

  start(loaded: LoadedConfig): LoadedConfig {
    if (this.failure !== undefined) this.change.resume();
    const chosen = this.failure ? undefined : this.modeSwitch.start(this.change.start(loaded));
    return chosen?.config === undefined ? (this.working ?? loaded) : chosen;
  }

  /** Returns whether the next start has other settings than `loaded`. */
  failStart(problem: SyncerError, loaded: LoadedConfig): boolean {
    const isUndone = this.change.failStart(problem) || this.modeSwitch.failStart(problem);
    this.failure = !isUndone && this.isChanged(loaded) ? problem : undefined;
    return isUndone || this.failure !== undefined;
  }

  isChanged(loaded: LoadedConfig): boolean {
    return this.working !== undefined && changedKeys(this.working, loaded).length > 0;
  }
}
