// The steps of a move as the control API calls them, and what goes on by itself after a start.

import { existsSync } from 'node:fs';
import type { MoveSteps } from './report/ports.ts';
import type { ControlParts } from '../app/control-parts.ts';
import type { StartContext } from '../app/start-context.ts';
import { cancelMove, goBack } from './cancel.ts';
import { finishMove, retireOldSite } from './finish.ts';
import { isSecondDirectory, secondSettingsFile } from './record.ts';
import { assessRetirement } from './retirement.ts';
import { MoveRun } from './run.ts';
import { startMove } from './start.ts';
import { whileMoving } from './while-moving.ts';

/** `sites` returns the other sites that this daemon knows. Throws `data-dir.unusable`. */
export function startMoves(
  context: StartContext,
  parts: ControlParts,
  sites: () => readonly string[],
): MoveSteps {
  const run = new MoveRun(context, parts);
  context.onStop('second daemon', () => run.stop());
  resume(run);
  watchRetirements(run);

  const secondDaemon: MoveSteps['secondDaemon'] = () => {
    if (run.second === undefined) return undefined;
    const { site, directory, isAnswering, problem } = run.second.health;
    const isUp = isAnswering && run.record.current?.phase !== 'starting';
    const state = problem !== undefined ? 'failed' : isUp ? 'running' : 'starting';
    return { site, state: run.ending || state, problem: problem ?? '', dataDirectory: directory };
  };
  return {
    secondDaemon,
    pair() {
      const { current } = run.record;
      if (current?.hasSecond === true) return { from: current.from.name, to: current.to.name };
      return isSecondDirectory(context.config.dataDir) ? run.setting() : undefined;
    },
    health: () => (run.record.current?.phase === 'running' ? run.second?.health : undefined),
    finished() {
      const { finished } = run.record;
      if (finished === undefined) return undefined;
      const side = (site: typeof finished.from) => ({
        ...site,
        own: site.name === parts.site.cluster,
      });
      return { ...finished, from: side(finished.from), to: side(finished.to) };
    },
    async start(request, by) {
      const started = await run.exclusively(async () => startMove(run, request, sites(), by));
      return { ...started, secondDaemon: secondDaemon() };
    },
    finish: (request, by, report) => finishMove(run, request, by, report),
    cancel: (request, by, report) => cancelMove(run, request, by, report),
  };
}

function resume(run: MoveRun): void {
  const move = run.record.current;
  if (move === undefined) return;
  const isSetUp = existsSync(secondSettingsFile(run.context.config.dataDir));
  if (move.hasSecond && (isSetUp || move.phase === 'running')) run.startSecond(move.to.name);
  if (move.phase === 'running') return;
  const step = move.phase === 'finishing' ? retireOldSite : goBack;
  // `begin` has logged it.
  run.begin(() => step(run, move)).catch(() => undefined);
}

function watchRetirements(run: MoveRun): void {
  const { context, parts, logger } = run;
  const own = parts.site.cluster;
  /** A site is closed once for each time that it goes away, so that `syncer retire --undo` holds. */
  let closed: readonly string[] = [];
  let hasAnnounced = false;
  const check = (): void => {
    const status = parts.engine.status();
    const { close, leaves, move } = assessRetirement(status, (site) =>
      parts.site.directory.successors.successorsOf(site),
    );
    for (const site of close) {
      if (closed.includes(site) || status.retired?.includes(site) === true) continue;
      logger.info({ site }, `${site} was retired by a move, and its copies are removed`);
      parts.closeSite(site, false);
    }
    closed = close;
    if (move !== status.move && run.record.current === undefined) {
      run
        .changeSetting(move)
        .catch((error: unknown) => logger.warn({ err: error }, 'the move could not be updated'));
    }
    // One interval later, so that the other sites have heard it.
    if (leaves && hasAnnounced) {
      timer.cancel();
      logger.warn(
        {},
        `${own} was retired by a move: to use it again, remove “move” from its settings`,
      );
      void parts.leave(undefined);
    }
    hasAnnounced = leaves;
  };
  const timer = whileMoving(parts.engine, context.clock, check);
  context.onStop('retirements', () => timer.cancel());
  if (parts.engine.knowsMove()) check();
}
