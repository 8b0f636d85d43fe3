// `syncer leave` and `syncer force-leave`.

import { textOption, type CommandSpec } from '../command.ts';
import { durationFrom } from '../duration.ts';

export const leaveCommand: CommandSpec = {
  name: 'leave',
  oneDaemon: true,
  about: 'cli.about.leave',
  examples: ['syncer leave', 'syncer leave --for 2h'],
  options: [{ flags: '--for <duration>', about: 'cli.option.leave-for' }],
  async run(session, _args, options) {
    const text = textOption(options, 'for');
    const forMs = text === undefined ? undefined : durationFrom('--for', text);
    const { t, json } = session;
    const client = await session.connect();
    if (forMs === undefined) {
      await client.call('leave', {});
      if (json) session.printJson({ left: true });
      else session.line(t('cli.say.left'));
      return;
    }
    const duration = session.words.duration(forMs);
    if (!json) session.line(t('cli.say.away-lasting', { duration }));
    const { shortLeases } = await client.call('leave', { forMs });
    if (json) {
      const awayUntilMs = session.nowMs() + forMs;
      session.printJson({ left: true, awayUntilMs, shortLeases });
      return;
    }
    session.line(t('cli.say.away', { duration }));
    if (shortLeases > 0) session.paragraph(t('cli.say.away-short', { count: shortLeases }));
  },
};

export const forceLeaveCommand: CommandSpec = {
  name: 'force-leave',
  arguments: '<member>',
  about: 'cli.about.force-leave',
  examples: ['syncer force-leave edge-7', 'syncer force-leave edge-7 --prune'],
  options: [{ flags: '--prune', about: 'cli.option.prune' }],
  exits: ['notFound'],
  async run(session, [node = ''], options) {
    const client = await session.connect();
    await client.call('forceLeave', { node, prune: options.prune === true });
    if (session.json) session.printJson({ node });
    else session.line(session.t('cli.say.force-left', { node }));
  },
};
