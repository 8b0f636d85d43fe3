// `syncer accept`: confirms that this machine is the site, that another registry is the right one, or the new key of a site.

import { accept } from '../../../proto/actions/accept.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atOneSite } from '../actions/run-action.ts';
import type { CommandSpec } from '../command.ts';

export const acceptCommand: CommandSpec = {
  name: 'accept',
  oneDaemon: true,
  arguments: '[site]',
  about: 'cli.about.accept',
  examples: ['syncer accept --dry-run', 'syncer accept', 'syncer accept shanghai'],
  options: [{ flags: '--dry-run', about: 'cli.option.accept-dry-run' }],
  exits: ['notFound'],
  ...atOneSite(async (session, [peer]) => {
    const { pool } = await (await session.connect()).call('getState', {});
    if (peer !== undefined && pool?.sites.includes(peer) !== true)
      throw new SyncerError('request.not-found', { kind: 'cluster', name: peer });
    const asJson = ({ site = '', registry = '', peer: found = '' }, accepted: boolean) =>
      peer === undefined ? { site, registry, accepted } : { peer: found, accepted };
    return actionCommand({
      action: accept(peer),
      planJson: (plan) => asJson(plan, false),
      resultJson: ({ answer }) => asJson(answer, true),
      failure: () => exitCodes.unavailable,
    });
  }),
};
