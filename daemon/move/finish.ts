// Finishes a move. The copies leave the old registry first, while the old site still exports, and the site is retired
// last, when its syncer has left. So no other registry loses anything that applications have registered at the new one.

import { accessSync, constants, existsSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import type {
  FinishMoveRequest,
  FinishMoveResponse,
} from '../../proto/gen/syncer/control/v1/move.ts';
import type { ReadReport } from './report/ports.ts';
import { folderName } from '../config/node-name.ts';
import { ruleValuesOf } from '../config/rule-values.ts';
import { readRulesRecord } from '../config/migration.ts';
import type { Person } from '../model/person.ts';
import { because } from '../model/reason.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { finishPlan, stepOf } from './plan.ts';
import type { RunningMove } from './record.ts';
import type { MoveRun } from './run.ts';
import { missingRestrictions } from './shared-rules.ts';
import { ownRegistryReason, withdrawHere } from './withdraw.ts';
import { isAway } from '../../proto/status/registry-away.ts';

/** The other sites keep the copies of the new site for this long, whatever their absence policy. */
const switchMs = 120_000;
/** The answer to the request is sent before the restart. */
const answerMs = 300;

/** Rejects with `move.…` or `settings.unwritable`. */
export async function finishMove(
  run: MoveRun,
  request: FinishMoveRequest,
  by: Person,
  reportOf: ReadReport,
): Promise<FinishMoveResponse> {
  const { from, to } = run.move();
  // Going back has withdrawn the copies from the new registry.
  if (run.ending === 'cancelling') throw new SyncerError('move.busy');
  const { record } = run;
  const { engine, site } = run.parts;
  const report = await reportOf(from, to);
  const state = await run.second?.state();
  const atNew = (state?.peers ?? engine.status()).peers;
  const thirdSites = run.thirdSites(site.cluster === from ? to : from);
  const isHeard = (name: string): boolean =>
    atNew.some(({ cluster, link }) => cluster === name && link === 'connected');
  const plan = finishPlan({
    from,
    to,
    own: site.cluster,
    report,
    backup: run.second && backupOf(run, from),
    isOtherConnected: run.isConnected(site.cluster === from ? to : from),
    copiesHere: isAway(ownRegistryReason(run)) ? undefined : engine.status().foreignInstances,
    isOldOff: site.cluster === from && ownRegistryReason(run) === 'unreachable',
    copiesAtNew: atNew.find(({ cluster }) => cluster === from)?.copies ?? 0,
    lostRules: lostRules(run),
    openCalls: openCalls(run, state),
    thirdSites,
    unreached: thirdSites.filter((name) => !isHeard(name)),
  });
  // A person has decided already.
  const refusal = run.ending === 'finishing' ? undefined : (run.pauseRefusal() ?? plan.refusal);
  const answer = { report, steps: plan.steps, refusal: refusal && stepOf(refusal) };
  if (request.dryRun) return answer;
  if (refusal !== undefined && !request.force) throw refusal;
  run.requireUnchanged(record);
  requireWritableSettings(run);
  const move = record.current ?? {
    from: { name: from, kind: report.from?.site?.kind ?? '' },
    to: { name: to, kind: report.to?.site?.kind ?? '' },
    hasSecond: false,
    phase: 'running',
  };
  await run.begin(() => {
    run.audit(by, because('move-finished', { from, to }));
    return retireOldSite(run, move);
  });
  return answer;
}

/** Can be repeated from any point. */
export async function retireOldSite(run: MoveRun, move: RunningMove): Promise<void> {
  const { parts, context, logger } = run;
  const [from, to] = [move.from.name, move.to.name];
  if (move.backup !== undefined) return;
  run.remember({ ...move, phase: 'finishing' });
  if (move.hasSecond) run.appointSuccessor(to);
  if (parts.site.cluster === from) await withdrawHere(run);
  if (!move.hasSecond) {
    // retirement.ts does the rest, at every syncer.
    await run.changeSetting({ ...run.setting(), from, to, retired: from });
    const finishedMs = context.clock.nowMs();
    run.remember(undefined, { finished: { ...move, finishedMs, backup: '' } });
    return;
  }
  run.shareSettings();
  run.remember({ ...move, phase: 'saving', backup: backupOf(run, from) });
  await run.second
    ?.leave(switchMs)
    .catch((error: unknown) => logger.warn({ err: error }, `${to} has left without a goodbye`));
  await run.stopSecond();
  logger.info({ from, to }, `restarting as ${to}`);
  context.clock.after(answerMs, () => context.requestExit('restart'));
}

function openCalls({ parts }: MoveRun, second: State | undefined): number | undefined {
  const here = parts.site.gateway?.traffic.map(({ open }) => open) ?? [];
  const counts = [...here, second?.peers?.calls?.openHere].filter((count) => count !== undefined);
  return counts.length === 0 ? undefined : counts.reduce((sum, count) => sum + count);
}

/** Returns the restrictions that would end with the old site. Those in its file count, even if they are not in force yet. */
function lostRules({ context, second }: MoveRun): readonly string[] {
  const atNew = second && readRulesRecord(second.directory)?.values;
  return atNew === undefined
    ? []
    : missingRestrictions(ruleValuesOf(context.configAccess.view().values), atNew);
}

function backupOf({ context }: MoveRun, site: string): string {
  const day = new Date(context.clock.nowMs()).toISOString().slice(0, 10);
  const usual = path.resolve(
    dataPath(context.config.dataDir, 'retired'),
    `${folderName(site)}-${day}`,
  );
  let backup = usual;
  for (let number = 2; existsSync(backup); number += 1) backup = `${usual}-${number}`;
  return backup;
}

/** The settings are written last, when nothing can be undone any more. */
function requireWritableSettings({ context }: MoveRun): void {
  const { file } = context.configAccess.view();
  try {
    accessSync(path.dirname(file), constants.W_OK);
  } catch (thrown) {
    throw new SyncerError('settings.unwritable', { file, reason: errorMessage(thrown) }, thrown);
  }
}
