// The configuration file, as the control API and `syncer config` read and change it. Comments stay, a change is
// checked as a whole before anything is written, and the version before it is kept beside the file, so that any
// process can go back to it.

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { SyncerError } from '../../proto/errors.ts';
import { configFileOf, isFileNamed, type ConfigInput, type LoadedConfig } from '../config/load.ts';
import { loadChecked } from './load-checked.ts';
import { redacted, sourceName, type ConfigProblem } from '../config/problems.ts';
import type { LocalText } from '../registry/plugin/definition.ts';
import { loadRules } from '../config/rules-file.ts';
import type { Config } from '../config/schema.ts';
import { optionBefore } from '../config/typed-value.ts';
import type {
  ConfigAccess,
  ConfigEdit,
  ConfigOutcome,
  ConfigStanding,
  ConfigVerdict,
  RuleLoss,
} from '../control/ports.ts';
import { driverNames } from '../registry/driver-names.ts';
import { makeDirectory } from '../support/make-directory.ts';
import type { FollowedFile } from './config-follower.ts';
import { emptied, lockedMistake, mistakeOf, noFile } from './config-mistakes.ts';
import { editedText, sealedText, versionOf } from './config-text.ts';
import { replaceConfig } from './replace-config.ts';
import { isOfRules, type WaitingRules } from './waiting-rules.ts';

/** Keys that take effect at once. All others need a restart. */
const isLive = (key: string): boolean => key === 'log.level' || isOfRules(key);

export interface ConfigAccessOptions {
  /** What the configuration was loaded from; flags and environment do not change any more. */
  readonly input: ConfigInput;
  readonly loaded: LoadedConfig;
  /** Called with the configuration in force after each change of a live key. */
  readonly onApplied: (config: Config) => void;
  /** Returns how many copies these rules would remove, or 0 if they are too few to ask a person. */
  readonly copiesAtStake?: (config: Config) => number;
  /** Whether enough is known to tell. If not, changed rules have no effect yet. */
  readonly knowsLosses?: () => boolean;
  /** Keeps the rules in force for the next start while those in the file wait. */
  readonly waitingRules?: Pick<WaitingRules, 'copies' | 'isUnjudged' | 'keep' | 'applied'>;
  /** The copies that these rules would remove, by service. */
  readonly losses?: (config: Config) => readonly RuleLoss[];
  /** Judges changes in place of `input`: the daemon that reads the file, which has flags and variables of its own. */
  readonly judge?: (edits: readonly ConfigEdit[]) => Promise<ConfigVerdict>;
  /** Why the start with the present file failed; `loaded` is then the configuration before it. */
  readonly failure?: ConfigProblem;
}

/** The configuration of a daemon. Others may change its file, too. */
export interface FollowedConfig extends ConfigAccess, FollowedFile {}

/**
 * Returns access to the configuration of a daemon, whether it is running or not. The file is read again each time,
 * because a person may edit it, too.
 */
export function createConfigAccess(options: ConfigAccessOptions): FollowedConfig {
  const { input } = options;
  const file = configFileOf(input) ?? '';
  const previousFile = `${file}.previous`;
  /** What the daemon runs with: live keys follow the file, all others only after a restart. */
  let inForce = options.loaded;
  let standing: ConfigStanding = {
    mistakes: options.failure === undefined ? [] : [options.failure],
    restartKeys: [],
    waiting: options.waitingRules?.copies ?? 0,
  };

  /** Returns `undefined` if the file cannot be read. Loading it reports why. */
  const read = (path: string): string | undefined => {
    if (file === '' || !existsSync(path)) return '';
    try {
      return input.readFile(path);
    } catch {
      return undefined;
    }
  };
  const isEmpty = (): boolean => isFileNamed(input) && (read(file) ?? '').trim() === '';
  const load = (text: string | undefined): LoadedConfig => {
    if (text === undefined || file === '') return loadChecked(input);
    return loadChecked({
      ...input,
      readFile: (path) => (path === file ? text : input.readFile(path)),
    });
  };
  /** An option that means the same as an edited key would hide the edit, so it is removed. */
  const edited = (text: string, edits: readonly ConfigEdit[]): string => {
    const kind = load(text).entries.find(({ key }) => key === 'registry.kind')?.value;
    const hiding = driverNames.some((name) => name === kind)
      ? edits.map(({ key }) => optionBefore(key)).filter((key) => key !== undefined)
      : [];
    return editedText(text, [...hiding.map((key) => ({ key, value: undefined })), ...edits]);
  };
  /** With a key to seal with, no secret is written as plain text. */
  const withSealed = (text: string): string => {
    if (input.sealing === undefined) return text;
    const secrets = load(text).entries.filter(({ value }) => value === redacted);
    return sealedText(
      text,
      secrets.map(({ key }) => key),
      input.sealing,
    );
  };
  const previousVersion = (): string | undefined => {
    const previous = existsSync(previousFile) ? read(previousFile) : undefined;
    return previous === undefined ? undefined : versionOf(previous);
  };

  const verdictOf = (after: LoadedConfig, edits: readonly ConfigEdit[]): ConfigVerdict => {
    const locked = after.entries.filter(
      ({ key, source }) => isLocked(source) && edits.some((edit) => edit.key === key),
    );
    const problems = [...(file === '' ? [noFile] : []), ...after.problems].map(mistakeOf);
    const changed = changedKeys(inForce, after);
    const areRulesOthers = changed.some((key) => key.startsWith('rules.'));
    return {
      problems: [
        ...locked.map(({ key, source }) => lockedMistake(key, sourceName(source))),
        ...problems,
      ],
      restartKeys: changed.filter((key) => !isLive(key)),
      losses:
        areRulesOthers && after.config !== undefined ? (options.losses?.(after.config) ?? []) : [],
    };
  };

  /** The edits that lead to another version. Hidden values are left out. */
  const editsTo = (after: LoadedConfig): readonly ConfigEdit[] => {
    const changed = new Set(changedKeys(load(read(file)), after));
    return after.entries.flatMap(({ key, value, source }) =>
      !changed.has(key) || value === redacted
        ? []
        : [{ key, value: source.kind === 'file' ? value : undefined }],
    );
  };

  const write = (before: string, candidate: string, after: LoadedConfig): void => {
    if (candidate !== before) {
      makeDirectory(dirname(file));
      replaceConfig(previousFile, withSealed(before), file);
      replaceConfig(file, candidate, file);
    }
    bringIntoForce(after);
  };
  const bringIntoForce = (after: LoadedConfig): void => {
    const live = changedKeys(inForce, after).some(isLive);
    inForce = withLive(inForce, after);
    standing = { mistakes: [], restartKeys: changedKeys(inForce, after), waiting: 0 };
    if (after.config === undefined) return;
    options.waitingRules?.applied(after);
    if (live) options.onApplied(after.config);
  };

  const take = (
    expectedVersion: string,
    candidateOf: (text: string) => string,
    edits: readonly ConfigEdit[],
    judged?: ConfigVerdict,
  ): ConfigOutcome => {
    const text = read(file);
    const version = versionOf(text ?? '');
    if (expectedVersion !== version) {
      throw new SyncerError('config.changed-meanwhile', {
        expected: expectedVersion,
        found: version,
      });
    }
    const candidate = text === undefined ? undefined : withSealed(candidateOf(text));
    const after = load(candidate);
    const verdict = judged ?? verdictOf(after, edits);
    if (text === undefined || candidate === undefined || verdict.problems.length > 0) {
      return { ...verdict, version };
    }
    write(text, candidate, after);
    return { ...verdict, version: versionOf(candidate) };
  };

  // The change that made the start fail is still in the file.
  if (options.failure !== undefined) {
    standing = { ...standing, restartKeys: changedKeys(inForce, load(read(file))) };
  }

  return {
    file,
    isUntaken: options.waitingRules?.isUnjudged === true,
    standing: () => standing,
    mayTake() {
      if (options.knowsLosses?.() !== false) return true;
      const after = load(read(file));
      return after.config === undefined || !changedKeys(inForce, after).some(isOfRules);
    },
    take() {
      const after = load(read(file));
      const problems = isEmpty() ? [emptied(file)] : after.problems;
      if (after.config === undefined || problems.length > 0) {
        standing = { ...standing, mistakes: problems };
        return standing;
      }
      const waiting = options.copiesAtStake?.(after.config) ?? 0;
      if (waiting > 0) {
        const others = changedKeys(inForce, after).filter((key) => !isLive(key));
        standing = { mistakes: [], restartKeys: others, waiting };
        options.waitingRules?.keep(inForce.entries, after.config, waiting);
      } else bringIntoForce(after);
      return standing;
    },
    view() {
      const text = read(file);
      const loaded = load(text);
      return {
        version: versionOf(text ?? ''),
        file,
        previousVersion: previousVersion(),
        secretsSealed:
          input.sealing !== undefined && text !== undefined && withSealed(text) === text,
        values: loaded.entries.map(({ key, value, effective, source, about }) => ({
          key,
          value: value === redacted ? '(hidden)' : value,
          source:
            source.kind === 'default' || source.kind === 'derived'
              ? source.kind
              : sourceName(source),
          locked: file === '' || isLocked(source),
          live: isLive(key),
          ...(effective === undefined ? {} : { effective }),
          ...(about === undefined ? {} : { about: textsOf(about) }),
        })),
      };
    },
    validate(edits) {
      const text = read(file);
      const after = load(text === undefined ? undefined : edited(text, edits));
      const verdict = verdictOf(after, edits);
      // Its settings are still in force.
      const isLost =
        edits.length === 0 &&
        isEmpty() &&
        inForce.entries.some(({ source }) => source.kind === 'file');
      return isLost ? { ...verdict, problems: [mistakeOf(emptied(file))] } : verdict;
    },
    async apply(expectedVersion, edits) {
      const judged = await options.judge?.(edits);
      return take(expectedVersion, (text) => edited(text, edits), edits, judged);
    },
    async rollBack(expectedVersion) {
      const previous = existsSync(previousFile) ? read(previousFile) : undefined;
      if (previous === undefined) {
        throw new SyncerError('config.changed-meanwhile', {
          expected: expectedVersion,
          found: 'none',
        });
      }
      const judged = await options.judge?.(editsTo(load(previous)));
      return take(expectedVersion, () => previous, [], judged);
    },
    parseRules(rules) {
      const parsed = loadRules(rules, 'rules');
      return parsed.ok ? parsed : { ok: false, problems: parsed.problems.map(mistakeOf) };
    },
  };
}

/** Returns what is in force after a change: only the live keys are those of `after`. */
function withLive(inForce: LoadedConfig, after: LoadedConfig): LoadedConfig {
  const changed = new Map(after.entries.map((entry) => [entry.key, entry]));
  const entries = inForce.entries.map((entry) =>
    isLive(entry.key) ? (changed.get(entry.key) ?? entry) : entry,
  );
  return { ...inForce, entries };
}

function isLocked({ kind }: LoadedConfig['entries'][number]['source']): boolean {
  return kind === 'flag' || kind === 'environment';
}

/** Returns the keys whose values differ. */
function changedKeys(before: LoadedConfig, after: LoadedConfig): readonly string[] {
  const old = new Map(before.entries.map((entry) => [entry.key, comparable(before, entry)]));
  return after.entries
    .filter((entry) => old.get(entry.key) !== comparable(after, entry))
    .map(({ key }) => key);
}

/** A secret is displayed as hidden, but compared by its value. */
function comparable(
  { config }: LoadedConfig,
  { key, value }: LoadedConfig['entries'][number],
): string | undefined {
  if (value !== redacted) return JSON.stringify(value);
  let found: unknown = config;
  for (const name of key.split('.')) {
    found = typeof found === 'object' && found !== null ? Reflect.get(found, name) : undefined;
  }
  return JSON.stringify(found);
}

function textsOf(about: LocalText): Readonly<Record<string, string>> {
  const chinese = about['zh-CN'];
  return { en: about.en, ...(chinese === undefined ? {} : { 'zh-CN': chinese }) };
}
