// Goes back: ends a move, and removes the new site if this daemon has set it up.

import { SyncerError } from '../../proto/errors.ts';
import type {
  CancelMoveRequest,
  CancelMoveResponse,
} from '../../proto/gen/syncer/control/v1/move.ts';
import type { ReadReport } from './report/ports.ts';
import type { Person } from '../model/person.ts';
import { because } from '../model/reason.ts';
import { cancelPlan, stepOf } from './plan.ts';
import { isSecondDirectory, type RunningMove } from './record.ts';
import type { MoveRun } from './run.ts';
import { removeSecondDirectory } from './switch-site.ts';
import { withdrawAtSecond } from './withdraw.ts';
import { isAway } from '../../proto/status/registry-away.ts';

/** A link notices within this time that its peer was killed. */
const disconnectTimeoutMs = 30_000;

/** Rejects with `move.none`, `move.elsewhere`, `move.finishing` or `move.only-new`. */
export async function cancelMove(
  run: MoveRun,
  request: CancelMoveRequest,
  by: Person,
  report: ReadReport,
): Promise<CancelMoveResponse> {
  const { from, to } = run.move();
  const { record } = run;
  const { current } = record;
  if (run.ending === 'finishing') throw new SyncerError('move.finishing', { from, to });
  if (isSecondDirectory(run.context.config.dataDir)) {
    throw new SyncerError('move.elsewhere', { site: from, command: 'cancel' });
  }
  if (current === undefined && run.setting()?.from !== from) {
    const site = run.parts.engine.status().peers.find(({ move }) => move?.from === from)?.cluster;
    throw new SyncerError('move.elsewhere', { site: site ?? from, command: 'cancel' });
  }
  const state = await run.second?.state();
  const { counts, to: side } = await report(from, to);
  // A syncer that has started without its registry knows none of its instances, but their copies are still here.
  const copies = side?.state === 'current' ? 0 : (run.peer(to)?.copies ?? 0);
  const onlyNew = Math.max(counts?.onlyNew ?? 0, copies);
  const { steps, refusal = run.pauseRefusal() } = cancelPlan({
    from,
    to,
    directory: run.second?.directory,
    copiesAtNew: isAway(state?.registry?.reason) ? undefined : state?.figures?.foreignInstances,
    onlyNew,
    openCalls: state?.peers?.calls?.openHere,
    hasThirdSites: run.thirdSites(to).length > 0,
  });
  const answer = { steps, onlyNew, refusal: refusal && stepOf(refusal) };
  if (request.dryRun) return answer;
  if (refusal !== undefined && !request.force) throw refusal;
  run.requireUnchanged(record);
  if (current === undefined) await run.exclusively(() => run.changeSetting(undefined));
  else await run.begin(() => goBack(run, current));
  run.audit(by, because('move-cancelled', { from, to }));
  return answer;
}

/** Can be repeated from any point, and also undoes a start that has failed. */
export async function goBack(run: MoveRun, move: RunningMove): Promise<void> {
  const { parts, context, logger } = run;
  const [from, to] = [move.from.name, move.to.name];
  run.remember({ ...move, phase: 'cancelling' });
  if (run.second !== undefined) await withdrawAtSecond(run, run.second);
  await run.stopSecond();
  await run.until(() => !run.isConnected(to), disconnectTimeoutMs);
  const hasJoined = run.peer(to) !== undefined;
  if (hasJoined) parts.closeSite(to, false);
  // Its key is about to be deleted, and the pool would keep the name for that key.
  if (parts.poolAdmin.view().sites.includes(to)) {
    await parts.poolAdmin
      .expel({ site: to, removeCopies: true })
      .catch((error: unknown) => logger.warn({ err: error }, `${to} could not be expelled`));
  }
  const setting = run.setting();
  if (setting?.to === to)
    await run.changeSetting(hasJoined ? { ...setting, retired: to } : undefined);
  removeSecondDirectory(context.config.dataDir);
  run.remember(undefined);
  logger.info({ from, to }, `the move to ${to} is cancelled`);
}
