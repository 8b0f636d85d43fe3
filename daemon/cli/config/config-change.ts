// `syncer config set`, `back` and `apply`. The running daemon judges a change, because it knows its flags and variables.
// Without one, the file is changed as it is: this is how the desktop program repairs a daemon that cannot start.

import {
  changeSettings,
  type SettingsChange,
  type SettingsPlan,
  type SettingsResult,
} from '../../../proto/actions/settings.ts';
import { isRemoved } from '../../../proto/actions/syncers.ts';
import { undoChange } from '../../../proto/actions/undo.ts';
import { exitCodes, SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type {
  ApplyConfigResponse,
  ValidateConfigResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { reversed } from '../../../proto/rules/undo.ts';
import { isSiteKey } from '../../../proto/setup/site-keys.ts';
import { refuse, viewApplyResult } from '../../api/control/config-view.ts';
import { editCountProblem, jsonLimitProblem } from '../../config/input-limits.ts';
import { retiredKeys } from '../../config/layers.ts';
import { lockedKeyError } from '../../config/live/errors.ts';
import type { ConfigEdit, ConfigResult } from '../../config/live/types.ts';
import { isOfRules } from '../../config/rule-values.ts';
import { actionCommand, type ActionCommand } from '../actions/action-command.ts';
import { atOneSite, runAction } from '../actions/run-action.ts';
import {
  dryRunOption,
  textOption,
  yesOption,
  type CommandSpec,
  type OptionSpec,
  type OptionValues,
} from '../command.ts';
import { configOptions } from '../config-options.ts';
import { canAsk } from '../confirm.ts';
import { printLosses } from '../losses.ts';
import { errorsJson, printErrors, printProblems } from '../problem-list.ts';
import { readGiven } from '../read-file.ts';
import { printValues, warnOfMissing } from '../recorded-change.ts';
import { printEffects } from '../rule-effects.ts';
import {
  changesOf,
  errorsFrom,
  fetchChangeVerdict,
  runningConfig,
  type RunningConfig,
} from '../running-config.ts';
import type { Session } from '../session.ts';
import { warnOfUnusedParameters } from '../unused-parameters.ts';
import { accessTo, sendConfirmed, viaDaemon } from './send-settings.ts';

const expectOption: OptionSpec = { flags: '--expect <version>', about: 'cli.option.expect' };

export const setCommand: CommandSpec = {
  name: 'set',
  oneDaemon: true,
  arguments: '[assignments...]',
  about: 'cli.about.config-set',
  examples: [
    'syncer config set --config syncer.yaml registry.addresses=http://10.0.0.1:30100',
    'syncer config set --config syncer.yaml guard.count=',
    'syncer config set --config syncer.yaml --changes changes.json',
  ],
  options: [
    ...configOptions,
    { flags: '--changes <file>', about: 'cli.option.changes' },
    expectOption,
    { flags: '--dry-run', about: 'cli.option.dry-run' },
    yesOption,
  ],
  ownDataDir: true,
  allowsAt: true,
  exits: ['config', 'temporary', 'io'],
  async run(session, args, given) {
    const edits = editsFrom(session, args, given);
    const running = await runningConfig(session, given);
    if (running.daemon !== undefined)
      return runAction(session, setAt(session, edits, given, running), given);
    const access = accessTo(session, running.options);
    const { version, file } = access.view();
    if (given.dryRun !== true)
      return report(
        session,
        file,
        await access.apply(textOption(given, 'expect') ?? version, edits),
      );
    const verdict = { ...access.validate(edits, { withValues: true }), version };
    if (session.json || verdict.problems.length > 0) return report(session, file, verdict);
    printValues(session, verdict.values ?? []);
    session.line(session.t('cli.say.config-dry-run', restartFacts(file, verdict)));
    return exitCodes.ok;
  },
  allowsSeveralSites: true,
  actionOf: async (session, args, given) =>
    setAt(session, editsFrom(session, args, given), given, await runningConfig(session, given)),
};

function setAt(
  session: Session,
  edits: Edits,
  given: OptionValues,
  { options, daemon }: RunningConfig,
): ActionCommand {
  const file = daemon?.state.file ?? '';
  const expectedVersion = textOption(given, 'expect');
  const send: SettingsChange['send'] = async (
    { daemon: at, changes, config, verdict },
    version,
  ) => {
    const isSeen = given.yes === true || (verdict.losses.length > 0 && canAsk(session));
    const request = { expectedVersion: version, changes };
    if (session.isElsewhere || isSeen) return at.applyConfig(request);
    // Nobody has agreed to removals, so the daemon holds back rules that remove too much.
    const count = verdict.losses.reduce((sum, loss) => sum + loss.count, 0);
    if (count > 0) session.io.error(`! ${session.t('cli.say.config-removes', { count })}\n`);
    if (config.sharesRules === true && edits.some(({ key }) => isOfRules(`${key}.`)))
      return sendConfirmed(session, { unconfirmed: true })(at, request);
    const access = accessTo(session, options, async () => ({ ...verdict, problems: [] }));
    return viewApplyResult(await access.apply(expectedVersion ?? access.view().version, edits));
  };
  const withChecks = session.target !== undefined;
  const action = changeSettings({ changes: changesOf(edits), expectedVersion, withChecks, send });
  const verdictOf = ({ machines }: SettingsPlan): PlannedResult => {
    const { verdict, config } =
      machines.find((one) => one.verdict.problems.length > 0) ?? machines[0];
    const problems = errorsFrom(session, verdict.problems);
    const locked = edits.flatMap(({ key }) => {
      const entry = daemon?.entries.get(key);
      return entry?.locked === true && entry.localOnly === undefined
        ? [lockedKeyError(key, entry.source)]
        : [];
    });
    // Changing the flag would not rename a member either.
    const isLocked =
      locked.length > 0 && !problems.some(({ code }) => code === 'config.member-name');
    return { ...verdict, version: config.version, problems: isLocked ? locked : problems };
  };
  return actionCommand({
    action: {
      ...action,
      asks: true,
      describe: (plan: SettingsPlan, t) =>
        verdictOf(plan).problems.length > 0
          ? { lines: [], kind: 'refused' }
          : action.describe(plan, t),
    },
    planJson(plan, isDryRun) {
      const json = asJson(session, verdictOf(plan));
      return isDryRun ? json : { ...json, ok: false, restartKeys: [], losses: plan.losses };
    },
    resultJson: (result, { machines: [{ verdict }] }) => ({
      ...resultJson(session, result),
      trial: verdict.trial,
    }),
    printPlan({ machines: [{ verdict }], losses }) {
      printValues(session, verdict.values);
      printLosses(session, losses);
      if (given.dryRun === true)
        session.line(session.t('cli.say.config-dry-run', restartFacts(file, verdict)));
    },
    printResult: (result) => printResult(session, file, result),
    refuse: (plan) => report(session, file, verdictOf(plan)),
    failure: (result) => exitCodeOf(outcomeOf(session, result)) || exitCodes.failure,
  });
}

export const backCommand: CommandSpec = {
  name: 'rollback',
  oneDaemon: true,
  about: 'cli.about.config-back',
  examples: [
    'syncer config rollback --config syncer.yaml',
    'syncer config rollback --change mjt3k9x2',
  ],
  options: [
    ...configOptions,
    expectOption,
    { flags: '--change <id>', about: 'cli.option.change' },
    dryRunOption,
    yesOption,
  ],
  ownDataDir: true,
  allowsAt: true,
  exits: ['config', 'temporary', 'io', 'notFound'],
  async run(session, _args, given) {
    if (typeof given.change === 'string')
      return runAction(session, await undoOf(session, given.change, given), given);
    if (given.dryRun === true)
      throw new SyncerError('request.missing-argument', {
        argument: '--change <id>',
        command: 'syncer config rollback',
      });
    const { options, daemon } = await runningConfig(session, given);
    const expected = textOption(given, 'expect');
    const validateRemotely =
      daemon && ((edits: Edits) => fetchChangeVerdict(session, daemon.client, edits));
    if (daemon !== undefined && (session.isElsewhere || daemon.state.sharesRules)) {
      const { client, state } = daemon;
      const back = client.call('rollBackConfig', { expectedVersion: expected ?? state.version });
      const outcome = await (session.isElsewhere
        ? back
        : viaDaemon(client, back, async () => {
            await accessTo(session, options, validateRemotely).rollBack(expected ?? state.version);
            return { changes: [], unconfirmed: true };
          }));
      const exitCode = report(session, state.file, outcomeOf(session, outcome));
      // Each syncer has its own previous file.
      const isOfSite =
        session.target && !session.target.node && outcome.restartKeys.some(isSiteKey);
      const { replicas = [] } = isOfSite ? await client.call('getCluster', {}) : {};
      const left = replicas.flatMap((one) => (one.self || isRemoved(one) ? [] : one.node));
      if (left.length > 0)
        session.io.error(`! ${session.t('action.left', { nodes: left.join(', ') })}\n`);
      return exitCode || (left.length > 0 ? exitCodes.failure : exitCodes.ok);
    }
    const access = accessTo(session, options, validateRemotely);
    const { version, file } = access.view();
    return report(session, file, await access.rollBack(expected ?? version));
  },
};

async function undoOf(session: Session, id: string, given: OptionValues): Promise<ActionCommand> {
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
  const { file } = await client.call('getConfig', {});
  return actionCommand({
    action: undoChange({ change, node }, textOption(given, 'expect'), sendConfirmed(session)),
    planJson: ({ machines: [{ verdict, config, changes }], effects }, ok) => {
      const { values: _values, ...rest } = verdict;
      return { ok, ...rest, changes, effects, version: config.version };
    },
    resultJson: (answer) => resultJson(session, answer),
    printPlan({ effects, losses }) {
      printValues(session, reversed(change.values));
      if (effects === undefined) printLosses(session, losses);
      else printEffects(session, effects);
      session.line();
    },
    printResult: (answer) => printResult(session, file, answer),
    refuse: ({ machines: [{ verdict, config }] }) =>
      report(session, file, outcomeOf(session, { ...verdict, version: config.version })),
    failure: (answer) => exitCodeOf(outcomeOf(session, answer)) || exitCodes.failure,
  });
}

/** Puts into force the rules that the running daemon has read from the file but holds back. */
export const applyCommand: CommandSpec = {
  name: 'apply',
  oneDaemon: true,
  about: 'cli.about.config-apply',
  examples: ['syncer config apply', 'syncer config apply --overwrite'],
  options: [{ flags: '--overwrite', about: 'cli.option.overwrite' }, yesOption, dryRunOption],
  exits: ['config', 'temporary'],
  ...atOneSite(async (session, _args, given) => {
    const client = await session.connect();
    const { file } = await client.call('getConfig', {});
    const overwrite = given.overwrite === true;
    const send: SettingsChange['send'] = (_machine, expectedVersion) =>
      client.call('applyConfig', { expectedVersion, changes: [], overwrite });
    const show = ({ version, restartKeys, problems }: ApplyConfigResponse): number => {
      if (session.json)
        session.printJson({ ok: problems.length === 0, version, restartKeys, problems });
      else if (problems.length > 0) printProblems(session, problems);
      else session.line(session.t('cli.say.config-set', restartFacts(file, { restartKeys })));
      return exitCodes.config;
    };
    return actionCommand({
      action: { ...changeSettings({ changes: [], send }), asks: true },
      planJson: ({ machines: [{ config }], losses }, ok) => ({
        ok,
        version: config.version,
        restartKeys: [],
        problems: [],
        losses,
      }),
      resultJson: ({ version, restartKeys, problems }) => ({
        ok: problems.length === 0,
        version,
        restartKeys,
        problems,
      }),
      printPlan: ({ losses }) => printLosses(session, losses),
      printResult: (answer) => void show(answer),
      refuse: ({ machines: [{ config, verdict }] }) =>
        show({ ...verdict, version: config.version }),
      failure: () => exitCodes.config,
    });
  }),
};

type Edits = readonly ConfigEdit[];
type PlannedResult = ConfigResult & Pick<ValidateConfigResponse, 'trial'>;

function outcomeOf(session: Session, outcome: ApplyConfigResponse): ConfigResult {
  return { ...outcome, problems: errorsFrom(session, outcome.problems) };
}

function editsFrom(session: Session, args: readonly string[], given: OptionValues): Edits {
  if (args.length === 0 && given.changes === undefined) {
    const parameters = { argument: '[assignments...]', command: 'syncer config set' };
    throw new SyncerError('request.missing-argument', parameters);
  }
  const edits = [...args.map(editOf), ...editsIn(given)];
  refuse(editCountProblem(edits.length, 'config set'));
  for (const { key, value } of edits) {
    if (key === 'registry.addresses') warnOfUnusedParameters(session, String(value));
    if (retiredKeys.has(key) && value !== undefined)
      session.io.error(session.t('cli.say.retired-flag', { flag: key }) + '\n');
  }
  return edits;
}

/** `key=value`. The value is JSON if it parses as such, else text; `key=` restores the default. */
function editOf(assignment: string): ConfigEdit {
  const at = assignment.search(/[=＝]/);
  if (at < 1) throw wrongArgument('assignments', assignment, 'key=value');
  const key = assignment.slice(0, at);
  const text = assignment.slice(at + 1);
  const value = text === '' ? undefined : valueOf(text);
  refuse(jsonLimitProblem(typeof value === 'object' ? text : 'null', 'config set', key));
  return { key, value };
}

function valueOf(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text);
    // `1.10` may be a version, and a long number an id.
    return typeof value === 'number' && String(value) !== text ? text : value;
  } catch {
    return text;
  }
}

/** Reads `{ "guard.count": 80, "gossip.join": null }` from a file, because a command line is visible to others. */
function editsIn(options: OptionValues): readonly ConfigEdit[] {
  const file = textOption(options, 'changes');
  if (file === undefined) return [];
  const text = readGiven(file);
  refuse(jsonLimitProblem(text, file));
  const changes = valueOf(text);
  if (typeof changes !== 'object' || changes === null || Array.isArray(changes)) {
    throw wrongArgument('--changes', file, '{ "key": value }');
  }
  for (const key of Object.keys(changes)) refuse(jsonLimitProblem('null', file, key));
  return Object.entries(changes).map(([key, value]: [string, unknown]) => ({
    key,
    value: value ?? undefined,
  }));
}

function resultJson(session: Session, { changed, missing, ...answer }: SettingsResult) {
  return {
    ...asJson(session, outcomeOf(session, answer)),
    ok: answer.problems.length + missing.length === 0,
    ...(changed.length + missing.length > 1 && { nodes: changed, left: missing }),
  };
}

function printResult(
  session: Session,
  file: string,
  { changed, missing, ...answer }: SettingsResult,
): void {
  if (report(session, file, outcomeOf(session, answer)) !== exitCodes.ok) return;
  if (changed.length + missing.length > 1)
    session.line(session.t('action.settings.done', { nodes: changed.join(', ') }));
  if (missing.length > 0) session.line(session.t('action.left', { nodes: missing.join(', ') }));
}

function restartFacts(file: string, { restartKeys }: Pick<ConfigResult, 'restartKeys'>) {
  return { file, count: restartKeys.length, keys: restartKeys.join(', ') };
}

function exitCodeOf({ problems }: ConfigResult): number {
  if (problems.length === 0) return exitCodes.ok;
  return problems.some(({ code }) => code === 'config.local-only')
    ? exitCodes.permission
    : exitCodes.config;
}

function asJson(session: Session, { problems, restartKeys, version, trial }: PlannedResult) {
  return {
    ok: problems.length === 0,
    version,
    restartKeys,
    problems: errorsJson(session, problems),
    trial,
  };
}

function report(session: Session, file: string, result: PlannedResult): number {
  if (session.json) session.printJson(asJson(session, result));
  else if (result.problems.length > 0) printErrors(session, result.problems);
  else session.line(session.t('cli.say.config-set', restartFacts(file, result)));
  return exitCodeOf(result);
}
