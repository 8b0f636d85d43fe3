// `syncer config set`, `rollback` and `apply`. Without a daemon they change the file, which is how the desktop program repairs
// a daemon that cannot start.

import type { Action } from '../../../proto/actions/action.ts';
import type { SettingsPlan } from '../../../proto/actions/settings-plan.ts';
import {
  changeSettings,
  syncerLines,
  type SettingsResult,
} from '../../../proto/actions/settings.ts';
import { rollBack, undoChange } from '../../../proto/actions/undo.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import type { ApplyConfigResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import { reversed } from '../../../proto/rules/undo.ts';
import type { ActionCommand } from '../actions/action-command.ts';
import { runAction } from '../actions/run-action.ts';
import { textOption, type OptionValues } from '../command.ts';
import { printLosses } from './losses.ts';
import { errorsJson, printErrors } from '../problem-list.ts';
import { printValues, warnOfMissing } from '../recorded-change.ts';
import { printEffects } from '../rule-effects.ts';
import { changesOf, errorsFrom } from '../running-config.ts';
import type { Session } from '../session.ts';
import { editsFrom } from './assignments.ts';
import { settingsSite } from './settings-site.ts';

type SettingsCommand = ActionCommand<SettingsPlan, SettingsResult>;

export function setOf(
  session: Session,
  args: readonly string[],
  given: OptionValues,
): SettingsCommand {
  const action = changeSettings({
    changes: changesOf(editsFrom(session, args, given)),
    expectedVersion: textOption(given, 'expect'),
    withChecks: session.target !== undefined,
  });
  return settingsCommand(session, action, given);
}

export async function rollBackOf(session: Session, given: OptionValues): Promise<SettingsCommand> {
  return typeof given.change === 'string'
    ? undoOf(session, given.change, given)
    : settingsCommand(session, rollBack(textOption(given, 'expect')), given);
}

async function undoOf(session: Session, id: string, given: OptionValues): Promise<SettingsCommand> {
  const client = await session.connect();
  const { entries, missingReplicas } = await client.call('listActivity', {
    cluster: '',
    service: '',
    instance: '',
    action: 'configured',
    beforeMs: (Number.parseInt(id, 36) || 0) + 1,
    limit: 20,
  });
  const { change, node } = entries.find((entry) => entry.change?.id === id) ?? {};
  if (change === undefined) {
    warnOfMissing(session, missingReplicas);
    throw new SyncerError('request.not-found', { kind: 'change', name: id });
  }
  return {
    ...settingsCommand(session, undoChange({ change, node }, textOption(given, 'expect')), given),
    planJson: ({ machines: [{ verdict, config, changes }], effects }, ok) => {
      const { values: _values, ...rest } = verdict;
      return { ok, ...rest, changes, effects, version: config.version };
    },
    printPlan({ effects, losses }) {
      printValues(session, reversed(change.values));
      if (effects === undefined) printLosses(session, losses);
      else printEffects(session, effects);
      session.line();
    },
  };
}

export function applyOf(session: Session, given: OptionValues): SettingsCommand {
  const action = changeSettings({ changes: [], overwrite: given.overwrite === true });
  return settingsCommand(session, action, given);
}

export async function runAtSettings(
  session: Session,
  command: SettingsCommand,
  given: OptionValues,
) {
  const { site, isRunning } = await settingsSite(session, given);
  // Only a daemon knows what a change removes. At its next start, it holds back rules that remove too much.
  return runAction(session, command, isRunning ? given : { ...given, yes: true }, site);
}

function settingsCommand(
  session: Session,
  action: Action<SettingsPlan, SettingsResult>,
  { dryRun }: OptionValues,
): SettingsCommand {
  const { t } = session;
  const jsonOf = ({ version, restartKeys, problems }: ApplyConfigResponse) => ({
    ok: problems.length === 0,
    version,
    restartKeys,
    problems: errorsJson(session, errorsFrom(session, problems)),
  });
  const verdictJson = ({ machines }: SettingsPlan) => {
    const { verdict, config } = machines.find(hasProblems) ?? machines[0];
    return { ...jsonOf({ ...verdict, version: config.version }), trial: verdict.trial };
  };
  const facts = ({ machines: [{ config }] }: SettingsPlan, restartKeys: readonly string[]) => ({
    file: config.file,
    count: restartKeys.length,
    keys: restartKeys.join(', '),
  });
  return {
    action,
    planJson: (plan, isDryRun) => ({
      ...verdictJson(plan),
      losses: plan.losses,
      ...(!isDryRun && { ok: false, restartKeys: [] }),
    }),
    resultJson: ({ changed, missing, ...answer }, { machines: [{ verdict }] }) => ({
      ...jsonOf(answer),
      ok: answer.problems.length + missing.length === 0,
      ...(changed.length + missing.length > 1 && { nodes: changed, left: missing }),
      trial: verdict.trial,
    }),
    printPlan(plan) {
      const [{ verdict }] = plan.machines;
      printValues(session, verdict.values);
      printLosses(session, plan.losses);
      if (dryRun === true)
        session.line(t('cli.say.config-dry-run', facts(plan, verdict.restartKeys)));
    },
    printResult(result, plan) {
      if (result.problems.length > 0) printErrors(session, errorsFrom(session, result.problems));
      else session.line(t('cli.say.config-set', facts(plan, result.restartKeys)));
      for (const text of syncerLines(result, t)) session.paragraph(text);
    },
    refuse(plan) {
      const { verdict } = plan.machines.find(hasProblems) ?? plan.machines[0];
      if (session.json) session.printJson(verdictJson(plan));
      else printErrors(session, errorsFrom(session, verdict.problems));
      return exitCodeOf(verdict);
    },
    failure: exitCodeOf,
  };
}

function hasProblems({ verdict }: SettingsPlan['machines'][number]): boolean {
  return verdict.problems.length > 0;
}

function exitCodeOf({ problems }: Pick<ApplyConfigResponse, 'problems'>): number {
  if (problems.length === 0) return exitCodes.failure;
  return problems.some(({ code }) => code === 'config.local-only')
    ? exitCodes.permission
    : exitCodes.config;
}
