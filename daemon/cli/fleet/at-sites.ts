// Runs a command at the sites that `--at` names. Several sites get one plan, one question, and a result for each.

import type { Site } from '../../../proto/actions/action.ts';
import {
  applyInOrder,
  grownPlan,
  isFeasible,
  planAt,
  rankOf,
  runAtSites,
} from '../../../proto/actions/run.ts';
import type { Target } from '../../../proto/control/transport.ts';
import { asSyncerError, describeError, exitCodes, SyncerError } from '../../../proto/errors.ts';
import type { ManagedSite } from '../../../proto/gen/syncer/control/v1/control.ts';
import { harmless } from '../../../proto/text/harmless.ts';
import type { ActionCommand } from '../actions/action-command.ts';
import { repeatedOption, type ActionOf, type CommandSpec, type OptionValues } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import type { Session } from '../session.ts';
import { fetchManagement, parseTargets, targetName } from './targets.ts';

export interface Invocation {
  /** `syncer held approve`. */
  readonly path: string;
  readonly run: NonNullable<CommandSpec['run']>;
  readonly actionOf: ActionOf | undefined;
  readonly args: readonly string[];
  readonly options: OptionValues;
}

/** They change nothing, so they need no plan. */
export const reads: readonly string[] = [
  ...['status', 'doctor', 'version', 'diff', 'why', 'services', 'activity'],
  ...['held review', 'held list', 'calls status', 'managers list', 'config show', 'config check'],
];

/** What a step has printed at one site, and how it has ended. */
interface Outcome {
  readonly site: string;
  readonly exitCode: number;
  readonly output: string;
  readonly error?: SyncerError | undefined;
}

/** Collects what is printed for one site. */
interface SiteOutput {
  readonly session: Session;
  attempt(step: () => ReturnType<Invocation['run']>): Promise<Outcome>;
}

const indent = '  ';

/** Returns the exit code. */
export async function runWithAt(session: Session, invocation: Invocation): Promise<number> {
  const { path, run, actionOf, args, options } = invocation;
  const named = parseTargets(repeatedOption(options, 'at'));
  if (named !== 'all' && named.length <= 1)
    return (await run(session.at(named[0]), args, options)) ?? exitCodes.ok;
  const isRead = reads.includes(path.replace('syncer ', ''));
  if ((actionOf === undefined && !isRead) || options.watch === true) {
    throw new SyncerError('manage.one-site', {
      command: options.watch === true ? `${path} --watch` : path,
    });
  }
  // Sites that are named each report a daemon that does not run.
  const { sites: managed, unheard } = await fetchManagement(session).catch((error: unknown) => {
    if (named === 'all') throw error;
    return { sites: [], unheard: undefined };
  });
  const all = [...managed.map(({ name }) => name), ...(unheard?.names ?? [])];
  const targets = named === 'all' ? all.map((site) => ({ site })) : named;
  if (targets.length === 0) throw new SyncerError('manage.no-sites');
  const sites = targets.map((target) => openSite(session, target));
  if (actionOf !== undefined)
    return decide(session, sites, managed, (at) => actionOf(at, args, options, true), options);

  const outcomes = await Promise.all(
    sites.map((site) => site.attempt(() => run(site.session, args, options))),
  );
  if (session.json)
    session.printJson({ sites: outcomes.map((one) => asJson(session, one, 'result')) });
  for (const outcome of outcomes) print(session, outcome);
  return commonExitCode(outcomes);
}

async function decide(
  session: Session,
  outputs: readonly SiteOutput[],
  managed: readonly ManagedSite[],
  commandAt: (at: Session) => ActionCommand | Promise<ActionCommand>,
  options: OptionValues,
): Promise<number> {
  const { t, json, io } = session;
  const { carryOut, endProgress, maxRounds, printPlan, progressOf, siteFor } =
    await import('../actions/run-action.ts');
  const rows = await Promise.all(
    outputs.map(async (output) => {
      const site = await siteFor(output.session, managed);
      const state: {
        open?: { command: ActionCommand; plan: unknown } | undefined;
        planned: Outcome;
        result?: Outcome;
      } = { planned: { site: site.name, exitCode: exitCodes.ok, output: '' } };
      const onProgress = progressOf(session, `${site.name}: `);
      return {
        ...output,
        ...state,
        site: { ...site, rank: rankOf(site.name, managed), onProgress },
      };
    }),
  );
  await runAtSites(rows, async (row) => {
    row.planned = await row.attempt(async () => {
      const command = await commandAt(row.session);
      if (command.subject === row.site.name) return printNothing(row.session);
      const planned = await planAt(command.action, row.site, row.session.t);
      if (isFeasible(planned)) row.open = { command, plan: planned.plan };
      return printPlan(row.session, command, planned);
    });
  });
  for (const { planned } of rows) print(session, planned);

  const openRows = () => (options.dryRun === true ? [] : rows.filter(({ open }) => open));
  const isWanted = openRows().length > 0;
  let rounds = 0;
  for (let turn = openRows(); turn.length > 0 && !io.interrupt.aborted; turn = openRows()) {
    const question = t('cli.fleet.ask', { count: turn.length });
    if (options.yes !== true && !(await isConfirmed(session, question))) break;
    rounds += 1;
    const step = async (row: (typeof rows)[number], site: Site): Promise<boolean> => {
      if (row.open === undefined || io.interrupt.aborted) return false;
      const { command, plan } = row.open;
      row.open = undefined;
      // `--yes` also holds for a plan that has grown, which may go on growing.
      const isFinal = options.yes === true && rounds > 1;
      const next: { of: 'planned' | 'result' } = { of: 'result' };
      const outcome = await row.attempt(async () => {
        const grown = isFinal ? undefined : await grownPlan(command.action, site, plan, t);
        const end =
          grown ?? (await carryOut(row.session, command, site, plan, rounds >= maxRounds));
        if (typeof end === 'number') return end;
        next.of = 'planned';
        if (isFeasible(end)) row.open = { command, plan: end.plan };
        return printPlan(row.session, command, end);
      });
      row[next.of] = outcome;
      const mark = outcome.exitCode === exitCodes.ok ? '✓ ' : '✗ ';
      endProgress(session);
      print(session, outcome, next.of === 'result' ? mark : '');
      // A site that has been left alone says nothing about the others.
      return outcome.exitCode === exitCodes.ok || (next.of === 'planned' && !row.open);
    };
    const action = turn[0]?.open?.command.action ?? {};
    await applyInOrder(action, turn, step, ({ open }) =>
      open?.command.action.describe(open.plan, t),
    );
    if (!('isRollOut' in action)) continue;
    if (!json && openRows().length > 0) session.paragraph(t('cli.fleet.stopped'));
    break;
  }

  const left = rows.filter(
    ({ open, planned, result }) =>
      open !== undefined || (result ?? planned).exitCode !== exitCodes.ok,
  );
  if (json) {
    session.printJson({
      done: left.length === 0,
      sites: rows.map((row) => ({
        ...asJson(session, row.planned, 'plan'),
        ...(row.result && asJson(session, row.result, 'result')),
        done: !left.includes(row),
      })),
    });
  } else if (rounds > 0) {
    const names = left.map(({ planned }) => planned.site).join(', ');
    session.paragraph(t('cli.fleet.summary', { total: rows.length, left: left.length, names }));
  } else if (isWanted) session.line(t('action.needs-yes'));
  const exitCode = commonExitCode(rows.map(({ planned, result }) => result ?? planned));
  return exitCode === exitCodes.ok && isWanted && left.length > 0 ? exitCodes.failure : exitCode;
}

function printNothing(session: Session): number {
  if (session.json) session.printJson({});
  else session.line(session.t('cli.fleet.nothing'));
  return exitCodes.ok;
}

function openSite(parent: Session, target: Target): SiteOutput {
  const { io, json } = parent;
  const site = targetName(target);
  let output = '';
  const out = (text: string): void => void (output += text);
  const columns = io.columns - indent.length;
  return {
    session: parent.at(target, { out, error: json ? io.error : out, isTerminal: false, columns }),
    async attempt(step) {
      output = '';
      try {
        const exitCode = (await step()) ?? exitCodes.ok;
        return { site, exitCode, output };
      } catch (thrown) {
        const error = asSyncerError(thrown);
        return { site, exitCode: error.exitCode, output, error };
      }
    },
  };
}

function print(session: Session, { site, output, error }: Outcome, mark = ''): void {
  if (session.json) return;
  session.line(session.style.paint(mark + harmless(site), 'strong'));
  // Indented, so that no site's text can pass for the heading of another.
  if (output !== '') session.line(output.trimEnd().replaceAll(/^(?=.)/gm, indent));
  if (error !== undefined) {
    for (const text of Object.values(describeError(error, session.t)))
      session.paragraph(text, indent);
  }
  session.line();
}

function asJson(
  { t }: Session,
  { site, exitCode, output, error }: Outcome,
  key: 'plan' | 'result',
) {
  return {
    site,
    exitCode,
    [key]: output === '' ? undefined : (JSON.parse(output) as unknown),
    error: error && { code: error.code, ...describeError(error, t) },
  };
}

/** Returns the code with which all failures have ended, or the general one if they differ. */
function commonExitCode(outcomes: readonly Outcome[]): number {
  const codes = outcomes.map(({ exitCode }) => exitCode).filter((code) => code !== exitCodes.ok);
  return new Set(codes).size > 1 ? exitCodes.failure : (codes[0] ?? exitCodes.ok);
}
