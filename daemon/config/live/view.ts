// The configuration as clients see it: each key with its value and source, and the version of the whole.

import { redacted } from '../../../proto/text/redact.ts';
import type { LocalText } from '../../registry/plugin/definition.ts';
import { withLastResults } from '../../support/memoised.ts';
import { sourceName } from '../problems.ts';
import { defaultRuleValues, differingKeys, pickValues, ruleValuesOf } from '../rule-values.ts';
import type { ActiveRules } from './active-rules.ts';
import { isLive, isLocked } from './diff.ts';
import { versionOf } from './edit.ts';
import type { ConfigFile } from './file.ts';
import type { ConfigInForce } from './in-force.ts';
import { rulesSection } from './rules-section.ts';
import type { ConfigView } from './types.ts';

export class ConfigViewer {
  readonly #file: ConfigFile;
  readonly #rules: ActiveRules;
  readonly #inForce: Pick<ConfigInForce, 'isFileUsed'>;
  /** Viewers ask often, and loading many rules takes long. */
  readonly #load = withLastResults(1, (text: string | undefined) => ({
    entries: this.#file.load(text).entries,
    isSealed: this.#file.isSealed(text),
  }));
  /** Gossip and the reports to managers ask every few seconds, and comparing many rules takes long. */
  readonly #view = withLastResults(
    1,
    (text: string | undefined, previous: string | undefined) => this.#viewOf(text, previous),
    (...texts) => [...texts, ...this.#rules.state, this.#rules.isShared, this.#inForce.isFileUsed],
  );
  #section: { key: string; text: string } | undefined;

  constructor(file: ConfigFile, rules: ActiveRules, inForce: Pick<ConfigInForce, 'isFileUsed'>) {
    this.#file = file;
    this.#rules = rules;
    this.#inForce = inForce;
  }

  /** The version also changes with the rules of the site, so that a page with outdated ones cannot overwrite them. */
  versionWith(text = ''): string {
    const { values, overridden } = this.#rules;
    const ofFile = this.#file.versionOf(text);
    if (overridden.length === 0) return ofFile;
    return `${ofFile}-${versionOf(JSON.stringify(pickValues(values, overridden)))}`;
  }

  /** Returns the same object until the file or the rules change. */
  view(): ConfigView {
    return this.#view(this.#file.read(), this.#file.previous());
  }

  #viewOf(text: string | undefined, previous: string | undefined): ConfigView {
    const [file, rules] = [this.#file, this.#rules];
    const { entries, isSealed } = this.#load(text);
    // Rules that wait for a decision about their removals are shown as the file has them.
    const isJudged = rules.status().waiting === 0 && !rules.isUnjudged;
    const unused = isJudged ? differingKeys(ruleValuesOf(entries), rules.values) : rules.overridden;
    const isUnread = (key: string): boolean =>
      this.#inForce.isFileUsed && rules.isUnread(entries, key);
    return {
      version: this.versionWith(text),
      file: file.path,
      previousVersion: previous === undefined ? undefined : file.versionOf(previous),
      secretsSealed: isSealed,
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
        ...(source.kind === 'derived' && { derivedFrom: source.from }),
        ...(effective === undefined ? {} : { effective }),
        ...(about === undefined ? {} : { about: textsOf(about) }),
      })),
    };
  }

  rulesText(): string {
    const { version, values } = this.view();
    // The version does not change while an edited file is being judged, but the values do.
    const key = `${version} ${JSON.stringify(values.map(({ source }) => source))}`;
    if (this.#section?.key !== key)
      this.#section = { key, text: rulesSection(this.#file.read() ?? '', values) };
    return this.#section.text;
  }
}

function textsOf(about: LocalText): Readonly<Record<string, string>> {
  const chinese = about['zh-CN'];
  return { en: about.en, ...(chinese === undefined ? {} : { 'zh-CN': chinese }) };
}
