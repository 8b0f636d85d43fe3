// `syncer leave` and `syncer force-leave`.

import { SyncerError } from '../../../proto/errors.ts';
import { textOption, type CommandSpec } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import { durationFrom } from '../duration.ts';

export const leaveCommand: CommandSpec = {
  name: 'leave',
  oneDaemon: true,
  about: 'cli.about.leave',
  examples: ['syncer leave', 'syncer leave --for 2h'],
  options: [
    { flags: '--for <duration>', about: 'cli.option.leave-for' },
    { flags: '--confirm <site>', about: 'cli.option.leave-confirm' },
  ],
  async run(session, _args, options) {
    const text = textOption(options, 'for');
    const forMs = text === undefined ? undefined : durationFrom('--for', text);
    const { t, json } = session;
    const client = await session.connect();
    const site = session.target?.site;
    if (
      site !== undefined &&
      options.confirm !== site &&
      !(await isConfirmed(session, t('cli.fleet.leave-ask', { site }), [site]))
    ) {
      throw new SyncerError('manage.unconfirmed', { site });
    }
    // An older daemon does not know the request, and no failure here may prevent the stop.
    const calls = await client.call('getCalls', {}).catch(() => undefined);
    const endedCalls =
      calls?.sites.length === 0 && calls.openHere === 0 ? undefined : calls?.openHere;
    if (!json && endedCalls !== undefined) session.line(t('cli.calls.ends', { count: endedCalls }));
    if (forMs === undefined) {
      await client.call('leave', {});
      if (json) session.printJson({ left: true, endedCalls });
      else session.line(t('cli.say.left'));
      return;
    }
    const duration = session.words.duration(forMs);
    if (!json) session.line(t('cli.say.away-lasting', { duration }));
    const { shortLeases } = await client.call('leave', { forMs });
    if (json) {
      const awayUntilMs = session.nowMs() + forMs;
      session.printJson({ left: true, awayUntilMs, shortLeases, endedCalls });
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
