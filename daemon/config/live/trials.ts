// Chooses the settings of each start: those of the file, those before a failed trial, or those that ran last.

import type { SyncerError } from '../../../proto/errors.ts';
import type { Clock } from '../../support/clock.ts';
import type { LoadedConfig } from '../load.ts';
import { changedKeys } from './diff.ts';
import type { ConfigFile } from './file.ts';
import { noteAddresses, withoutListenEdit } from './listen-edit.ts';
import { shownValues } from './trial-report.ts';
import { Trial } from './trial.ts';

export class Trials {
  readonly change: Trial;
  readonly modeSwitch: Trial;
  readonly clock: Clock;
  readonly #file: ConfigFile;
  readonly #dataDir: string;
  /** False if this start has settings that were just restored, or that ran last. */
  #isFromFile = false;
  /** The last configuration that has run in this process. */
  working: LoadedConfig | undefined;
  /** Why the file did not start. It stays as it is, because a person at the machine has written it. */
  failure: SyncerError | undefined;
  /** The sites that should come back after a change. Set by the running syncer. */
  runningSites: () => string[] = () => [];

  constructor(file: ConfigFile, dataDir: string, clock: Clock) {
    [this.#file, this.#dataDir, this.clock] = [file, dataDir, clock];
    this.change = new Trial('trial.json', file, dataDir, clock);
    this.modeSwitch = new Trial('switch.json', file, dataDir, clock);
  }

  start(loaded: LoadedConfig): LoadedConfig {
    if (this.failure !== undefined) this.change.resume();
    const chosen = this.failure ? undefined : this.modeSwitch.start(this.change.start(loaded));
    this.#isFromFile = chosen === loaded;
    return chosen?.config === undefined ? (this.working ?? loaded) : chosen;
  }

  /** Call it once the syncer listens. Throws `data-dir.unusable`. */
  started(loaded: LoadedConfig): void {
    const isChanged = noteAddresses(this.#file, this.#dataDir, loaded);
    // The edit was corrected, or works now.
    const { isEdit, texts } = this.change.record ?? {};
    if (isChanged && isEdit === true && texts === undefined) this.change.store(undefined);
  }

  /** Call it before `failStart`. Puts an edit of the file on trial, if it has brought the address that `problem` is about. */
  async adoptEdit(problem: SyncerError, loaded: LoadedConfig): Promise<void> {
    const isOnTrial = [this.change, this.modeSwitch].some(({ record }) => record?.texts);
    if (isOnTrial || !this.#isFromFile) return;
    const edit = await withoutListenEdit(this.#file, problem, loaded);
    if (edit === undefined) return;
    const values = shownValues(loaded, edit.keys);
    this.change.begin({ ...edit, values, by: '', isLocal: true, isEdit: true });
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
