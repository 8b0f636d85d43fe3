// `syncer restart` and `syncer stop`.

import { exitCodes } from '../../../proto/errors.ts';
import { afterRestart } from '../after-restart.ts';
import { planOptions, type CommandSpec } from '../command.ts';

export const restartCommand: CommandSpec = {
  name: 'restart',
  oneDaemon: true,
  about: 'cli.about.restart',
  examples: ['syncer restart', 'syncer restart --at lab-3'],
  options: planOptions,
  exits: ['config', 'io'],
  async run(given) {
    const { t, json, target } = given;
    const { identity } = await (await given.connect()).call('getState', {});
    const node = identity?.node ?? '';
    // Another replica would answer in its place, and pass for the restarted one.
    const session =
      identity?.leader !== undefined && target ? given.at({ ...target, node }) : given;
    const client = await session.connect();
    await client.call('restart', {});
    if (!json) session.line(t('cli.fleet.restarting', { node }));
    const back = await afterRestart(session, client);
    back?.close();
    if (json) session.printJson({ node, restarted: back !== undefined });
    else if (back !== undefined) session.line(t('cli.fleet.restarted'));
    else session.paragraph(t(target ? 'cli.fleet.not-back-there' : 'cli.fleet.not-back'));
    return back === undefined ? exitCodes.unavailable : exitCodes.ok;
  },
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
