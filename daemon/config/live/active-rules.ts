// The rules that a daemon works with. They change when its own settings change, and when another replica changes the
// rules of the site. Settings that merely differ change nothing.

import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { Emitter } from '../../../proto/system/emitter.ts';
import type {
  ConfirmationReason,
  RuleSettings,
  RulesRecord,
  SiteRules,
} from '../../store/data-dir/rules-schema.ts';
import { isUnused } from '../../store/data-dir/files.ts';
import { writeJson } from '../../store/data-dir/json.ts';
import { outsidePlaces } from '../../store/data-dir/outside.ts';
import { outlineOf } from '../file-outline.ts';
import type { ConfigInput } from '../input.ts';
import type { ConfigEntry, LoadedConfig } from '../load.ts';
import {
  defaultRuleConfig,
  defaultRuleValues,
  differingKeys,
  exportKey,
  mayWiden,
  mergedList,
  mergedServe,
  parseRuleValues,
  pickValues,
  ruleValuesOf,
  serveKey,
  type RuleConfig,
  type RuleValues,
} from '../rule-values.ts';
import { keepLevels, newRulesRecord, readRulesRecord } from '../migration.ts';
import type { Config } from '../schema.ts';
import type { RulesStatus, RuleStep } from './types.ts';
import { ConfigFile } from './file.ts';
import { RulesCopy } from './rules-copy.ts';

/** What the settings of this syncer would change. */
export interface RuleChange {
  readonly settings: RuleSettings;
  /** The keys to change, with their new values. */
  readonly values: RuleValues;
  /** Why the other changed keys wait for a person. */
  readonly doubt: ConfirmationReason | undefined;
}

/** The other replicas (ha/site-rules.ts). */
export interface RuleSharing {
  /** Reads the rules of the site now. Rejects with `cluster.rules-unshared`. */
  refresh(): Promise<void>;
  /** Stores them in etcd. Rejects like `refresh`, or if another replica was faster. */
  publish(site: SiteRules): Promise<void>;
  status(): Pick<RulesStatus, 'otherFiles' | 'isUnreadable'>;
}

export interface ActiveRulesOptions {
  readonly node: string;
  /** The settings at the start. */
  readonly settings: RuleSettings;
  /** Without it, nothing is remembered. */
  readonly dataDir?: string;
  readonly copy?: RulesCopy;
  /** Called if the data directory cannot be written. */
  readonly unstored?: (error: unknown) => void;
}

export class ActiveRules {
  /** Whether a site has run in the data directory, but has left no usable record of its rules. */
  readonly isRebuilt: boolean;
  readonly #options: ActiveRulesOptions;
  readonly #changes = new Emitter();
  #record: RulesRecord;
  #config: RuleConfig;
  /** The settings as they were last read, whether they count or not. */
  #latest: RuleSettings;
  #sharing: RuleSharing | undefined;
  #isStarted = false;
  #exportTaken: RuleStep | undefined;
  #onExportTaken: ((step: RuleStep) => void) | undefined;

  constructor(options: ActiveRulesOptions) {
    const { dataDir, copy, settings } = options;
    const found = dataDir === undefined ? undefined : (readRulesRecord(dataDir) ?? copy?.read());
    const config = found && configOf(found);
    const isNew = dataDir === undefined || isUnused(dataDir);
    this.#options = options;
    this.#latest = settings;
    this.isRebuilt = !isNew && config === undefined;
    this.#record = found && config ? found : newRulesRecord(settings, dataDir);
    this.#config = config ?? configOf(this.#record) ?? defaultRuleConfig;
  }

  get config(): RuleConfig {
    return this.#config;
  }
  get values(): RuleValues {
    return this.#record.values;
  }
  /** The rules of the site as this syncer last knew them. */
  get site(): SiteRules | undefined {
    return this.#record.site;
  }
  /** `calls.serve` as the settings of this syncer have it. */
  get ownServe(): readonly string[] {
    return (this.#latest.values[serveKey] ?? []) as readonly string[];
  }
  /** Objects that are replaced whenever the rules, or the settings that were read, change. */
  get state(): readonly object[] {
    return [this.#record, this.#latest];
  }
  get isShared(): boolean {
    return this.#sharing !== undefined;
  }
  /** Whether the settings have a change that neither is in force nor waits for a person. */
  get isUnjudged(): boolean {
    return this.editedKeys(this.#latest).length > 0 && !this.#isPending(this.#latest);
  }
  /** The keys whose settings are overridden by a change elsewhere. */
  get overridden(): readonly string[] {
    return differingKeys(this.#record.settings.values, this.values);
  }

  status(): RulesStatus & { readonly waiting: number } {
    const { site } = this.#record;
    const pending = this.#isPending(this.#latest) ? this.#record.pending : undefined;
    const { node = '', withheld = [] } = site?.awaited ?? {};
    return {
      ...(this.#sharing?.status() ?? { otherFiles: [], isUnreadable: false }),
      waiting: pending?.copies ?? 0,
      doubt: pending?.doubt,
      overridden: this.overridden,
      changedAt: site?.node ?? '',
      withheld: withheld.length === 0 ? undefined : { node, count: withheld.length },
    };
  }

  onChange(listener: () => void): () => void {
    return this.#changes.on(listener);
  }

  shareWith(sharing: RuleSharing): void {
    this.#sharing = sharing;
  }

  /** Call it once this daemon holds the data directory. Otherwise a failed start would leave it without a record. */
  save(): void {
    this.#write();
  }

  /** Call it once this daemon has started. */
  started(): void {
    this.#isStarted = true;
    const { pending, ...record } = this.#record;
    if (this.editedKeys(this.#latest).length > 0) this.#store({ ...record, pending });
    else this.#store({ ...record, settings: this.#latest });
  }

  /** Learns of changes at other replicas that the next poll would bring. Rejects with `cluster.rules-unshared`. */
  async refresh(): Promise<void> {
    await this.#sharing?.refresh();
  }

  /** Notes the settings as they are now. */
  read(settings: RuleSettings): void {
    this.#latest = settings;
  }

  /** Whether a key has changed in the file since that was last read. */
  isUnread(entries: readonly ConfigEntry[], key: string): boolean {
    return differingKeys(ruleValuesOf(entries), this.#latest.values).includes(key);
  }

  /** Returns the keys in which these settings differ from those that were last accepted. */
  editedKeys(settings: RuleSettings): readonly string[] {
    return differingKeys(this.#record.settings.values, settings.values);
  }

  /** Returns what these settings change. For the `ordered` keys, a person wants exactly their values. */
  changeOf(settings: RuleSettings, ordered: readonly string[] = []): RuleChange {
    const base = this.#record.settings.values;
    const values = { ...pickValues(settings.values, ordered) };
    let doubt: ConfirmationReason | undefined;
    for (const key of this.editedKeys(settings).filter((one) => !ordered.includes(one))) {
      if (key === serveKey) {
        const { value, widens } = mergedServe(base[key], settings.values[key], this.values[key]);
        const found = widens ? this.#doubtOf(settings, key) : undefined;
        if (found === undefined) values[key] = value;
        doubt ??= found;
        continue;
      }
      const merged = mergedList(base[key], settings.values[key], this.values[key]);
      const found =
        merged === undefined
          ? 'conflict'
          : mayWiden(this.values[key] ?? defaultRuleValues[key], merged)
            ? this.#doubtOf(settings, key)
            : undefined;
      if (found === undefined) values[key] = merged;
      doubt ??= found;
    }
    return { settings, values, doubt };
  }

  /** Returns the rules as they would be after a change. */
  configAfter({ values }: Pick<RuleChange, 'values'>): RuleConfig {
    return configOf(this.#after(values)) ?? this.#config;
  }

  /** Brings a change into force. At a replica, it is stored in etcd first; if that fails, nothing changes. */
  async commit(change: RuleChange): Promise<void> {
    const { site } = this.#after(change.values);
    if (site !== undefined && site !== this.site) await this.#sharing?.publish(site);
    this.#accept(change, this.#sharing === undefined ? this.#after(change.values) : this.#record);
  }

  /** Lets a change wait for a person, also across a restart, because it would remove this many copies. */
  hold({ settings, doubt }: RuleChange, copies: number): void {
    this.#store({ ...this.#record, pending: { values: settings.values, copies, doubt } });
  }

  /**
   * Applies export rules that were changed while no daemon ran, without asking what they remove: what they hide must
   * not reach a site that connects before that is known. `calls.serve` is as urgent.
   */
  async takeExport(): Promise<void> {
    if (!this.isUnjudged) return;
    const settings = this.#latest;
    const { values } = this.changeOf(settings);
    const urgent = exportKey in values ? [exportKey, serveKey] : [serveKey];
    const keys = urgent.filter((key) => key in values);
    if (keys.length === 0) return;
    const [before, taken] = [this.values, pickValues(values, keys)];
    await this.commit({ settings, values: taken, doubt: undefined });
    this.#exportTaken = { before, after: { ...before, ...taken } };
    this.#onExportTaken?.(this.#exportTaken);
  }

  /** Reports the change of `takeExport`, also if that was made already. */
  onExportTaken(listener: (step: RuleStep) => void): void {
    this.#onExportTaken = listener;
    if (this.#exportTaken !== undefined) listener(this.#exportTaken);
  }

  /** Takes over the rules of the site. Returns false if this version cannot read them. */
  adopt(site: SiteRules): boolean {
    if (isDeepStrictEqual(site, this.site)) return true;
    const { pending, ...record } = this.#record;
    // What waits is judged again if the change may have settled it.
    const isSettled =
      pending?.doubt === 'conflict' ||
      (pending?.values !== undefined && differingKeys(pending.values, site.values).length === 0);
    return this.#store({ ...record, values: site.values, site, ...(!isSettled && { pending }) });
  }

  #isPending({ values }: RuleSettings): boolean {
    const { pending } = this.#record;
    return pending !== undefined && differingKeys(pending.values ?? values, values).length === 0;
  }

  #doubtOf(settings: RuleSettings, key: string): ConfirmationReason | undefined {
    const { settings: before, pending } = this.#record;
    // Writing the file for another reason confirms nothing.
    const isSame = isDeepStrictEqual(pending?.values?.[key], settings.values[key]);
    if (pending?.doubt !== undefined && pending.doubt !== 'conflict' && isSame)
      return pending.doubt;
    if (before.outline.length > 0 && settings.outline.length === 0) return 'lost';
    const isOlder = settings.file === before.file && settings.modifiedMs < before.modifiedMs;
    return isOlder ? 'older' : undefined;
  }

  /** Returns the record with changed values, as the next revision if they belong to a site. */
  #after(changed: RuleValues): RulesRecord {
    const { site } = this.#record;
    const values = { ...this.values, ...changed };
    // Whoever sets the export rules no longer waits for those of a former leader.
    const isReleased = exportKey in changed && (site?.awaited?.withheld ?? []).length > 0;
    const keys = differingKeys(this.values, values);
    if (site === undefined || (keys.length === 0 && !isReleased))
      return { ...this.#record, values };
    const { awaited, ...rest } = site;
    const next: SiteRules = {
      ...rest,
      values,
      revision: site.revision + 1,
      node: this.#options.node,
      decided: [...new Set([...site.decided, ...keys])],
      ...(awaited && { awaited: isReleased ? { ...awaited, withheld: [] } : awaited }),
    };
    return { ...this.#record, values, site: next };
  }

  /** Notes that the settings of the changed keys are accounted for. */
  #accept(
    { settings, values, doubt }: RuleChange,
    { pending: _over, ...record }: RulesRecord,
  ): void {
    const before = record.settings;
    const open = this.editedKeys(settings).filter((key) => !(key in values));
    const accepted = { ...settings.values, ...pickValues(before.values, open) };
    this.#store({
      ...record,
      settings: open.length === 0 ? settings : { ...before, values: accepted },
      ...(doubt && { pending: { values: settings.values, copies: 0, doubt } }),
    });
  }

  /** Returns false, and changes nothing, if the rules are invalid. */
  #store(record: RulesRecord): boolean {
    const config = configOf(record);
    if (config === undefined) return false;
    this.#record = keepLevels(record, this.#record);
    if (this.#isStarted) this.#write();
    if (!isDeepStrictEqual(config, this.#config)) {
      this.#config = config;
      this.#changes.emit();
    }
    return true;
  }

  #write(): void {
    const { dataDir, copy, unstored } = this.#options;
    const isInSettings =
      differingKeys(this.#latest.values, this.values).length === 0 &&
      (this.site?.awaited?.withheld ?? []).length === 0;
    if (isInSettings) copy?.remove();
    else copy?.write(this.#record);
    try {
      if (dataDir !== undefined) writeJson(dataDir, 'rules-in-force.json', this.#record);
    } catch (error) {
      // The change itself is in the configuration file or in etcd, and the next start finds it there.
      unstored?.(error);
    }
  }
}

export interface RulesStart {
  readonly input: ConfigInput;
  readonly loaded: LoadedConfig;
  readonly config: Config;
}

/** Returns the rules that a daemon starts with. A replica applies changed export rules once it reaches etcd. */
export async function openRules(
  start: RulesStart,
  unstored: (error: unknown) => void,
): Promise<ActiveRules> {
  const { node, dataDir, mode, clusterName } = start.config;
  const file = new ConfigFile(start.input);
  const settings = ruleSettingsOf(start.loaded, file.path, file.read() ?? '');
  const configured = start.loaded.entries.find(({ key }) => key === 'clusterName')?.value;
  const names = [clusterName, ...(typeof configured === 'string' ? [configured] : [])];
  const copy = new RulesCopy(outsidePlaces(dataDir, file.path), names);
  const rules = new ActiveRules({ node, dataDir, copy, settings, unstored });
  if (mode === 'single') await rules.takeExport();
  return rules;
}

/** Returns the rules in a configuration that was loaded from `file` with this `text`. */
export function ruleSettingsOf(
  { entries }: LoadedConfig,
  file: string,
  text: string,
): RuleSettings {
  return {
    values: ruleValuesOf(entries),
    file,
    modifiedMs: text === '' ? 0 : (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0),
    outline: outlineOf(text),
    keys: entries.flatMap(({ key, source }) => (source.kind === 'file' ? key : [])),
  };
}

function configOf({ values, site }: RulesRecord): RuleConfig | undefined {
  const config = parseRuleValues(values);
  const withheld = site?.awaited?.withheld ?? [];
  if (config === undefined || withheld.length === 0) return config;
  // Unnamed rules are known by their position in the configuration.
  const own = config.rules.export.map((rule, at) => ({ name: `${exportKey}[${at}]`, ...rule }));
  const exporting = [...(withheld as typeof own), ...own];
  return { ...config, rules: { ...config.rules, export: exporting } };
}
