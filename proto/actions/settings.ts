// Changes settings. The keys of a site go to each of its syncers, and those of a machine only to the first.

import { listOf } from '../control/held-facts.ts';
import { SyncerError } from '../errors.ts';
import type {
  ApplyConfigResponse,
  ConfigChange,
  ConfigState,
  ValidateConfigResponse,
} from '../gen/syncer/control/v1/control.ts';
import { fingerprint, isRecord } from '../rules/pairing.ts';
import { isLoginKey, isSiteKey } from '../setup/site-keys.ts';
import type { Translate } from '../text/translate.ts';
import { codeOf, defineAction, type Daemon, type Site } from './action.ts';
import {
  amountsOf,
  describeConsequences,
  problemLines,
  type Consequences,
} from './settings-effects.ts';
import { nodesOf, syncersOf } from './syncers.ts';

export interface SettingsChange {
  /** None: the rules that wait for a person come into force. */
  readonly changes: ConfigChange[];
  /** Of the first syncer. By default, the version that the plan has read. */
  readonly expectedVersion?: string | undefined;
  /** Has each machine try the addresses that are new. */
  readonly withChecks?: boolean;
  /** Nothing is written where every value is in force already. */
  readonly skipsSame?: boolean;
  /** Puts a value, or one rule of a list, into words. `json` is `undefined` for the default. */
  readonly format?: (key: string, json: string | undefined) => string;
  /** Of the key, if only one changes. */
  readonly label?: string;
  /** Takes the place of `applyConfig` at the first syncer. */
  readonly send?: (machine: Machine, expectedVersion: string) => Promise<ApplyConfigResponse>;
}

export interface Machine {
  readonly node: string;
  readonly daemon: Daemon;
  readonly changes: ConfigChange[];
  readonly config: ConfigState;
  readonly verdict: ValidateConfigResponse;
}

const reasons = ['unreached', 'withheld', 'own-keys', 'own-file'] as const;

export interface SettingsPlan extends Consequences {
  readonly machines: readonly [Machine, ...Machine[]];
  /** The syncers that do not get all of the change, by the reason. */
  readonly left: Readonly<Partial<Record<(typeof reasons)[number], readonly string[]>>>;
}

export interface SettingsResult extends ApplyConfigResponse {
  readonly changed: string[];
  readonly missing: string[];
  /** The further syncers that have the change, each with its new version. */
  readonly replicas: readonly { readonly daemon: Daemon; readonly version: string }[];
}

export function changeSettings(change: SettingsChange) {
  const { changes, format = (_key, json = '–') => json } = change;
  return defineAction({
    method: 'applyConfig',
    asks: true,
    heading: (t) => ({
      title: change.label
        ? t('ui.many.setting.title', { label: change.label })
        : t('ui.settings.apply-title', { count: changes.length }),
      verb: t('ui.settings.apply'),
    }),
    plan: (site: Site) => planSettings(site, change),
    describe(plan, t) {
      const { machines, left } = plan;
      const [{ config, verdict }] = machines;
      const isSeveral = machines.length + Object.values(left).flat().length > 1;
      const at = (node: string) => (text: string) =>
        isSeveral ? t('action.labelled', { label: node, text }) : text;
      const problems = machines.flatMap((one) =>
        problemLines(one.verdict.problems, t).map(at(one.node)),
      );
      if (problems.length > 0) return { lines: problems, kind: 'refused' };
      if (change.skipsSame === true && machines.every(hasValues))
        return { lines: [t('ui.many.setting.same')], kind: 'skipped' };
      const checks = (isFailed: boolean): readonly string[] =>
        machines.flatMap(({ node, verdict: { trial, own } }) =>
          ((trial ?? own)?.checks ?? [])
            .filter(({ result }) => (result === 'failed') === isFailed)
            .map((check) => at(node)(t('remote.check', { ...check }))),
        );
      const { lines, warnings, ...rest } = describeConsequences(plan, t);
      // A list of rules is too long for a line, and the warnings say what it loses.
      const plain = changes.filter(({ key }) => !/^rules(?:\.(?:ex|im)port)?$/.test(key));
      const values = plain.map(({ key, valueJson }) => {
        const before = entriesOf(config, key)[0]?.valueJson;
        return `${format(key, before)} → ${format(key, valueJson)}`;
      });
      const lost = lostRules(config, changes).map(({ key, json }) => format(key, json));
      const harm = plan.losses.length > 0 ? undefined : 'harmless';
      return {
        ...rest,
        lines: [...values, ...lines],
        notes: [
          ...checks(false),
          ...(isSeveral ? [t('action.settings.at', { nodes: listOf(nodesOf(machines), t) })] : []),
          ...(verdict.trial ? [t('remote.trial', { seconds: verdict.trial.seconds })] : []),
        ],
        warnings: [
          ...checks(true),
          ...(lost.length > 0
            ? [
                t('action.rules.lost', {
                  site: plan.site,
                  count: lost.length,
                  rules: listOf(lost, t),
                }),
              ]
            : []),
          ...warnings,
          ...leftLines(left, t),
        ],
        kind: checks(true).length > 0 ? 'risky' : harm,
      };
    },
    effects: amountsOf,
    async apply(site, { machines: [first, ...others], left }): Promise<SettingsResult> {
      const send = ({ daemon, changes: own }: Machine, expectedVersion: string) =>
        daemon.applyConfig({ expectedVersion, changes: own });
      const answer = await (change.send ?? send)(
        first,
        change.expectedVersion ?? first.config.version,
      );
      const changed = answer.problems.length === 0 ? [first.node] : [];
      const replicas: { daemon: Daemon; version: string }[] = [];
      for (const machine of changed.length > 0 ? others : []) {
        // The first syncer has the change, so a failure here is reported with the nodes that are left.
        const applied = await send(machine, machine.config.version).catch(() => undefined);
        if (applied?.problems.length !== 0) continue;
        changed.push(machine.node);
        replicas.push({ daemon: machine.daemon, version: applied.version });
      }
      const failed = nodesOf(others).filter((node) => !changed.includes(node));
      // With one site, a key of a machine means the syncer that answers.
      const counted = reasons.filter((why) => why !== 'own-keys' || site.rank !== undefined);
      const missing = [...new Set([...failed, ...counted.flatMap((why) => left[why] ?? [])])];
      return { ...answer, changed, missing, replicas };
    },
    report({ problems, restartKeys, changed, missing }, t) {
      if (problems.length > 0) return { lines: problemLines(problems, t), isIncomplete: true };
      const isSeveral = changed.length + missing.length > 1;
      return {
        lines: [
          t('ui.many.setting.done', { restart: restartKeys.length > 0 }),
          ...(isSeveral ? [t('action.settings.done', { nodes: listOf(changed, t) })] : []),
          ...(missing.length > 0 ? [t('action.left', { nodes: listOf(missing, t) })] : []),
        ],
        isIncomplete: missing.length > 0,
      };
    },
  });
}

async function planSettings(site: Site, change: SettingsChange): Promise<SettingsPlan> {
  const { changes, withChecks = false } = change;
  const all = await syncersOf(site);
  const config = await (all[0].daemon ?? site.daemon).config({});
  // Replicas share their rules through etcd.
  const isShared = (key: string): boolean =>
    key !== 'log.level' && entriesOf(config, key).every(({ live }) => live);
  const own = changes.filter(({ key }) => !isShared(key));
  const ofSite = own.filter(({ key }) => isSiteKey(key));
  // A manager that has invited a replica may be the one who runs it.
  const isSecret = all.length > 1 && changes.some((one) => hasSecret(config, one));
  const { true: allowed = [], false: withheld = [] } = Object.groupBy(all, ({ node }) =>
    String(!isSecret || (site.replicas?.trusted?.includes(node) ?? true)),
  );
  const [first, ...others] = allowed.flatMap(({ node, daemon }) =>
    daemon ? { node, daemon } : [],
  );
  if (first === undefined)
    throw new SyncerError('manage.secret-withheld', { site: site.name, node: all[0].node });
  const ask = async (syncer: typeof first, some: ConfigChange[]): Promise<Machine> => ({
    ...syncer,
    changes: some,
    config: syncer.node === all[0].node ? config : await syncer.daemon.config({}),
    verdict: await syncer.daemon.validateConfig({ changes: some, withChecks, withValues: true }),
  });
  const machines = await Promise.all([
    ask(first, changes),
    ...(ofSite.length > 0 ? others.map((one) => ask(one, ofSite)) : []),
  ]);
  const [{ verdict }] = machines;
  const rules = verdict.problems.length > 0 ? undefined : rulesAfter(config, changes);
  const preview = rules && (await first.daemon.previewRules({ rules }).catch(withoutPreview));
  const needed = (syncers: readonly { node: string }[]) =>
    ofSite.length > 0 ? nodesOf(syncers) : [];
  return {
    site: site.name,
    machines,
    losses: verdict.losses,
    effects: preview ? preview.effects : undefined,
    changesImport: changes.some(({ key }) => key !== 'rules.export'),
    left: {
      unreached: needed(allowed.filter(({ daemon }) => !daemon)),
      withheld: needed(withheld),
      'own-keys':
        own.length > ofSite.length ? nodesOf(all).filter((one) => one !== first.node) : [],
    },
  };
}

/** A daemon that is down has no preview. */
function withoutPreview(error: unknown): undefined {
  if (codeOf(error) !== 'control.not-running') throw error;
}

function leftLines(left: SettingsPlan['left'], t: Translate): readonly string[] {
  return reasons.flatMap((why) =>
    left[why]?.length ? t(`action.settings.${why}`, { nodes: listOf(left[why], t) }) : [],
  );
}

/** A change may name a section, or a part of an entry. */
function entriesOf({ entries, driverOptions }: ConfigState, key: string) {
  const all = [...driverOptions, ...entries];
  const within = all.filter((entry) => `${entry.key}.`.startsWith(`${key}.`));
  return within.length > 0 ? within : all.filter((entry) => key.startsWith(`${entry.key}.`));
}

function hasSecret(config: ConfigState, { key, valueJson }: ConfigChange): boolean {
  if (valueJson === undefined) return false;
  // An address may have a login, and nobody knows the options of an external driver.
  if (isLoginKey(key) || (key.endsWith('addresses') && /[@?]/.test(valueJson))) return true;
  return entriesOf(config, key).some(({ field }) => field?.secret !== false);
}

function hasValues({ config, changes }: Machine): boolean {
  return changes.every(({ key, valueJson }) => {
    const [entry] = entriesOf(config, key);
    return entry?.field?.secret !== true && entry?.valueJson === valueJson;
  });
}

/** Returns the keys below `rules` with their values, after these changes. */
function ruleValues({ entries }: ConfigState, changes: readonly ConfigChange[]) {
  let values: Record<string, unknown> = {};
  for (const { key, valueJson = 'null' } of [...entries, ...changes]) {
    const [section, name] = key.split(/\.(.*)/);
    if (section !== 'rules') continue;
    const value: unknown = JSON.parse(valueJson) ?? undefined;
    if (name !== undefined) values[name] = value;
    else values = isRecord(value) ? { ...value } : {};
  }
  return values;
}

/** Returns the text of the rules afterwards, if they change. */
function rulesAfter(config: ConfigState, changes: readonly ConfigChange[]): string | undefined {
  const isOfRules = changes.some(({ key }) => /^rules(?:\.\w+)?$/.test(key));
  return isOfRules ? JSON.stringify({ rules: ruleValues(config, changes) }) : undefined;
}

function lostRules(config: ConfigState, changes: readonly ConfigChange[]) {
  const [before, after] = [ruleValues(config, []), ruleValues(config, changes)];
  return ['export', 'import'].flatMap((direction) => {
    const kept = new Set([after[direction] ?? []].flat().map(fingerprint));
    return [before[direction] ?? []]
      .flat()
      .filter((rule) => !kept.has(fingerprint(rule)))
      .map((rule) => ({ key: `rules.${direction}[]`, json: JSON.stringify(rule) }));
  });
}
