// `syncer move start`.

import type { ControlClient } from '../../../proto/control/client.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import type {
  MoveReport,
  MoveSide,
  MoveStep,
  RecordedMove,
  SecondDaemon,
  StartMoveRequest,
} from '../../../proto/gen/syncer/control/v1/move.ts';
import { having } from '../../../proto/status/conditions.ts';
import {
  callerObstacles,
  exclusionTexts,
  obstacleText,
  placeObstacles,
} from '../../../proto/text/move-text.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { decodeHealthReason } from '../../model/health-reason.ts';
import { identifyRegistry } from '../../monitor/diagnostics/identify-registry.ts';
import { sleep } from '../../support/clock.ts';
import type { OptionValues } from '../command.ts';
import type { Session } from '../session.ts';
import { warnOfUnusedParameters } from '../unused-parameters.ts';
import { isRegistryOf, readStartArguments, type StartArguments } from './arguments.ts';
import { planFirstDaemon, startFirstDaemon } from './first-daemon.ts';
import { planJson, printPlan } from './plan-view.ts';

const pollIntervalMs = 500;
/** The command stops watching after this time without progress. Eureka caches its lists for 30 s. */
const progressTimeoutMs = 90_000;
/** The same while a registry waits for its applications, which takes a lease: as a rule, two or three minutes at most. */
const ownersTimeoutMs = 240_000;
/** The copies of third sites get less time, because they may need a decision there. */
const thirdSitesTimeoutMs = 10_000;

export async function runStart(session: Session, words: readonly string[], options: OptionValues) {
  const connection = session.connect().catch((error: unknown) => {
    if (!(error instanceof SyncerError) || error.code !== 'control.not-running') throw error;
    if (options.socket !== undefined || session.isElsewhere) throw error;
  });
  // A mistake in the arguments is reported before a failure to connect.
  const hasDaemon = await connection.then(Boolean, () => true);
  const { request, old, next } = readStartArguments(words, options, hasDaemon);
  const running = await connection;
  for (const one of [old, next]) warnOfUnusedParameters(session, one?.addresses ?? '', one?.kind);
  if (running !== undefined) {
    const stray = old?.edits[0];
    if (stray !== undefined) {
      // Somebody who repeats the command should first learn that the move is under way.
      const { moves, secondDaemon } = await running.call('listMoves', {});
      const [move] = moves;
      if (move !== undefined && secondDaemon !== undefined) {
        throw new SyncerError('move.running', { from: move.from, to: move.to });
      }
      throw new SyncerError('move.stray-setting', { key: `from.${stray.key}` });
    }
    if (old !== undefined) await requireRegistryOf(running, old);
    return watch(session, running, await begin(session, running, request));
  }
  if (old === undefined || (request.registry === '' && request.kind === '')) {
    throw new SyncerError('move.no-daemon');
  }
  const plan = await planFirstDaemon(session, old, options);
  const { kind } = await identifyRegistry(next);
  const { clusterName: from, dataDir: directory, registry } = plan.config;
  const to = request.to || (/^[a-z]+$/.test(kind) && kind !== from ? kind : '');
  if (request.dryRun) {
    const texts = {
      to: from,
      kind: registry.kind,
      address: registry.addresses.join(', '),
      directory,
    };
    const steps = [
      { code: 'second', texts, numbers: {} },
      { code: 'pair', texts: { from, to: to || `${from}-2` }, numbers: {} },
    ];
    return watch(session, undefined, { steps, isDry: true });
  }
  const first = await startFirstDaemon(session, plan);
  try {
    const begun = await begin(session, first.client, { ...request, to }).catch(
      async (error: unknown) => {
        await first.undo();
        throw error;
      },
    );
    const code = await watch(session, first.client, begun);
    const flag = options.dataDir === undefined ? '' : ` --data-dir ${shellWord(directory)}`;
    if (!session.json) session.paragraph(session.t('cli.say.move-background', { flag }));
    return code;
  } finally {
    first.client.close();
  }
}

interface Begun {
  readonly move?: RecordedMove | undefined;
  readonly steps: readonly MoveStep[];
  readonly secondDaemon?: SecondDaemon | undefined;
  readonly isDry: boolean;
}

async function begin(
  session: Session,
  client: ControlClient,
  request: StartMoveRequest,
): Promise<Begun> {
  const isNew = request.registry !== '' || request.kind !== '';
  if (isNew && !request.dryRun && !session.json) session.line(session.t('cli.say.move-setting-up'));
  return { ...(await client.call('startMove', request)), isDry: request.dryRun };
}

/** A daemon that runs for another registry must not become the old site. */
async function requireRegistryOf(client: ControlClient, old: NonNullable<StartArguments['old']>) {
  const { entries } = await client.call('getConfig', {});
  if (isRegistryOf(entries, old.addresses)) return;
  throw new SyncerError('move.other-daemon', { directory: client.daemon.dataDirectory });
}

/** Prints what was done, and the progress until each registry has the instances of the other. */
async function watch(
  session: Session,
  client: ControlClient | undefined,
  begun: Begun,
): Promise<number> {
  const { t, json } = session;
  const { move, secondDaemon, steps, isDry } = begun;
  if (!json) printPlan(session, steps);
  const report = isDry || !client || !move ? undefined : await waitForCopies(session, client, move);
  const isComplete = report !== undefined && missingIn(report) === 0;
  const notes = report === undefined ? [] : notesOn(report, t);
  if (!json) for (const note of notes) session.paragraph(note, '  ', '! ');
  if (json) {
    session.printJson({
      started: !isDry,
      complete: isComplete,
      move,
      secondDaemon,
      notes,
      steps: planJson(session, steps),
    });
  } else if (isDry) session.line(t('cli.say.move-dry'));
  else session.paragraph(t(adviceOn(report), { from: move?.from ?? '', to: move?.to ?? '' }));
  return isDry || isComplete ? exitCodes.ok : exitCodes.failure;
}

/** Returns the last report. */
export async function waitForCopies(
  session: Session,
  client: Pick<ControlClient, 'call'>,
  { from, to }: RecordedMove,
) {
  const { io, json, t } = session;
  const showsProgress = !json && io.isTerminal;
  let report: MoveReport | undefined;
  let least = Infinity;
  let progressMs = io.clock.monotonicMs();
  let timeoutMs = progressTimeoutMs;
  while (!io.interrupt.aborted && io.clock.monotonicMs() - progressMs < timeoutMs) {
    report = await client.call('getMove', {
      from,
      to,
      text: '',
      states: [],
      except: [],
      offset: 0,
      limit: 1,
    });
    const missing = missingIn(report);
    if (missing < least) [least, progressMs] = [missing, io.clock.monotonicMs()];
    if (
      missing === Infinity &&
      timeoutMs < ownersTimeoutMs &&
      (await waitsForOwners(client, report))
    ) {
      timeoutMs = ownersTimeoutMs;
    }
    const isOverdue = io.clock.monotonicMs() - progressMs > thirdSitesTimeoutMs;
    if (hasSettled(report) && (isOverdue || callerObstacles(report).length === 0)) break;
    if (showsProgress && missing < Infinity)
      io.out(`\r\x1b[K${t('cli.say.move-copying', { count: missing })}`);
    await sleep(io.clock, pollIntervalMs, io.interrupt).catch(() => undefined);
  }
  if (showsProgress) io.out('\r\x1b[K');
  return report;
}

/** Whether one of the two registries answers, and is only in doubt because instances may be missing. */
async function waitsForOwners(
  client: Pick<ControlClient, 'call'>,
  { from, to }: MoveReport,
): Promise<boolean> {
  const away = [from, to].flatMap((side) =>
    side?.state === 'registry-away' ? (side.site ?? []) : [],
  );
  if (away.length === 0) return false;
  const { summary, peers } = await client.call('getState', { strict: true });
  return away.some(({ name, own }) => {
    if (own) return summary?.conditions.some(having('effect', 'doubts')) === true;
    const reason = peers?.peers.find(({ cluster }) => cluster === name)?.originReason ?? '';
    return ['waiting-for-owners', 'suspicious-loss'].includes(
      decodeHealthReason(reason).code ?? '',
    );
  });
}

function adviceOn(report: MoveReport | undefined) {
  if (report === undefined || !hasSettled(report)) return 'cli.say.move-incomplete';
  if (missingIn(report) > 0) return 'cli.say.move-excluded';
  return callerObstacles(report).length > 0 ? 'cli.say.move-callers-first' : 'cli.say.move-flows';
}

function notesOn(report: MoveReport, t: Session['t']): string[] {
  const places = report.obstacles.filter(({ code }) => code in placeObstacles);
  const obstacles = [...places, ...callerObstacles(report)];
  return [...obstacles.map((each) => obstacleText(each, report, t)), ...exclusionTexts(report, t)];
}

/** Whether no more copies will come, because rules exclude all that are missing. */
function hasSettled(report: MoveReport): boolean {
  const exclusions = [report.from, report.to].flatMap((side) => side?.exclusions ?? []);
  return [0, exclusions.reduce((sum, { instances }) => sum + instances, 0)].includes(
    missingIn(report),
  );
}

/** Infinite if that is not known. */
function missingIn({ from, to }: MoveReport): number {
  return missingAt(from) + missingAt(to);
}

function missingAt(side: MoveSide | undefined): number {
  return side?.state === 'current' ? (side.missingCopies ?? Infinity) : Infinity;
}
