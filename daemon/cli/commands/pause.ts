// `syncer pause` and `syncer resume`: stop and resume writing, for one cluster or all.

import { SyncerError } from '../../../proto/errors.ts';
import { timeOfDay } from '../../../proto/status/health.ts';
import { textOption, planOptions, type CommandSpec } from '../command.ts';
import { durationFrom, fetchEndTime } from '../duration.ts';
import type { Session } from '../session.ts';

export const pauseCommand: CommandSpec = {
  name: 'pause',
  arguments: '[site]',
  about: 'cli.about.pause',
  examples: [
    'syncer pause',
    'syncer pause shanghai --for 2h',
    'syncer pause --direction both --for 30m',
  ],
  options: [
    { flags: '--for <duration>', about: 'cli.option.pause-for' },
    { flags: '--direction <direction>', about: 'cli.option.pause-direction' },
    ...planOptions,
  ],
  exits: ['notFound'],
  run(session, [cluster = ''], options) {
    const text = textOption(options, 'for');
    const forMs = text === undefined ? undefined : durationFrom('--for', text);
    return change(session, 'pause', cluster, forMs, textOption(options, 'direction'));
  },
};

export const resumeCommand: CommandSpec = {
  name: 'resume',
  arguments: '[site]',
  about: 'cli.about.resume',
  examples: ['syncer resume', 'syncer resume shanghai'],
  options: planOptions,
  exits: ['notFound'],
  run: (session, [cluster = '']) => change(session, 'resume', cluster),
};

async function change(
  session: Session,
  method: 'pause' | 'resume',
  cluster: string,
  forMs?: number,
  direction?: string,
): Promise<void> {
  const client = await session.connect();
  const untilMs = await fetchEndTime(client, forMs);
  const { pausedAll, pausedClusters, exportPaused } = await client.call(method, {
    cluster,
    untilMs,
    direction,
  });
  // A daemon of an earlier version ignores the direction.
  if (direction === 'both' && exportPaused !== true) {
    throw new SyncerError('request.export-not-pausable', { cluster, why: 'version' });
  }
  if (session.json) {
    const end = untilMs === undefined ? {} : { untilMs };
    session.printJson({
      pausedAll,
      pausedClusters,
      ...(exportPaused === true && { exportPaused }),
      ...end,
    });
    return;
  }
  const { t } = session;
  if (pausedAll && method === 'resume') session.paragraph(t('cli.say.still-paused', { cluster }));
  else if (pausedAll) session.line(t('cli.say.paused-all'));
  else if (pausedClusters.length === 0) session.line(t('cli.say.nothing-paused'));
  else session.line(t('cli.say.paused', { clusters: pausedClusters.join(', ') }));
  if (method === 'pause') {
    session.paragraph(
      t('health.pause.effect', { direction: exportPaused === true ? 'both' : 'import' }),
    );
  }
  if (untilMs !== undefined) {
    const time = timeOfDay(untilMs, t, session.nowMs());
    session.line(t('cli.say.paused-until', { time }));
  }
}
