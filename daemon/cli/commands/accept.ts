// `syncer accept`: confirms that this machine is the site, that another registry is the right one, or the new key of a site.

import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { afterRestart } from '../after-restart.ts';
import type { CommandSpec } from '../command.ts';
import type { Session } from '../session.ts';

export const acceptCommand: CommandSpec = {
  name: 'accept',
  oneDaemon: true,
  arguments: '[site]',
  about: 'cli.about.accept',
  examples: ['syncer accept --dry-run', 'syncer accept', 'syncer accept shanghai'],
  options: [{ flags: '--dry-run', about: 'cli.option.accept-dry-run' }],
  exits: ['notFound'],
  async run(session, [peer], options) {
    const { t } = session;
    const dryRun = options.dryRun === true;
    if (peer !== undefined) return acceptKey(session, peer, dryRun);
    const client = await session.connect();
    const { site, registry } = await client.call('accept', { dryRun });
    const accepted = !dryRun && (site !== '' || registry !== '');
    const restarted = accepted ? await afterRestart(session, client) : undefined;
    restarted?.close();
    const isMissing = accepted && restarted === undefined;
    if (session.json) session.printJson({ site, registry, accepted });
    else {
      const done = accepted ? 'yes' : 'no';
      if (site !== '') session.paragraph(t('cli.say.accept-site', { site, done }));
      if (registry !== '') session.paragraph(t('cli.say.accept-registry', { registry, done }));
      if (site === '' && registry === '') session.line(t('cli.say.accept-nothing'));
      if (isMissing) session.paragraph(t('cli.say.accept-not-back'));
    }
    return isMissing ? exitCodes.unavailable : exitCodes.ok;
  },
};

async function acceptKey(session: Session, peer: string, dryRun: boolean): Promise<number> {
  const client = await session.connect();
  const { pool } = await client.call('getState', {});
  if (pool?.sites.includes(peer) !== true) {
    throw new SyncerError('request.not-found', { kind: 'cluster', name: peer });
  }
  // Asks first, because a daemon before 0.4.0 would ignore the site, and accept its own machine.
  const isNew = (await client.call('accept', { dryRun: true, peer })).peer === peer;
  const accepted = isNew && !dryRun;
  if (accepted) await client.call('accept', { dryRun: false, peer });
  const done = accepted ? 'yes' : 'no';
  if (session.json) session.printJson({ peer: isNew ? peer : '', accepted });
  else
    session.paragraph(
      session.t(isNew ? 'cli.say.accept-key' : 'cli.say.accept-no-key', { peer, done }),
    );
  return exitCodes.ok;
}
