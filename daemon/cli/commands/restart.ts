// `syncer restart` and `syncer stop`.

import { restart } from '../../../proto/actions/restart.ts';
import { nodesOf } from '../../../proto/actions/syncers.ts';
import { exitCodes } from '../../../proto/errors.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atAnySites } from '../actions/run-action.ts';
import { planOptions, type CommandSpec } from '../command.ts';

export const restartCommand: CommandSpec = {
  name: 'restart',
  oneDaemon: true,
  about: 'cli.about.restart',
  examples: ['syncer restart', 'syncer restart --at lab-3'],
  options: planOptions,
  exits: ['config', 'io'],
  ...atAnySites(() =>
    actionCommand({
      action: restart(),
      planJson: (syncers) => ({ action: 'restart', nodes: nodesOf(syncers) }),
      resultJson({ node, restarted: nodes, missing, left: rest }) {
        const left = [missing ?? [], rest].flat();
        return { node, restarted: left.length === 0, nodes, left };
      },
      failure: ({ undone }) => (undone ? exitCodes.config : exitCodes.unavailable),
    }),
  ),
};

export const stopCommand: CommandSpec = {
  name: 'stop',
  oneDaemon: true,
  about: 'cli.about.stop',
  examples: ['syncer stop'],
  async run(session) {
    const client = await session.connect();
    await client.call('shutdown', { reason: 'syncer stop' });
    if (session.json) session.printJson({ stopping: true });
    else session.line(session.t('cli.fleet.stopping'));
  },
};
