// Brings a loaded configuration into force as far as that needs no restart, and reports the rest.

import { isDeepStrictEqual } from 'node:util';
import { SyncerError } from '../../../proto/errors.ts';
import { areSettingsNamed, type LoadedConfig } from '../load.ts';
import type { ConfigProblem } from '../problems.ts';
import { withRules } from '../rule-values.ts';
import type { Config } from '../schema.ts';
import { ruleSettingsOf, type ActiveRules, type RuleChange } from './active-rules.ts';
import { restartKeysOf } from './diff.ts';
import type { ConfigFile } from './file.ts';
import type { ConfigAccessOptions } from './options.ts';
import { startProblems } from './start-check.ts';
import { dismissReport, reportOf, takeUndo } from './trial-report.ts';
import type { ConfigEvent, ConfigObserver, ConfigStatus, RuleStep } from './types.ts';
import { stampOf } from './watcher.ts';

export class ConfigInForce {
  readonly #options: ConfigAccessOptions;
  readonly #file: ConfigFile;
  readonly #rules: ActiveRules;
  readonly #stampAtStart: string;
  /** Why the file did not start, so that the settings that ran before are used. */
  readonly #failure: SyncerError | undefined;
  /** The configuration of the start with the live keys as they are now, but for the rules. */
  #config: Config | undefined;
  #fileProblems: readonly ConfigProblem[];
  #restartKeys: readonly string[];
  /** Why the last change of rules is not in etcd. */
  #unshared: string | undefined;
  #observer: ConfigObserver | undefined;

  constructor(options: ConfigAccessOptions, file: ConfigFile, rules: ActiveRules) {
    const failure = options.trials?.failure;
    this.#options = options;
    this.#file = file;
    this.#rules = rules;
    this.#stampAtStart = stampOf(file.path);
    this.#failure = failure;
    this.#config = options.loaded.config;
    this.#fileProblems = failure === undefined ? [] : [failure];
    // The change that made the start fail is still in the file.
    this.#restartKeys = failure ? restartKeysOf(options.loaded, file.load(file.read())) : [];
    rules.onChange(() => this.#announce());
  }

  get isFileUsed(): boolean {
    return this.#fileProblems.length === 0;
  }

  status(): ConfigStatus {
    const { waiting, ...rest } = this.#rules.status();
    const unshared = this.#rules.isUnjudged ? this.#unshared : undefined;
    return {
      problems: this.#fileProblems,
      restartKeys: this.#restartKeys,
      waiting,
      ...this.#trialReport(),
      rules: { ...rest, ...(unshared !== undefined && { unshared }) },
    };
  }

  dismissTrial(): void {
    const { trials } = this.#options;
    if (trials?.change.record) dismissReport(trials.change);
  }

  observe(observer: ConfigObserver): void {
    const { trials, loaded } = this.#options;
    this.#observer = observer;
    const event = { source: 'start', file: this.#file.path } as const;
    // After a failed start, the file still has the change that was recorded last.
    if (this.#failure === undefined) {
      const reason = trials && takeUndo(trials.change) ? this.#trialReport().undone : undefined;
      const isOwn = (trials && takeUndo(trials.modeSwitch)) === true || reason !== undefined;
      // In an entry of its own, because the history shows the values of a change in place of its reason.
      if (reason !== undefined) observer.changed({ ...event, reason });
      observer.changed({ ...event, loaded, ...(isOwn && { source: 'syncer' }) });
    }
    this.#rules.onExportTaken((step) => observer.changed({ ...event, rules: step }));
  }

  record(event: Omit<ConfigEvent, 'file'>): void {
    this.#observer?.changed({ ...event, file: this.#file.path });
  }

  canReload(): boolean {
    if (this.#options.knowsLosses?.() !== false) return true;
    const after = this.#file.load(this.#file.read());
    if (after.config === undefined) return true;
    return this.#rules.editedKeys(ruleSettingsOf(after, this.#file.path, '')).length === 0;
  }

  async reload(): Promise<ConfigStatus> {
    const [file, rules] = [this.#file, this.#rules];
    const text = file.read();
    // A named file that is gone is an error, not an empty one.
    const isGone = text === '' && areSettingsNamed(this.#options.input);
    const after = file.load(isGone ? undefined : text);
    const problems = [...after.problems, ...(await startProblems(this.#options, after.config))];
    // A request has written the file meanwhile.
    if (file.read() !== text) return this.status();
    if (problems.length > 0) {
      this.#fileProblems = problems;
      return this.status();
    }
    this.accept(after);
    const settings = ruleSettingsOf(after, file.path, text ?? '');
    // The status reports a failure, and the follower tries again.
    const step = await this.acceptRules(() => rules.changeOf(settings), false).catch(
      () => undefined,
    );
    const source = stampOf(file.path) === this.#stampAtStart ? 'start' : 'file';
    this.record({ source, loaded: after, rules: step });
    return this.status();
  }

  /** Applies everything but the rules. */
  accept(after: LoadedConfig): void {
    this.#fileProblems = [];
    this.#restartKeys = restartKeysOf(this.#options.loaded, after);
    const [before, now] = [this.#config, after.config];
    if (before === undefined || now === undefined) return;
    this.#config = { ...before, log: { ...before.log, level: now.log.level }, notify: now.notify };
    if (!isDeepStrictEqual(this.#config, before)) this.#announce();
  }

  /** Applies the rules and returns that step, or lets them wait for a person. Rejects with `cluster.rules-unshared`. */
  async acceptRules(
    changeOf: () => RuleChange,
    isConfirmed: boolean,
  ): Promise<RuleStep | undefined> {
    const rules = this.#rules;
    try {
      const { settings, values } = changeOf();
      rules.read(settings);
      if (Object.keys(values).length > 0) await rules.refresh();
      const change = changeOf();
      const isAsked = !isConfirmed && Object.keys(change.values).length > 0;
      const copies = isAsked ? (this.#options.copiesAtStake?.(rules.configAfter(change)) ?? 0) : 0;
      const step = { before: rules.values, after: { ...rules.values, ...change.values } };
      if (copies > 0) rules.hold(change, copies);
      else {
        this.#observer?.changingRules(step);
        await rules.commit(change);
      }
      this.#unshared = undefined;
      return copies > 0 ? undefined : step;
    } catch (error) {
      this.#unshared = String(error instanceof SyncerError ? error.parameters.reason : error);
      throw error;
    }
  }

  #announce(): void {
    if (this.#config) this.#options.onApplied(withRules(this.#config, this.#rules.config));
  }

  /** After a failed start, the former settings do not apply although the file has them. */
  #trialReport(): Pick<ConfigStatus, 'undone' | 'missing'> {
    const { trials } = this.#options;
    return trials && !this.#failure ? reportOf(trials.change.record, trials.clock.nowMs()) : {};
  }
}
