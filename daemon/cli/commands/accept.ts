// `syncer accept`: confirms that this machine is the site, that another registry is the right one, the new key of a site,
// a syncer that waits, or a restore.

import { isIP } from 'node:net';
import { accept } from '../../../proto/actions/accept.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import type { AcceptResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atOneSite } from '../actions/run-action.ts';
import type { CommandSpec } from '../command.ts';

export const acceptCommand: CommandSpec = {
  name: 'accept',
  oneDaemon: true,
  arguments: '[site]',
  about: 'cli.about.accept',
  examples: [
    'syncer accept --dry-run',
    'syncer accept',
    'syncer accept shanghai',
    'syncer accept 203.0.113.7',
  ],
  options: [{ flags: '--dry-run', about: 'cli.option.accept-dry-run' }],
  exits: ['notFound'],
  ...atOneSite(async (session, [peer]) => {
    const client = await session.connect();
    const { pool, members } = await client.call('getState', {});
    const sites = [
      ...(pool?.sites ?? []),
      ...(members?.members ?? []).map(({ cluster }) => cluster),
    ];
    if (peer !== undefined && !sites.includes(peer) && isIP(peer) === 0) {
      const { addresses } = await client.call('accept', { dryRun: true, peer });
      if (addresses.length === 0)
        throw new SyncerError('request.not-found', { kind: 'cluster', name: peer });
    }
    const asJson = (
      { site, registry, peer: found = '', addresses, suspended }: AcceptResponse,
      accepted: boolean,
    ) =>
      peer === undefined
        ? { site, registry, suspended, accepted }
        : { peer: found, addresses, accepted };
    return actionCommand({
      action: accept(peer),
      planJson: (plan) => asJson(plan, false),
      resultJson: ({ answer }) => asJson(answer, true),
      failure: () => exitCodes.unavailable,
    });
  }),
};
