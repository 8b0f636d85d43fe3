// `syncer leave` and `syncer force-leave`.

import { leave } from '../../../proto/actions/leave.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { actionCommand } from '../actions/action-command.ts';
import { runAction } from '../actions/run-action.ts';
import type { CommandSpec } from '../command.ts';
import { durationOption } from '../duration.ts';

export const leaveCommand: CommandSpec = {
  name: 'leave',
  oneDaemon: true,
  about: 'cli.about.leave',
  examples: ['syncer leave', 'syncer leave --for 2h'],
  options: [
    { flags: '--for <duration>', about: 'cli.option.leave-for' },
    { flags: '--confirm <site>', about: 'cli.option.leave-confirm' },
  ],
  run(session, _args, options) {
    const forMs = durationOption(options, 'for');
    const site = session.target?.site ?? '';
    const command = actionCommand({
      action: leave(forMs, site !== ''),
      planJson: () => ({ left: false }),
      resultJson: ({ shortLeases }, { endedCalls }) => ({
        left: true,
        ...(forMs !== undefined && { awayUntilMs: session.nowMs() + forMs, shortLeases }),
        endedCalls,
      }),
      question: { text: session.t('cli.fleet.leave-ask', { site }), answers: [site] },
      unconfirmed: new SyncerError('manage.unconfirmed', { site }),
    });
    return runAction(session, command, { yes: options.confirm === site });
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
