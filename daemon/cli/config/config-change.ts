// `syncer config set`, `back` and `apply`. The running daemon judges a change, because it knows its flags and variables.
// Without one, the file is changed as it is: this is how the desktop program repairs a daemon that cannot start.

import { thisAccount } from '../../../proto/control/caller.ts';
import type { ControlClient } from '../../../proto/control/client.ts';
import { exitCodes, SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type {
  ApplyConfigRequest,
  ApplyConfigResponse,
  ConfigEntry,
  ValidateConfigResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { editsOf, refuse } from '../../api/control/config-view.ts';
import { editCountProblem, jsonLimitProblem } from '../../config/input-limits.ts';
import { isOfRules } from '../../config/rule-values.ts';
import type {
  ConfigAccess,
  ConfigEdit,
  ConfigResult,
  ConfigValidation,
} from '../../config/live/types.ts';
import { createConfigAccess } from '../../config/live/access.ts';
import { lockedKeyError } from '../../config/live/errors.ts';
import {
  dryRunOption,
  textOption,
  type CommandSpec,
  type OptionSpec,
  type OptionValues,
} from '../command.ts';
import { configInput, configOptions, loadFrom } from '../config-options.ts';
import { canAsk, isConfirmed } from '../confirm.ts';
import { printLosses } from '../losses.ts';
import { planUndo } from './plan-undo.ts';
import { hasFailedCheck, printTrial } from './trial-plan.ts';
import { errorsJson, printProblems, printErrors } from '../problem-list.ts';
import { printValues } from '../recorded-change.ts';
import { readGiven } from '../read-file.ts';
import { changesOf, errorsFrom, runningConfig, fetchChangeVerdict } from '../running-config.ts';
import type { Session } from '../session.ts';
import { warnOfUnusedParameters } from '../unused-parameters.ts';
import { loadChecked } from '../../app/load-checked.ts';

const expectOption: OptionSpec = { flags: '--expect <version>', about: 'cli.option.expect' };
const yesOption: OptionSpec = { flags: '--yes', about: 'cli.option.yes' };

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
    if (args.length === 0 && given.changes === undefined) {
      const parameters = { argument: '[assignments...]', command: 'syncer config set' };
      throw new SyncerError('request.missing-argument', parameters);
    }
    const edits = [...args.map(editOf), ...editsIn(given)];
    refuse(editCountProblem(edits.length, 'config set'));
    for (const { key, value } of edits) {
      if (key === 'registry.addresses') warnOfUnusedParameters(session, String(value));
    }
    const { options, daemon } = await runningConfig(session, given);
    const expected = textOption(given, 'expect');
    const isDryRun = given.dryRun === true;
    if (daemon === undefined) {
      const access = accessTo(session, options);
      const { version, file } = access.view();
      if (isDryRun)
        return reportDryRun(session, file, {
          ...access.validate(edits, { withValues: true }),
          version,
        });
      return report(session, file, await access.apply(expected ?? version, edits));
    }
    const { client, state, entries } = daemon;
    const { version, file } = state;
    const locked = edits.flatMap(({ key }) => {
      const entry = entries.get(key);
      return entry?.locked === true && entry.localOnly === undefined
        ? [lockedKeyError(key, entry.source)]
        : [];
    });
    const verdict = await fetchChangeVerdict(session, client, edits, {
      withValues: isDryRun,
      withChecks: true,
    });
    const { losses = [], trial } = verdict;
    // Changing the flag would not rename a member either.
    const isRename = verdict.problems.some(({ code }) => code === 'config.member-name');
    const problems = locked.length > 0 && !isRename ? locked : verdict.problems;
    if (problems.length === 0) printTrial(session, trial);
    if (problems.length > 0 || isDryRun) {
      return reportDryRun(session, file, { ...verdict, problems, version });
    }
    const isAgreed = given.yes === true;
    if (
      !isAgreed &&
      hasFailedCheck(trial) &&
      !(await isConfirmed(session, session.t('remote.ask')))
    ) {
      if (session.json)
        session.printJson({ ok: false, version, restartKeys: [], problems: [], trial });
      else session.io.error(`${session.t('cli.say.move-needs-yes')}\n`);
      return exitCodes.failure;
    }
    const request = { expectedVersion: expected ?? version, changes: changesOf(edits) };
    if (!session.isElsewhere && !isAgreed && (losses.length === 0 || !canAsk(session))) {
      // The daemon holds back rules that remove too much.
      const count = losses.reduce((sum, loss) => sum + loss.count, 0);
      if (count > 0) session.io.error(`! ${session.t('cli.say.config-removes', { count })}\n`);
      const access = accessTo(session, options, async () => verdict);
      if (!state.sharesRules || !edits.some(({ key }) => isOfRules(`${key}.`))) {
        return report(session, file, await access.apply(expected ?? access.view().version, edits));
      }
      const apply = { ...request, unconfirmed: true };
      const outcome = await viaDaemon(client, client.call('applyConfig', apply), async () => {
        await writeRules(access, entries, edits, expected);
        return apply;
      });
      return report(session, file, outcomeOf(session, outcome));
    }
    if (losses.length > 0 && !isAgreed) {
      if (session.json) {
        session.printJson({ ok: false, version, restartKeys: [], problems: [], losses });
        return exitCodes.failure;
      }
      printLosses(session, losses);
      if (!(await isConfirmed(session))) {
        session.io.error(`${session.t('cli.say.closing-needs-yes')}\n`);
        return exitCodes.failure;
      }
    }
    const outcome = await client.call('applyConfig', request);
    return report(session, file, { ...outcomeOf(session, outcome), trial });
  },
};

export const backCommand: CommandSpec = {
  name: 'rollback',
  alias: 'back',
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
    if (typeof given.change === 'string') return undoChange(session, given.change, given);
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
      return report(session, state.file, outcomeOf(session, outcome));
    }
    const access = accessTo(session, options, validateRemotely);
    const { version, file } = access.view();
    return report(session, file, await access.rollBack(expected ?? version));
  },
};

/** Always asks, because an undo may also share what was withheld. */
async function undoChange(session: Session, id: string, given: OptionValues): Promise<number> {
  const { file, rollsBack, ...plan } = await planUndo(session, id);
  if (plan.problems.length > 0) return report(session, file, outcomeOf(session, plan));
  if (given.dryRun === true) {
    if (session.json) session.printJson({ ok: true, ...plan });
    return exitCodes.ok;
  }
  if (given.yes !== true && !(await isConfirmed(session, session.t('cli.say.undo-ask')))) {
    if (session.json) session.printJson({ ok: false, ...plan });
    else session.io.error(`${session.t('cli.say.undo-needs-yes')}\n`);
    return exitCodes.failure;
  }
  const expectedVersion = textOption(given, 'expect') ?? plan.version;
  const client = await session.connect();
  const outcome = rollsBack
    ? outcomeOf(session, await client.call('rollBackConfig', { expectedVersion }))
    : await applyConfirmed(session, expectedVersion, editsOf(plan.changes));
  return report(session, file, outcome);
}

/** Brings a change of the site's rules into force whose plan a person has seen. */
export async function applyConfirmed(
  session: Session,
  expectedVersion: string,
  edits: Edits,
): Promise<ConfigResult> {
  const client = await session.connect();
  const request = { expectedVersion, changes: changesOf(edits) };
  const asked = client.call('applyConfig', request);
  if (session.isElsewhere) return outcomeOf(session, await asked);
  const outcome = await viaDaemon(client, asked, async () => {
    const { options, daemon } = await runningConfig(session, {});
    const access = accessTo(session, options, (each) => fetchChangeVerdict(session, client, each));
    await writeRules(access, daemon?.entries ?? new Map(), edits);
    return request;
  });
  return outcomeOf(session, outcome);
}

/** Writes the file so that going back restores the rules of the site, not those that this file had. */
async function writeRules(
  access: ConfigAccess,
  entries: ReadonlyMap<string, ConfigEntry>,
  edits: Edits,
  expected = access.view().version,
): Promise<void> {
  const inForce = edits.flatMap(({ key }) => {
    const entry = entries.get(key);
    return entry?.source === 'site' ? { key, value: JSON.parse(entry.valueJson) as unknown } : [];
  });
  const before = await access.apply(expected, inForce);
  await access.apply(before.version, edits);
}

/**
 * Only the daemon can tell whether etcd has a change of rules. If it may not write its file, `writeHere` does, and
 * returns the request that brings the change into force.
 */
async function viaDaemon(
  client: ControlClient,
  asked: Promise<ApplyConfigResponse>,
  writeHere: () => Promise<Omit<ApplyConfigRequest, 'expectedVersion'>>,
): Promise<ApplyConfigResponse> {
  try {
    return await asked;
  } catch (error) {
    if (!(error instanceof SyncerError) || error.code !== 'settings.unwritable') throw error;
    const request = await writeHere();
    const { version } = await client.call('getConfig', {});
    return client.call('applyConfig', { ...request, expectedVersion: version });
  }
}

/** Puts into force the rules that the running daemon has read from the file but holds back. */
export const applyCommand: CommandSpec = {
  name: 'apply',
  oneDaemon: true,
  about: 'cli.about.config-apply',
  examples: ['syncer config apply', 'syncer config apply --overwrite'],
  options: [{ flags: '--overwrite', about: 'cli.option.overwrite' }],
  exits: ['config', 'temporary'],
  async run(session, _args, given) {
    const client = await session.connect();
    const { version: expectedVersion, file } = await client.call('getConfig', {});
    const overwrite = given.overwrite === true;
    const { losses } = await client.call('validateConfig', { changes: [] });
    if (!session.json && losses.length > 0) {
      printLosses(session, losses);
      if (canAsk(session) && !(await isConfirmed(session))) return exitCodes.ok;
    }
    const outcome = await client.call('applyConfig', { expectedVersion, changes: [], overwrite });
    const { problems, restartKeys, version } = outcome;
    if (session.json)
      session.printJson({ ok: problems.length === 0, version, restartKeys, problems });
    if (problems.length > 0) {
      if (!session.json) printProblems(session, problems);
      return exitCodes.config;
    }
    const parameters = { file, count: restartKeys.length, keys: restartKeys.join(', ') };
    if (!session.json) session.line(session.t('cli.say.config-set', parameters));
    return exitCodes.ok;
  },
};

type Edits = readonly ConfigEdit[];
type PlannedResult = ConfigResult & Pick<ValidateConfigResponse, 'trial'>;

/** Reads and writes the file. Without a judge, it is checked with the settings of this shell. */
export function accessTo(
  session: Session,
  options: OptionValues,
  validateRemotely?: (edits: Edits) => Promise<ConfigValidation>,
): ConfigAccess {
  return createConfigAccess({
    load: loadChecked,
    input: configInput(options, session.io),
    loaded: loadFrom(options, session.io),
    onApplied: () => undefined,
    author: thisAccount(session.io.environment).person,
    ...(validateRemotely === undefined ? {} : { validateRemotely }),
  });
}

function outcomeOf(session: Session, outcome: ApplyConfigResponse): ConfigResult {
  return { ...outcome, problems: errorsFrom(session, outcome.problems) };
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

function reportDryRun(session: Session, file: string, result: PlannedResult): number {
  const { problems, restartKeys, values = [], losses = [] } = result;
  if (session.json || problems.length > 0) return report(session, file, result);
  printValues(session, values);
  if (losses.length > 0) printLosses(session, losses);
  const keys = restartKeys.join(', ');
  session.line(session.t('cli.say.config-dry-run', { file, count: restartKeys.length, keys }));
  return exitCodes.ok;
}

function report(
  session: Session,
  file: string,
  { problems, restartKeys, version, trial }: PlannedResult,
): number {
  const isRefused = problems.some((problem) => problem.code === 'config.local-only');
  const failure = isRefused ? exitCodes.permission : exitCodes.config;
  const code = problems.length === 0 ? exitCodes.ok : failure;
  if (session.json) {
    const errors = errorsJson(session, problems);
    session.printJson({ ok: code === exitCodes.ok, version, restartKeys, problems: errors, trial });
    return code;
  }
  printErrors(session, problems);
  if (code !== exitCodes.ok) return code;
  const keys = restartKeys.join(', ');
  session.line(session.t('cli.say.config-set', { file, count: restartKeys.length, keys }));
  return code;
}
