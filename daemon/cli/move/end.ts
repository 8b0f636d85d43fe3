// `syncer move finish` and `syncer move cancel`: show the plan, ask, and wait until it is carried out.

import { setTimeout } from 'node:timers/promises';
import type { ControlClient } from '../../../proto/control/client.ts';
import { exitCodes, isErrorCode, SyncerError } from '../../../proto/errors.ts';
import type { ListMovesResponse, MoveStep } from '../../../proto/gen/syncer/control/v1/move.ts';
import { listOption, type OptionValues } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import type { Session } from '../session.ts';
import { planJson, printPlan } from './plan-view.ts';

const pollIntervalMs = 200;
/** The daemon restarts as the new site within this time. */
const restartTimeoutMs = 90_000;

export async function runEnd(
  session: Session,
  method: 'finishMove' | 'cancelMove',
  options: OptionValues,
): Promise<number> {
  const { t, json } = session;
  const [force, isDry] = [options.force === true, options.dryRun === true];
  const request = {
    force,
    ...(method === 'finishMove' && { except: listOption(options, 'except') }),
  };
  const client = await session.connect();
  const { steps, refusal } = await client.call(method, { ...request, dryRun: true });
  const plan = { steps: planJson(session, steps) };
  if (!json) printPlan(session, steps);
  if (refusal !== undefined && !force) throw errorOf(refusal);
  if (isDry || (options.yes !== true && !(await isConfirmed(session, t('cli.say.move-ask'))))) {
    if (json) session.printJson({ done: false, ...plan });
    else session.line(t(isDry ? 'cli.say.move-dry' : 'cli.say.move-needs-yes'));
    return exitCodes.ok;
  }
  const before = await client.call('listMoves', {});
  await client.call(method, { ...request, dryRun: false });
  const after = await waitUntil(session, client, ({ finished, secondDaemon }) =>
    method === 'finishMove'
      ? finished?.finishedMs !== before.finished?.finishedMs
      : secondDaemon === undefined,
  );
  const finished = method === 'finishMove' ? after?.finished : undefined;
  if (json) session.printJson({ done: after !== undefined, ...plan, finished });
  else if (after === undefined) session.paragraph(t('cli.say.move-goes-on'));
  else if (finished === undefined) session.paragraph(t('cli.say.move-cancelled'));
  else {
    const names = { from: finished.from?.name ?? '', to: finished.to?.name ?? '' };
    session.paragraph(t('cli.say.move-finished', { ...names, backup: finished.backup || 'none' }));
  }
  return after === undefined ? exitCodes.failure : exitCodes.ok;
}

function errorOf({ code, texts, numbers }: MoveStep): SyncerError {
  if (isErrorCode(code)) return new SyncerError(code, { ...texts, ...numbers });
  // A newer daemon may know more reasons.
  return new SyncerError('request.missing-argument', {
    argument: '--force',
    command: 'syncer move',
  });
}

/** Asks through a restart of the daemon. `undefined` if it stays away, or somebody interrupts. */
async function waitUntil(
  { io }: Session,
  before: ControlClient,
  isDone: (moves: ListMovesResponse) => boolean,
): Promise<ListMovesResponse | undefined> {
  let answeredMs = io.clock.monotonicMs();
  while (!io.interrupt.aborted && io.clock.monotonicMs() - answeredMs < restartTimeoutMs) {
    try {
      const client = await before.reconnect();
      const moves = await client.call('listMoves', {}).finally(() => client.close());
      if (isDone(moves)) return moves;
      answeredMs = io.clock.monotonicMs();
    } catch {
      // It is restarting.
    }
    await setTimeout(pollIntervalMs, undefined, { signal: io.interrupt }).catch(() => undefined);
  }
  return undefined;
}
