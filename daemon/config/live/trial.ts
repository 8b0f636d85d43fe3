// The trial of a manager's change: the former settings stay in the data directory until the syncer has started with the
// new ones and can be reached. app/watch-trial.ts decides when that is.

import { levelKey } from '../../../proto/compatibility.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { because, readReason, writeReason, type Reason } from '../../model/reason.ts';
import { removeDataFile } from '../../store/data-dir/files.ts';
import { readJson, writeJson, type ContentOf } from '../../store/data-dir/json.ts';
import type { Clock } from '../../support/clock.ts';
import { isHeld } from '../data-dir-lock.ts';
import { isBlank } from '../file-outline.ts';
import { readYaml } from '../layers.ts';
import type { LoadedConfig } from '../load.ts';
import { textOfProblem, type ConfigProblem } from '../problems.ts';
import { isLive, writtenChanges } from './diff.ts';
import { editedText } from './edit.ts';
import type { ConfigFile } from './file.ts';

type TrialRecord = ContentOf<'trial.json'>;

export const trialSeconds = 120;
/** One power cut is no reason to undo a change. A daemon that keeps crashing with it is. */
const maxStarts = 3;
const reportedMs = 86_400_000;

/** The level is a live key, but the daemon restarts itself for it, and it decides whether there are links. */
export function needsTrial(key: string): boolean {
  return key === levelKey || !isLive(key);
}

export interface TrialChange {
  readonly by: string;
  readonly keys: readonly string[];
  readonly former: string;
  readonly candidate: string;
}

export class Trial {
  readonly #file: ConfigFile;
  readonly #dataDir: string;
  readonly #clock: Pick<Clock, 'nowMs'>;
  #record: TrialRecord | undefined;

  constructor(file: ConfigFile, dataDir: string, clock: Pick<Clock, 'nowMs'>) {
    this.#file = file;
    this.#dataDir = dataDir;
    this.#clock = clock;
    const record = readJson(dataDir, 'trial.json');
    // A second daemon that is started by mistake must not end the trial of the first.
    this.#record = record === undefined || isHeld(dataDir) ? undefined : record;
  }

  /** The keys that the present start is trying. */
  get keys(): readonly string[] {
    const { keys = [], starts = 0, undone } = this.#record ?? {};
    return starts > 0 && undone === undefined ? keys : [];
  }

  /** Which change was undone lately, and why. */
  get report(): Reason | undefined {
    const { by = '', keys = [], undone } = this.#record ?? {};
    if (undone === undefined || this.#clock.nowMs() - undone.atMs >= reportedMs) return undefined;
    return because('trial-undone', { by, keys: keys.join(', '), cause: readReason(undone.cause) });
  }

  /** Returns the report once, for the history. */
  takeReport(): Reason | undefined {
    const record = this.#record;
    if (record?.undone === undefined || record.undone.isRecorded) return undefined;
    this.#keep({ ...record, undone: { ...record.undone, isRecorded: true } });
    return this.report;
  }

  /** Ends the report, because a person has dealt with the settings. */
  dismiss(): void {
    if (this.#record?.undone !== undefined) this.end();
  }

  /** Call it before the file is written. Changes before one restart are tried together. Throws `data-dir.unusable`. */
  begin({ by, keys, former, candidate }: TrialChange): void {
    const isWaiting = this.#record?.starts === 0 && this.#record.undone === undefined;
    const first = isWaiting ? this.#formerText() : undefined;
    const earlier = first === undefined ? [] : (this.#record?.keys ?? []);
    const record = {
      by,
      keys: [...new Set([...earlier, ...keys])],
      starts: 0,
      texts: {
        former: first ?? this.#file.sealed(former),
        // If writing the file fails, the earlier change is still on trial.
        tried: first === undefined ? [candidate] : [candidate, this.#file.read() ?? ''],
      },
    };
    writeJson(this.#dataDir, 'trial.json', record);
    this.#record = record;
  }

  /** Call it before each start. Returns what to start with: `loaded`, unless the change is undone. */
  start(loaded: LoadedConfig): LoadedConfig {
    if (loaded.problems[0] !== undefined) this.failStart(loaded.problems[0]);
    const record = this.#record;
    if (record?.texts === undefined) return loaded;
    if (record.undone !== undefined) return this.#restore(record) ?? loaded;
    if (loaded.config === undefined) return loaded;
    if (this.#formerText() === undefined) this.end();
    else if (record.starts < maxStarts) this.#keep({ ...record, starts: record.starts + 1 });
    else if (this.fail(because('trial-interrupted'))) return this.start(loaded);
    return loaded;
  }

  /** Has the next `start` undo the change. Returns false if none is on trial, or the former settings are invalid, too. */
  fail(cause: Reason): boolean {
    const record = this.#record;
    const text = record?.undone === undefined ? this.#formerText() : undefined;
    if (record === undefined || text === undefined) return false;
    if (this.#file.load(text).config === undefined) return false;
    const undone = { atMs: this.#clock.nowMs(), cause: writeReason(cause), isRecorded: false };
    this.#keep({ ...record, undone });
    return true;
  }

  /** The same for a start that has failed. */
  failStart(problem: ConfigProblem): boolean {
    return this.fail(because('trial-no-start', { detail: textOfProblem(problem) }));
  }

  /** The change stays, whatever happens to this process. Until `end`, it can still `fail`. */
  pass(): void {
    try {
      removeDataFile(this.#dataDir, 'trial.json');
    } catch {
      // The disk is read-only, and the next start tries the change again.
    }
  }

  end(): void {
    this.#record = undefined;
    this.pass();
  }

  #restore({ texts: _secret, ...rest }: TrialRecord): LoadedConfig | undefined {
    const text = this.#formerText();
    try {
      if (text !== undefined) this.#file.write(text, this.#file.read() ?? '');
      this.#keep(rest);
    } catch (error) {
      // The syncer starts with the text anyway, and its next start writes the file.
      if (!(error instanceof SyncerError)) throw error;
    }
    return text === undefined ? undefined : this.#file.load(text);
  }

  /** Returns the file without the change, but with later rules. `undefined` if somebody else has changed its settings. */
  #formerText(): string | undefined {
    const { former = '', tried = [] } = this.#record?.texts ?? {};
    const text = this.#file.read() ?? '';
    const present = readYaml(text, '');
    const isTried = (one: string) => !writtenChanges(readYaml(one, ''), present).some(needsTrial);
    if (!tried.some(isTried)) return undefined;
    const old = readYaml(former, '');
    const keys = writtenChanges(old, present);
    // A blank file, or one without a last line end, would count as damaged.
    if (keys.every(needsTrial))
      return former.replace(/(?<=.)$/, '\n') + (isBlank(former) ? '{}\n' : '');
    const edits = keys
      .filter(needsTrial)
      .map((key) => ({ key, value: old.values.get(key)?.value }));
    return editedText(text, edits);
  }

  #keep(record: TrialRecord): void {
    this.#record = record;
    try {
      writeJson(this.#dataDir, 'trial.json', record);
    } catch {
      // A full disk must not prevent the undo. This process remembers it, and another one would try the change again.
    }
  }
}
