// The configuration file and its previous version, as texts. It is read again each time, because a person may edit it.

import { existsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { pause } from '../../support/steps.ts';
import { isBlank } from '../file-outline.ts';
import type { ConfigInput } from '../input.ts';
import { isLongText, readYaml } from '../layers.ts';
import { configFileOf, loadConfig, type LoadedConfig } from '../load.ts';
import { redacted } from '../../../proto/text/redact.ts';
import { defaultRuleValues, differingKeys } from '../rule-values.ts';
import { readRulesRecord } from '../migration.ts';
import { optionBefore } from '../typed-value.ts';
import type { ConfigEdit } from './types.ts';
import { driverNames } from '../../registry/driver-names.ts';
import { makeDirectory } from '../../../proto/system/make-directory.ts';
import { editsOfWrittenAddress, withPlainAddress } from './address-edits.ts';
import { editedText, sealedText, versionOf } from './edit.ts';
import { replaceConfig } from './replace.ts';

export class ConfigFile {
  /** Empty if there is none. */
  readonly path: string;
  readonly #input: ConfigInput;
  readonly #load: (input: ConfigInput) => LoadedConfig;

  constructor(input: ConfigInput, load = loadConfig) {
    this.#load = load;
    this.#input = input;
    this.path = configFileOf(input) ?? '';
  }

  get previousPath(): string {
    return `${this.path}.previous`;
  }

  /** Returns `undefined` if the file cannot be read. Loading it reports why. */
  read(path = this.path): string | undefined {
    if (this.path === '') return '';
    try {
      // `existsSync` would also deny a file in a directory that this user may not enter.
      if (statSync(path, { throwIfNoEntry: false }) === undefined) return '';
      return this.#input.readFile(path);
    } catch {
      return undefined;
    }
  }

  /** Returns the version before the last change, if there is one. */
  previous(): string | undefined {
    const path = this.previousPath;
    const text = existsSync(path) ? this.read(path) : undefined;
    // Going back to no settings is deliberate, and must not look like a file that lost its content.
    return text !== undefined && isBlank(text) ? `${text}{}\n` : text;
  }

  /** Salted, because a viewer knows most of the text, and could try passwords against its hash. */
  versionOf(text: string): string {
    return versionOf((this.#input.machine.id ?? '') + text);
  }

  /** Loads the configuration as if the file had this text. */
  load(text: string | undefined): LoadedConfig {
    const input = this.#input;
    if (text === undefined || this.path === '') return this.#load(input);
    return this.#load({
      ...input,
      readFile: (path) => (path === this.path ? text : input.readFile(path)),
    });
  }

  edited(text: string, edits: readonly ConfigEdit[]): string {
    if (edits.length === 0) return text;
    const loaded = this.load(text);
    const kind = loaded.entries.find(({ key }) => key === 'registry.kind')?.value;
    // An option that means the same as an edited key would hide the edit, so it is removed.
    const hiding = driverNames.some((name) => name === kind)
      ? edits.map(({ key }) => optionBefore(key)).filter((key) => key !== undefined)
      : [];
    const removals = hiding.map((key) => ({ key, value: undefined }));
    const isOfRegistry = edits.some(({ key }) => key.startsWith('registry.'));
    const plain = editedText(text, isOfRegistry ? editsOfWrittenAddress(text, loaded) : []);
    return editedText(plain, [
      ...removals,
      ...this.#lostRules(loaded),
      ...withPlainAddress(edits, loaded),
    ]);
  }

  /** Parses what these edits need, with a pause after each text. It loads nothing that they name. */
  async prepare(edits: readonly ConfigEdit[]): Promise<void> {
    const text = this.read();
    if (text === undefined || !isLongText(text + JSON.stringify(edits))) return;
    readYaml(text, this.path);
    await pause();
    const candidate = this.edited(text, edits);
    await pause();
    readYaml(candidate, this.path);
    await pause();
  }

  /** With a key to seal with, no secret is written as plain text. */
  sealed(text: string): string {
    const { sealing } = this.#input;
    if (sealing === undefined) return text;
    const loaded = this.load(text);
    const secrets = loaded.entries.filter(({ value }) => value === redacted);
    const keys = secrets.map(({ key }) => key);
    const hasLogin = keys.some((key) => key.startsWith('registry.credentials.'));
    const plain = editedText(text, hasLogin ? editsOfWrittenAddress(text, loaded) : []);
    return sealedText(plain, keys, sealing);
  }

  isSealed(text: string | undefined): boolean {
    return this.#input.sealing !== undefined && text !== undefined && this.sealed(text) === text;
  }

  /** Throws `settings.unwritable`. */
  write(text: string, previous: string): void {
    makeDirectory(dirname(this.path));
    replaceConfig(this.previousPath, this.sealed(previous), this.path);
    replaceConfig(this.path, text, this.path);
  }

  /** An edit makes a damaged file valid again, so it has to bring back the rules that the file has lost. */
  #lostRules({ problems, entries }: LoadedConfig): readonly ConfigEdit[] {
    if (!problems.some(({ code }) => code === 'config.damaged')) return [];
    const dataDir = String(entries.find(({ key }) => key === 'dataDir')?.value);
    const values = readRulesRecord(dataDir)?.settings.values ?? defaultRuleValues;
    return differingKeys(values, defaultRuleValues).map((key) => ({ key, value: values[key] }));
  }
}
