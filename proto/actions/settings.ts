// Changes settings, at all syncers of a site that need the change (settings-plan.ts).

import { listOf } from '../control/held-facts.ts';
import { errorMessage } from '../error-message.ts';
import { describeError, isErrorCode, type SyncerError } from '../errors.ts';
import type { ApplyConfigResponse } from '../gen/syncer/control/v1/control.ts';
import type { AddressCheck } from '../gen/syncer/control/v1/settings.ts';
import { pagePathOf } from '../text/registry-address.ts';
import type { Translate } from '../text/translate.ts';
import { codeOf, defineAction, type Report, type Site, type Summary } from './action.ts';
import { reachOf, type Reach } from './obstacles.ts';
import { amountsOf, describeConsequences, problemLines } from './settings-effects.ts';
import {
  entriesOf,
  leftReasons,
  lostRules,
  planSettings,
  type Machine,
  type SettingsChange,
  type SettingsPlan,
} from './settings-plan.ts';
import { nodesOf } from './syncers.ts';

interface Wording {
  /** Nothing is written where every value is in force already. */
  readonly skipsSame?: boolean;
  /** Puts a value, or one rule of a list, into words. `json` is `undefined` for the default. */
  readonly format?: (key: string, json: string | undefined) => string;
  /** Of the key, if only one changes. */
  readonly label?: string;
}

export interface SettingsResult extends ApplyConfigResponse {
  readonly changed: string[];
  /** The syncers of `left` and `failed`. */
  readonly missing: string[];
  readonly left: SettingsPlan['left'];
  /** The further syncers whose request has failed. */
  readonly failed: readonly { readonly node: string; readonly why: (t: Translate) => string }[];
}

/** What all actions on settings have in common. */
export const writing = {
  method: 'applyConfig',
  asks: true,
  effects: amountsOf,
  reach: reachOfSettings,
  apply: applySettings,
  report: (result: SettingsResult, t: Translate) =>
    reportOf(result, t, t('ui.many.setting.done', { restart: result.restartKeys.length > 0 })),
} as const;

/** A rollback, and rules that wait in the file, have no `effects`. */
function reachOfSettings({ effects, losses, machines: [{ verdict }] }: SettingsPlan): Reach {
  if (effects !== undefined) return reachOf(effects);
  const changes = (list: string): boolean => verdict.values.some(({ key }) => key.startsWith(list));
  const origins = losses.map(({ cluster }) => cluster);
  return {
    to: changes('rules.export') || origins.includes('') ? 'all' : [],
    of: changes('rules.import') ? 'all' : origins,
  };
}

export function reportOf(result: SettingsResult, t: Translate, done: string): Report {
  const { problems, missing } = result;
  if (problems.length > 0) return { lines: problemLines(problems, t), isIncomplete: true };
  return { lines: [done, ...syncerLines(result, t)], isIncomplete: missing.length > 0 };
}

export const changeSettings = (change: SettingsChange & Wording) =>
  defineAction<SettingsPlan, SettingsResult>({
    ...writing,
    heading: (t) => ({
      title: change.label
        ? t('ui.many.setting.title', { label: change.label })
        : t('ui.settings.apply-title', { count: change.changes.length }),
      verb: t('ui.settings.apply'),
    }),
    plan: (site) => planSettings(site, change),
    describe: (plan, t) => describeSettings(plan, t, change),
  });

export function describeSettings(
  plan: SettingsPlan,
  t: Translate,
  { skipsSame = false, format = (_key, json = '–') => json }: Wording = {},
): Summary {
  const { machines, left } = plan;
  const [{ config, verdict, changes }] = machines;
  const isSeveral = machines.length + Object.values(left).flat().length > 1;
  const at = (node: string) => (text: string) =>
    isSeveral ? t('action.labelled', { label: node, text }) : text;
  const problems = machines.flatMap((one) =>
    problemLines(one.verdict.problems, t).map(at(one.node)),
  );
  if (problems.length > 0) return { lines: problems, kind: 'refused' };
  if (skipsSame && machines.every(hasValues))
    return { lines: [t('ui.many.setting.same')], kind: 'skipped' };
  const checks = (isFailed: boolean): readonly string[] =>
    machines.flatMap(({ node, verdict: { trial, own } }) =>
      ((trial ?? own)?.checks ?? [])
        .filter(({ result }) => (result === 'failed') === isFailed)
        .map((check) => at(node)(checkText(check, t))),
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
}

async function applySettings(site: Site, plan: SettingsPlan): Promise<SettingsResult> {
  const { machines, backTo, overwrite } = plan;
  const [first, ...others] = machines;
  const send = ({ daemon, changes, config: { version: expectedVersion } }: Machine) =>
    backTo === undefined
      ? daemon.applyConfig({ expectedVersion, changes, ...(overwrite && { overwrite }) })
      : daemon.rollBackConfig({ expectedVersion, backTo });
  const answer = await send(first);
  if (answer.problems.length > 0)
    return { ...answer, changed: [], missing: [], left: {}, failed: [] };
  const changed = [first.node];
  const failed: SettingsResult['failed'][number][] = [];
  // The first syncer has the change, so a failure here is only reported.
  for (const machine of others) {
    const { node } = machine;
    try {
      const { problems } = await send(machine);
      if (problems.length === 0) changed.push(node);
      else failed.push({ node, why: (t) => problemLines(problems, t).join(' ') });
    } catch (error) {
      failed.push({ node, why: (t) => errorText(error, t) });
    }
  }
  // With one site, a key of a machine means the syncer that answers.
  const left = { ...plan.left, ...(site.rank === undefined && { 'own-keys': [] }) };
  const missing = [...new Set([...nodesOf(failed), ...Object.values(left).flat()])];
  return { ...answer, changed, missing, left, failed };
}

/** In the window, the error of a request is no `SyncerError`, but has its fields. */
function errorText(error: unknown, t: Translate): string {
  const isKnown = isErrorCode(codeOf(error) ?? '');
  return isKnown ? describeError(error as SyncerError, t).text : errorMessage(error);
}

/** At a site of several syncers: which have the change, which have not, and why. */
export function syncerLines(
  { changed, missing, left, failed }: SettingsResult,
  t: Translate,
): readonly string[] {
  if (changed.length + missing.length <= 1) return [];
  return [
    t('action.settings.done', { nodes: listOf(changed, t) }),
    ...(missing.length > 0 ? [t('action.left', { nodes: listOf(missing, t) })] : []),
    ...leftLines(left, t),
    ...failed.map(({ node, why }) => t('action.labelled', { label: node, text: why(t) })),
  ];
}

function leftLines(left: SettingsPlan['left'], t: Translate): readonly string[] {
  return leftReasons.flatMap((why) =>
    left[why]?.length ? t(`action.settings.${why}`, { nodes: listOf(left[why], t) }) : [],
  );
}

function hasValues({ config, changes }: Machine): boolean {
  return changes.every(({ key, valueJson }) => {
    const [entry] = entriesOf(config, key);
    return entry?.field?.secret !== true && entry?.valueJson === valueJson;
  });
}

function checkText(check: AddressCheck, t: Translate): string {
  const text = t('remote.check', { ...check });
  const [first = ''] = check.address.split(', ');
  const page = check.detail.includes('HTTP 404') ? pagePathOf(first) : undefined;
  return page === undefined ? text : `${text}. ${t('doctor.remedy.registry-path', page)}`;
}
