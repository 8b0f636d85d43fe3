// Undoes changed settings after a bad restart. The former settings stay in the data directory until the syncer has
// started with the new ones and a check has passed. The table of cases is in ../README.md.

import { SyncerError } from '../../../proto/errors.ts';
import { because, writeReason, type Reason } from '../../model/reason.ts';
import { removeDataFile } from '../../store/data-dir/files.ts';
import { readJson, writeJson, type ContentOf } from '../../store/data-dir/json.ts';
import { every, type Clock, type Timer } from '../../support/clock.ts';
import { isHeld } from '../data-dir-lock.ts';
import { isBlank } from '../file-outline.ts';
import { readYaml } from '../layers.ts';
import type { LoadedConfig } from '../load.ts';
import { textOfProblem, type ConfigProblem } from '../problems.ts';
import { isLive, writtenChanges } from './diff.ts';
import { editedText } from './edit.ts';
import type { ConfigFile } from './file.ts';
import { localReasonOf } from './remote-keys.ts';

export type TrialRecord = ContentOf<'trial.json'>;
type Change = Pick<TrialRecord, 'by' | 'isLocal' | 'isEdit' | 'keys' | 'values' | 'sites'> &
  Record<'former' | 'candidate', string>;

/** Returns true for success, the cause of a failure, or `undefined` while that is open. */
export type SuccessCheck = () => true | Reason | undefined;

export const trialSeconds = 120;
/** One power cut is no reason to undo a change. A daemon that keeps crashing with it is. */
const maxStarts = 3;
const checkMs = 500;
const undoRetryMs = 10_000;
const groupOf = (key: string): string => key.replace(/\..*/, '');
/** The syncer writes these groups itself, in a switch, a rename or a move. So they do not reveal a person. */
const ownGroups = new Set(['mode', 'clusterName', 'registry', 'calls', 'goSyncer']);

/** A person at the machine takes over from a manager. And a manager's failure must not undo what no manager may change. */
function areTriedTogether({ isLocal = false, keys }: TrialRecord, change: Change): boolean {
  if (isLocal === (change.isLocal === true)) return true;
  return isLocal && keys.every((key) => localReasonOf(key, 'servicecenter') === undefined);
}

export class Trial {
  /** `trial.json` for the changes of people, `switch.json` for the switch to cluster mode. */
  readonly #name: 'trial.json' | 'switch.json';
  readonly #file: ConfigFile;
  readonly #dataDir: string;
  readonly #clock: Clock;
  #record: TrialRecord | undefined;
  /** What the present start is trying. */
  #running: TrialRecord | undefined;
  /** The changes since that start, which get their own trial if it passes. */
  #next: TrialRecord | undefined;
  /** A pool may refuse the syncer shortly after it was reached. */
  #passed: { readonly record: TrialRecord; readonly untilMs: number } | undefined;
  #begun = Promise.withResolvers<undefined>();

  constructor(name: 'trial.json' | 'switch.json', file: ConfigFile, dataDir: string, clock: Clock) {
    [this.#name, this.#file, this.#dataDir, this.#clock] = [name, file, dataDir, clock];
    const record = readJson(dataDir, name);
    // A second daemon that is started by mistake must not end the trial of the first.
    this.#record = record === undefined || isHeld(dataDir) ? undefined : record;
  }

  get record(): TrialRecord | undefined {
    return this.#record;
  }

  /** The change that the present start is trying. */
  get running(): TrialRecord | undefined {
    return this.#running;
  }

  get keys(): readonly string[] {
    return this.#running?.keys ?? [];
  }

  /** Resolves once a change is on trial, or waits for its restart. */
  async untilOpen(): Promise<void> {
    if (this.#running === undefined && this.#record?.texts === undefined) await this.#begun.promise;
  }

  /** Call it before the file is written. Changes that have not passed are undone together. Throws `data-dir.unusable`. */
  begin(change: Change): void {
    if (this.#record?.texts !== undefined && !areTriedTogether(this.#record, change)) {
      this.#running = this.#next = undefined;
      this.#record = { ...this.#record, texts: undefined };
    }
    const record = this.#joined(this.#record, change);
    // A person at the machine may be changing settings because the disk is full.
    if (change.isLocal === true) this.store(record);
    else writeJson(this.#dataDir, this.#name, record);
    this.#next = this.#running && this.#joined(this.#next, change);
    this.#record = record;
    this.#begun.resolve(undefined);
    this.#begun = Promise.withResolvers();
  }

  /** Call it before each start. Returns what to start with: `loaded`, unless the change is undone. */
  start(loaded: LoadedConfig): LoadedConfig {
    if (loaded.problems[0] !== undefined) this.failStart(loaded.problems[0]);
    const record = this.#record;
    // The settings that ran last run again, and their trial goes on.
    if (loaded.config === undefined && record?.undone === undefined) return loaded;
    this.#running = this.#next = this.#passed = undefined;
    if (record?.texts === undefined) return loaded;
    if (record.undone !== undefined) return this.#restore(record) ?? loaded;
    // A replica that crashes must not go on alone, because the two others may have a leader.
    const isCrashing = record.starts >= maxStarts && this.#name === 'trial.json';
    if (isCrashing && this.fail(because('trial-interrupted'))) return this.start(loaded);
    if (this.#formerText(record) === undefined) this.store(undefined);
    else this.store((this.#running = { ...record, starts: record.starts + 1 }));
    return loaded;
  }

  /** The restored settings did not start, and the tried ones run again. If they fail again, the undo is repeated. */
  resume(): void {
    if (this.#record?.undone?.isRecorded === false) this.#running = this.#record;
  }

  /** Asks `check` until the running change has passed or failed. After a failure, the daemon has to restart. */
  watch(check: SuccessCheck, ended: (hasPassed: boolean) => void): Timer {
    let retryMs = 0;
    const timer = every(this.#clock, checkMs, () => {
      if (this.#running === undefined) timer.cancel();
      const [result, nowMs] = [this.#running && check(), this.#clock.monotonicMs()];
      if (result === undefined || (result !== true && nowMs < retryMs)) return;
      retryMs = nowMs + undoRetryMs;
      if (result === true) this.#pass();
      else if (!this.#prepareUndo(result)) return;
      timer.cancel();
      ended(result === true);
    });
    return timer;
  }

  /** Has the next `start` undo the change. Returns false if none is on trial, or the former settings are invalid, too. */
  fail(cause: Reason): boolean {
    const record = this.#record;
    const text = record?.undone === undefined ? this.#formerText(record) : undefined;
    if (record === undefined || text === undefined) return false;
    if (this.#file.load(text).config === undefined) return false;
    const undone = { atMs: this.#clock.nowMs(), cause: writeReason(cause), isRecorded: false };
    this.#running = undefined;
    this.store({ ...record, undone });
    return true;
  }

  failStart(problem: ConfigProblem): boolean {
    // After a reboot, the network may come late.
    const hasNewAddress = this.#record?.keys.some((key) => key.endsWith('.bind'));
    if (problem.code === 'listen.not-ours' && hasNewAddress !== true) return false;
    return this.fail(because('trial-no-start', { detail: textOfProblem(problem) }));
  }

  failRefused(): boolean {
    const { record, untilMs = 0 } = this.#passed ?? {};
    if (this.#clock.monotonicMs() < untilMs && this.#record?.texts === undefined)
      this.#running = this.#record = record;
    return this.#running !== undefined && this.fail(because('trial-refused'));
  }

  /** Replaces or removes the record. Returns false if the disk refuses, and only this process remembers it. */
  store(record: TrialRecord | undefined): boolean {
    this.#record = record;
    try {
      if (record === undefined) removeDataFile(this.#dataDir, this.#name);
      else writeJson(this.#dataDir, this.#name, record);
      return true;
    } catch {
      return false;
    }
  }

  /** Returns whether to restart. A daemon with a full disk or a broken file might not start again, so it keeps running. */
  #prepareUndo(cause: Reason): boolean {
    const record = this.#record;
    if (!this.store(record)) return false;
    if (record?.undone !== undefined || this.fail(cause)) return true;
    if (this.#formerText(record) !== undefined || !this.#file.load(undefined).config) return false;
    // Nothing is left to undo: a manager has rolled the file back, or a person at the machine has taken over.
    this.#running = undefined;
    this.store(undefined);
    return this.#next !== undefined;
  }

  #pass(): void {
    const record = this.#running;
    if (record === undefined) return;
    const { by, keys, values, sites = [] } = record;
    const passed = { by, keys, values, sites, starts: 0, passedMs: this.#clock.nowMs() };
    this.#passed = { record, untilMs: this.#clock.monotonicMs() + trialSeconds * 1_000 };
    this.store(this.#next ?? (sites.length > 0 ? passed : undefined));
    this.#running = this.#next = undefined;
  }

  #joined(open: TrialRecord | undefined, { former, candidate, ...change }: Change): TrialRecord {
    const first = this.#formerText(open);
    const earlier = first === undefined ? undefined : open;
    return {
      by: change.by,
      isLocal: change.isLocal,
      isEdit: change.isEdit,
      // While a trial runs, the health from before it stays the measure.
      health: this.#running && earlier?.health,
      keys: [...new Set([...(earlier?.keys ?? []), ...change.keys])],
      values: { ...earlier?.values, ...change.values },
      sites: [...new Set([...(this.#record?.sites ?? []), ...(change.sites ?? [])])],
      starts: 0,
      texts: {
        former: first ?? this.#file.sealed(former),
        // If writing the file fails, the earlier change is still on trial.
        tried: first === undefined ? [candidate] : [candidate, this.#file.read() ?? ''],
      },
    };
  }

  #restore(record: TrialRecord): LoadedConfig | undefined {
    const text = this.#formerText(record);
    try {
      if (text !== undefined) this.#file.write(text, this.#file.read() ?? '');
      const isKept = record.isEdit === true && text !== undefined;
      const keptAs = isKept ? this.#file.previousPath : undefined;
      // The texts may have secrets.
      this.store({ ...record, keptAs, texts: undefined, sites: undefined });
    } catch (error) {
      // The syncer starts with the text anyway, and its next start writes the file.
      if (!(error instanceof SyncerError)) throw error;
      // A file that is read-only gets another chance at each start, when its port may be free.
      if (record.isEdit === true) this.store({ ...record, texts: undefined });
    }
    return text === undefined ? undefined : this.#file.load(text);
  }

  /** Returns the file without the change, but with what has changed since. `undefined` if nothing is left to undo. */
  #formerText(record: TrialRecord | undefined): string | undefined {
    const { former = '', tried = [] } = record?.texts ?? {};
    const text = this.#file.read() ?? '';
    const present = readYaml(text, '');
    const [since] = tried
      .map((one) =>
        writtenChanges(readYaml(one, ''), present)
          .filter((key) => !isLive(key))
          .map(groupOf),
      )
      .sort((one, other) => one.length - other.length);
    const isByPerson = this.#name === 'trial.json' && since?.some((one) => !ownGroups.has(one));
    if (since === undefined || isByPerson === true) return undefined;
    const old = readYaml(former, '');
    const changed = writtenChanges(old, present);
    // By groups, so that an old password never returns beside a new address.
    const edits = changed
      .filter((key) => !isLive(key) && !since.includes(groupOf(key)))
      .map((key) => ({ key, value: old.values.get(key)?.value }));
    if (edits.length === 0) return undefined;
    if (edits.length < changed.length) return editedText(text, edits);
    // A blank file, or one without a last line end, would count as damaged.
    return former.replace(/(?<=.)$/, '\n') + (isBlank(former) ? '{}\n' : '');
  }
}
