// `syncer pause` and `syncer resume`: stop and resume writing, for one cluster or all.

import { timeOfDay } from '../../../proto/status/health.ts';
import { textOption, type CommandSpec } from '../command.ts';
import { durationFrom, endOf } from '../duration.ts';
import type { Session } from '../session.ts';

export const pauseCommand: CommandSpec = {
  name: 'pause',
  arguments: '[cluster]',
  about: 'cli.about.pause',
  examples: ['syncer pause', 'syncer pause shanghai --for 2h'],
  options: [{ flags: '--for <duration>', about: 'cli.option.pause-for' }],
  exits: ['notFound'],
  run(session, [cluster = ''], options) {
    const text = textOption(options, 'for');
    const forMs = text === undefined ? undefined : durationFrom('--for', text);
    return change(session, 'pause', cluster, forMs);
  },
};

export const resumeCommand: CommandSpec = {
  name: 'resume',
  arguments: '[cluster]',
  about: 'cli.about.resume',
  examples: ['syncer resume', 'syncer resume shanghai'],
  exits: ['notFound'],
  run: (session, [cluster = '']) => change(session, 'resume', cluster),
};

async function change(
  session: Session,
  method: 'pause' | 'resume',
  cluster: string,
  forMs?: number,
): Promise<void> {
  const client = await session.connect();
  const untilMs = await endOf(client, forMs);
  const { pausedAll, pausedClusters } = await client.call(method, { cluster, untilMs });
  if (session.json) {
    const end = untilMs === undefined ? {} : { untilMs };
    session.printJson({ pausedAll, pausedClusters, ...end });
    return;
  }
  const { t } = session;
  if (pausedAll && method === 'resume') session.paragraph(t('cli.say.still-paused', { cluster }));
  else if (pausedAll) session.line(t('cli.say.paused-all'));
  else if (pausedClusters.length === 0) session.line(t('cli.say.nothing-paused'));
  else session.line(t('cli.say.paused', { clusters: pausedClusters.join(', ') }));
  if (untilMs !== undefined) {
    const time = timeOfDay(untilMs, t, session.nowMs());
    session.line(t('cli.say.paused-until', { time }));
  }
}
