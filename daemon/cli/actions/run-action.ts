// Runs an action of proto/actions as a command at one site: prints its plan, asks, and prints the result.

import type { Replicas, Report, Site } from '../../../proto/actions/action.ts';
import {
  applyAt,
  applyOrPlanAgain,
  grownPlan,
  isFeasible,
  planAt,
  type Planned,
} from '../../../proto/actions/run.ts';
import { exitCodes } from '../../../proto/errors.ts';
import type { ManagedSite } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { ActionOf, CommandSpec, OptionValues } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import { fetchManagedSites, loadDaemonOf } from '../fleet/targets.ts';
import type { Session } from '../session.ts';
import type { ActionCommand } from './action-command.ts';
import { wrap } from '../width.ts';
import { harmless } from '../../../proto/text/harmless.ts';

/** Without a person, a plan that is outdated again and again ends as a failure. */
export const maxRounds = 5;

export function atOneSite(actionOf: ActionOf): Pick<CommandSpec, 'run' | 'actionOf'> {
  return {
    actionOf,
    run: async (session, args, options) =>
      runAction(session, await actionOf(session, args, options, options.dryRun === true), options),
  };
}

export function atAnySites(
  actionOf: ActionOf,
): ReturnType<typeof atOneSite> & { allowsSeveralSites: true } {
  return { ...atOneSite(actionOf), allowsSeveralSites: true };
}

export async function runAction(
  session: Session,
  command: ActionCommand,
  options: OptionValues,
  givenSite?: Site,
): Promise<number> {
  const { action } = command;
  const { t, json } = session;
  const site = givenSite ?? (await connectedSite(session));
  const isDryRun = options.dryRun === true;
  const goesAhead = options.yes === true || action.asks !== true;
  const isUnplanned = goesAhead && !isDryRun && action.unplanned !== undefined;
  let next = isUnplanned
    ? await carryOut(session, command, site, action.unplanned)
    : await planAt(action, site, t);
  for (let round = 1; typeof next !== 'number'; round += 1) {
    const planned = next;
    const { plan, summary } = planned;
    const isHarmless =
      summary.kind === 'harmless' && !(action.asks === true && summary.warnings?.length);
    const asks = !goesAhead && !isHarmless;
    if (isDryRun || !isFeasible(planned)) {
      const exitCode = printPlan(session, command, planned, isDryRun);
      if (!json && isFeasible(planned) && !isHarmless) session.line(t('cli.say.move-dry'));
      return exitCode;
    }
    if (!json) printPlan(session, command, planned);
    const { text = t('action.ask'), answers } = command.question ?? {};
    if (asks && !(await isConfirmed(session, text, answers))) {
      if (command.unconfirmed !== undefined) throw command.unconfirmed;
      if (json) session.printJson(withObstacles(command.planJson(plan, false), summary));
      else session.paragraph(t('action.needs-yes'));
      return exitCodes.failure;
    }
    const grown = asks ? await grownPlan(action, site, plan, t) : undefined;
    next = grown ?? (await carryOut(session, command, site, plan, !asks && round >= maxRounds));
  }
  return next;
}

export async function connectedSite(session: Session): Promise<Site> {
  await session.connect();
  return siteFor(session, session.target ? await fetchManagedSites(session.at(undefined)) : []);
}

/** Returns the site of a session. Only a manager reaches all its syncers. */
export async function siteFor(session: Session, managed: readonly ManagedSite[]): Promise<Site> {
  const { io, target } = session;
  const daemonOf = await loadDaemonOf();
  const replicas: Replicas | undefined = target && {
    daemonOf: (node) => daemonOf(session.at({ ...target, node })),
    trusted: managed.find(({ name }) => name === target.site)?.trustedSyncers ?? [],
  };
  const daemon = daemonOf(session);
  return {
    name: target?.site ?? (await daemon.cluster({})).cluster,
    daemon,
    replicas: target?.node === undefined ? replicas : undefined,
    interrupt: io.interrupt,
    clock: io.clock,
    onProgress: progressOf(session),
  };
}

const clearLine = '\r\x1b[K';

/** A terminal gets one line that changes. A log gets each step once, without its changing figures, beside the output. */
export function progressOf({ io, json, t }: Session, prefix = ''): NonNullable<Site['onProgress']> {
  let lastStep = '';
  return (text) => {
    const line = harmless(prefix + text(t));
    const step = line.replaceAll(/\d+/g, '');
    if (io.isTerminal && !json) io.out(`${clearLine}${wrap(line, io.columns - 1)[0]}`);
    else if (!json && step !== lastStep) io.error(`${line}\n`);
    lastStep = step;
  };
}

export function endProgress({ io, json }: Session): void {
  if (!json && io.isTerminal) io.out(clearLine);
}

function withObstacles(json: unknown, { obstacles = [] }: Pick<Report, 'obstacles'>): unknown {
  return obstacles.length === 0 ? json : { ...(json as object), obstacles };
}

/** Returns the exit code of a plan that cannot be carried out, and otherwise 0. */
export function printPlan(
  session: Session,
  command: ActionCommand,
  { plan, summary, again }: Planned<unknown>,
  isDryRun = true,
): number {
  const { lines, notes = [], warnings = [], heldBack = [], kind } = summary;
  if (kind === 'refused' && command.refuse !== undefined) return command.refuse(plan);
  if (session.json) session.printJson(withObstacles(command.planJson(plan, isDryRun), summary));
  else {
    if (again) session.paragraph(session.t(`action.${again}`), '  ', '! ');
    if (command.printPlan !== undefined) command.printPlan(plan);
    for (const text of command.printPlan ? notes : [...notes, ...lines]) session.paragraph(text);
    for (const text of [...warnings, ...heldBack]) session.paragraph(text, '  ', '! ');
  }
  return kind === 'refused' ? exitCodes.failure : exitCodes.ok;
}

/** Returns the exit code, or a new plan if this one is outdated. With `isLast`, that is an error. */
export async function carryOut(
  session: Session,
  command: ActionCommand,
  site: Site,
  plan: unknown,
  isLast = false,
): Promise<number | Planned<unknown>> {
  const { json, t } = session;
  const apply = isLast ? applyAt : applyOrPlanAgain;
  const outcome = await apply(command.action, site, plan, t).finally(() => endProgress(session));
  if (outcome.state === 'planned') return outcome;
  const { result, report } = outcome;
  if (json) session.printJson(withObstacles(command.resultJson(result, plan), report));
  else {
    const { lines, heldBack = [] } = report;
    if (command.printResult !== undefined) await command.printResult(result, plan);
    else for (const text of lines) if (!heldBack.includes(text)) session.paragraph(text);
    for (const text of heldBack) session.paragraph(text, '  ', '! ');
  }
  if (report.isIncomplete !== true) return exitCodes.ok;
  return command.failure?.(result) ?? exitCodes.failure;
}
