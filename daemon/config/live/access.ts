// The configuration, as the control API and `syncer config` read and change it. Comments stay, a change is checked as a
// whole before anything is written, and the version before it is kept beside the file, so that any process can go back
// to it.

import { SyncerError } from '../../../proto/errors.ts';
import type { ConfigInput } from '../input.ts';
import { areSettingsNamed, type LoadedConfig } from '../load.ts';
import { sourceName, type ConfigProblem } from '../problems.ts';
import { redacted } from '../../../proto/text/redact.ts';
import {
  defaultRuleValues,
  differingKeys,
  exportKey,
  isOfRules,
  pickValues,
  ruleValuesOf,
  withRules,
  type RuleConfig,
} from '../rule-values.ts';
import type { Config } from '../schema.ts';
import type {
  ConfigAccess,
  ConfigEdit,
  ConfigObserver,
  ConfigResult,
  ConfigStatus,
  ConfigValidation,
  ConfigView,
  RuleLoss,
  RuleStep,
} from './types.ts';
import type { LocalText } from '../../registry/plugin/definition.ts';
import type { Person } from '../../model/person.ts';
import { readAuthors, writeAuthors } from './authors.ts';
import { affectsReach, changedKeys, isLive, isLocked, restartKeysOf } from './diff.ts';
import { ConfigFile } from './file.ts';
import { stampOf, type FollowedFile } from './watcher.ts';
import { versionOf } from './edit.ts';
import { rulesSection } from './rules-section.ts';
import { ActiveRules, ruleSettingsOf, type RuleChange } from './active-rules.ts';
import { ruleChanges, settingChanges, snapshotOf } from './value-changes.ts';
import { managerProblems, planChange, type ChangeRequest, type PlannedChange } from './plan.ts';
import { dismissReport, reportOf, shownValues, takeUndo } from './trial-report.ts';
import type { Trials } from './trials.ts';

export interface ConfigAccessOptions {
  /** Loads and checks a configuration as the start of the daemon does (app/load-checked.ts). */
  readonly load: (input: ConfigInput) => LoadedConfig;
  /** What the configuration was loaded from; flags and environment do not change any more. */
  readonly input: ConfigInput;
  readonly loaded: LoadedConfig;
  /** Called with the configuration in force after each change of a live key. */
  readonly onApplied: (config: Config) => void;
  /** Returns how many copies these rules would remove, or 0 if they are too few to ask a person. */
  readonly copiesAtStake?: (rules: RuleConfig) => number;
  /** Whether enough is loaded to count removals. If not, changed rules have no effect yet. */
  readonly knowsLosses?: () => boolean;
  /** Default: those of `loaded`. */
  readonly rules?: ActiveRules;
  /** The copies that these rules would remove, by service. */
  readonly losses?: (rules: RuleConfig) => readonly RuleLoss[];
  /** Judges changes in place of `input`: the daemon that reads the file, which has flags and variables of its own. */
  readonly validateRemotely?: (edits: readonly ConfigEdit[]) => Promise<ConfigValidation>;
  /** Who writes the file, if this process is not its daemon. */
  readonly author?: Person;
  /** Only a daemon has them. With their `failure`, `loaded` is the configuration that ran before. */
  readonly trials?: Trials;
}

/** The configuration of a daemon. Others may change its file, too. */
export interface FollowedConfig extends ConfigAccess, FollowedFile {}

/** Returns access to the configuration of a daemon, whether it is running or not. */
export function createConfigAccess(options: ConfigAccessOptions): FollowedConfig {
  const { input, loaded: atStart, trials, author } = options;
  const failure = trials?.failure;
  const file = new ConfigFile(input, options.load);
  const stampAtStart = stampOf(file.path);
  const settingsOf = (loaded: LoadedConfig, text = '') => ruleSettingsOf(loaded, file.path, text);
  const rules = options.rules ?? new ActiveRules({ node: '', settings: settingsOf(atStart) });
  let log = atStart.config?.log;
  let fileProblems: readonly ConfigProblem[] = failure === undefined ? [] : [failure];
  /** Why the last change of rules is not in etcd. */
  let unshared: string | undefined;
  /** Viewers ask often, and loading many rules takes long. */
  let viewed: { text: string | undefined; loaded: LoadedConfig; isSealed: boolean } | undefined;
  let observer: ConfigObserver | undefined;
  let section: { key: string; text: string } | undefined;

  // The change that made the start fail is still in the file.
  let restartKeys = failure ? restartKeysOf(atStart, file.load(file.read())) : [];

  const announce = (): void => {
    if (atStart.config && log)
      options.onApplied({ ...withRules(atStart.config, rules.config), log });
  };
  rules.onChange(announce);

  // After a failed start, the former settings do not apply although the file has them.
  const report = () =>
    trials && !failure ? reportOf(trials.change.record, trials.clock.nowMs()) : {};
  const dismissTrial = (): void => trials?.change.record && dismissReport(trials.change);

  const status = (): ConfigStatus => {
    const { waiting, ...rest } = rules.status();
    const isUnshared = rules.isUnjudged && unshared !== undefined;
    return {
      problems: fileProblems,
      restartKeys,
      waiting,
      ...report(),
      rules: { ...rest, ...(isUnshared && { unshared }) },
    };
  };

  /** It also changes with the rules of the site, so that a page with outdated ones cannot overwrite them. */
  const versionWith = (text = ''): string => {
    const overridden = pickValues(rules.values, rules.overridden);
    if (rules.overridden.length === 0) return file.versionOf(text);
    return `${file.versionOf(text)}-${versionOf(JSON.stringify(overridden))}`;
  };

  const planInput = () => ({ file, text: file.read(), atStart, rules, losses: options.losses });

  /** The edits that lead to another version. Hidden values are left out. */
  const editsTo = (after: LoadedConfig): readonly ConfigEdit[] => {
    const changed = new Set(changedKeys(file.load(file.read()), after));
    return after.entries.flatMap(({ key, value, source }) =>
      !changed.has(key) || value === redacted
        ? []
        : [{ key, value: source.kind === 'file' ? value : undefined }],
    );
  };

  /** Applies everything but the rules. */
  const accept = (after: LoadedConfig): void => {
    fileProblems = [];
    restartKeys = restartKeysOf(atStart, after);
    if (log === undefined || after.config === undefined) return;
    if (after.config.log.level === log.level) return;
    log = { ...log, level: after.config.log.level };
    announce();
  };

  /** Applies the rules and returns that step, or lets them wait for a person. Rejects with `cluster.rules-unshared`. */
  const acceptRules = async (
    changeOf: () => RuleChange,
    isConfirmed: boolean,
  ): Promise<RuleStep | undefined> => {
    try {
      const { settings, values } = changeOf();
      rules.read(settings);
      if (Object.keys(values).length > 0) await rules.refresh();
      const change = changeOf();
      const isAsked = !isConfirmed && Object.keys(change.values).length > 0;
      const copies = isAsked ? (options.copiesAtStake?.(rules.configAfter(change)) ?? 0) : 0;
      const step = { before: rules.values, after: { ...rules.values, ...change.values } };
      if (copies > 0) rules.hold(change, copies);
      else {
        observer?.changingRules(step);
        await rules.commit(change);
      }
      unshared = undefined;
      return copies > 0 ? undefined : step;
    } catch (error) {
      unshared = String(error instanceof SyncerError ? error.parameters.reason : error);
      throw error;
    }
  };

  /** Writes a planned change, and puts its live keys into force. */
  const commit = async (change: PlannedChange, request: ChangeRequest): Promise<void> => {
    const { candidate, former, after, requestedKeys, triedKeys: keys } = change;
    const { requester } = request;
    if (former !== undefined) {
      if (trials !== undefined && keys.length > 0) {
        const sites = keys.some(affectsReach) ? trials.runningSites() : [];
        const [by, values] = [requester?.by.name ?? '', shownValues(after, keys)];
        trials.change.begin({ by, keys: [...keys], values, sites, former, candidate });
      }
      const authors = author && {
        ...readAuthors(file.path),
        ...Object.fromEntries(changedKeys(file.load(former), after).map((key) => [key, author])),
      };
      file.write(candidate, former);
      if (authors !== undefined) writeAuthors(file.path, authors);
    }
    if (requester !== undefined) dismissTrial();
    accept(after);
    const settings = settingsOf(after, candidate);
    const isRelease = request.edits.length === 0 && rules.status().withheld !== undefined;
    const changeOf = (): RuleChange => {
      const requested = rules.changeOf(settings, requestedKeys);
      const released = isRelease ? pickValues(rules.values, [exportKey]) : {};
      return { ...requested, values: { ...released, ...requested.values } };
    };
    const step = await acceptRules(changeOf, request.isUnconfirmed !== true).catch(
      (error: unknown) => {
        // Otherwise the request was about other keys, and the status reports the rules.
        if (requestedKeys.length > 0 || isRelease) throw error;
        return undefined;
      },
    );
    observer?.changed({
      source: requester === undefined ? 'syncer' : 'request',
      file: file.path,
      loaded: after,
      requester,
      version: change.isEdited ? versionWith(candidate) : undefined,
      rules: step,
    });
  };

  const apply = async (expected: string, request: ChangeRequest): Promise<ConfigResult> => {
    const remoteValidation = await options.validateRemotely?.(request.edits);
    // Before anything is written, so that a change that cannot be shared leaves nothing behind.
    if (request.edits.some(({ key }) => isOfRules(`${key}.`))) await rules.refresh();
    const present = planInput();
    const version = versionWith(present.text);
    // Another process does not know the rules of the site.
    if (version !== (options.rules === undefined ? expected.split('-')[0] : expected))
      throw new SyncerError('config.changed-meanwhile', { expected, found: version });
    const { verdict, change } = planChange(present, { ...request, remoteValidation });
    if (change === undefined) return { ...verdict, version };
    await commit(change, request);
    return { ...verdict, version: versionWith(change.candidate) };
  };

  const view = (): ConfigView => {
    const text = file.read();
    if (viewed === undefined || viewed.text !== text) {
      const isSealed = input.sealing !== undefined && text !== undefined;
      viewed = { text, loaded: file.load(text), isSealed: isSealed && file.sealed(text) === text };
    }
    const { entries } = viewed.loaded;
    const previous = file.previous();
    // Rules that wait for a decision about their removals are shown as the file has them.
    const isJudged = rules.status().waiting === 0 && !rules.isUnjudged;
    const unused = isJudged ? differingKeys(ruleValuesOf(entries), rules.values) : rules.overridden;
    const isUnread = (key: string): boolean =>
      fileProblems.length === 0 && rules.isUnread(entries, key);
    return {
      version: versionWith(text),
      file: file.path,
      previousVersion: previous === undefined ? undefined : file.versionOf(previous),
      secretsSealed: viewed.isSealed,
      sharesRules: rules.isShared || rules.overridden.length > 0,
      values: entries.map(({ key, value, effective, source, about }) => ({
        key,
        value: value === redacted ? '(hidden)' : value,
        source:
          source.kind === 'default' || source.kind === 'derived' ? source.kind : sourceName(source),
        ...(unused.includes(key) &&
          !isUnread(key) && { value: rules.values[key] ?? defaultRuleValues[key], source: 'site' }),
        locked: file.path === '' || isLocked(source),
        live: isLive(key),
        ...(effective === undefined ? {} : { effective }),
        ...(about === undefined ? {} : { about: textsOf(about) }),
      })),
    };
  };

  return {
    file: file.path,
    hasPendingRules: () => rules.isUnjudged,
    status,
    view,
    dismissTrial,
    observe(given) {
      observer = given;
      const event = { source: 'start', file: file.path } as const;
      // After a failed start, the file still has the change that was recorded last.
      if (failure === undefined) {
        const reason = trials && takeUndo(trials.change) ? report().undone : undefined;
        const isOwn = (trials && takeUndo(trials.modeSwitch)) === true || reason !== undefined;
        // In an entry of its own, because the history shows the values of a change in place of its reason.
        if (reason !== undefined) given.changed({ ...event, reason });
        given.changed({ ...event, loaded: atStart, ...(isOwn && { source: 'syncer' }) });
      }
      rules.onExportTaken((step) => given.changed({ ...event, rules: step }));
    },
    rulesText() {
      const { version, values } = view();
      // The version does not change while an edited file is being judged, but the values do.
      const key = `${version} ${JSON.stringify(values.map(({ source }) => source))}`;
      if (section?.key !== key) section = { key, text: rulesSection(file.read() ?? '', values) };
      return section.text;
    },
    canReload() {
      if (options.knowsLosses?.() !== false) return true;
      const after = file.load(file.read());
      return after.config === undefined || rules.editedKeys(settingsOf(after)).length === 0;
    },
    async reload() {
      const text = file.read();
      // A named file that is gone is an error, not an empty one.
      const after = file.load(text === '' && areSettingsNamed(input) ? undefined : text);
      if (after.config === undefined) {
        fileProblems = after.problems;
        return status();
      }
      accept(after);
      const settings = settingsOf(after, text);
      // The status reports a failure, and the follower tries again.
      const step = await acceptRules(() => rules.changeOf(settings), false).catch(() => undefined);
      const source = stampOf(file.path) === stampAtStart ? 'start' : 'file';
      observer?.changed({ source, file: file.path, loaded: after, rules: step });
      return status();
    },
    withEdits(edits) {
      const text = file.read();
      return file.load(text === undefined ? undefined : file.edited(text, edits)).config;
    },
    validate(edits, how = {}) {
      const { verdict, change } = planChange(planInput(), { ...how, edits });
      if (how.withValues !== true || change === undefined) return verdict;
      const after = { ...rules.values, ...change.ruleChange.values };
      const before = snapshotOf(file.load(file.read()));
      const own = settingChanges(before, snapshotOf(change.after, before.salt));
      return { ...verdict, values: [...ruleChanges({ before: rules.values, after }), ...own] };
    },
    apply: (expected, edits, how) => apply(expected, { ...how, edits }),
    async rollBack(expected, requester) {
      const previous = file.previous();
      if (previous === undefined)
        throw new SyncerError('config.changed-meanwhile', { expected, found: 'none' });
      const request = { previous, requester, edits: [] };
      const problems = managerProblems(planInput(), previous, request);
      if (problems.length > 0)
        return { problems, restartKeys: [], version: versionWith(file.read()) };
      return apply(expected, { ...request, edits: editsTo(file.load(previous)) });
    },
  };
}

function textsOf(about: LocalText): Readonly<Record<string, string>> {
  const chinese = about['zh-CN'];
  return { en: about.en, ...(chinese === undefined ? {} : { 'zh-CN': chinese }) };
}
