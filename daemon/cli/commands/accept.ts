// `syncer accept`: confirms that this machine is the site, or that another registry is the right one.

import { exitCodes } from '../../../proto/errors.ts';
import { afterRestart } from '../after-restart.ts';
import type { CommandSpec } from '../command.ts';

export const acceptCommand: CommandSpec = {
  name: 'accept',
  oneDaemon: true,
  about: 'cli.about.accept',
  examples: ['syncer accept --dry-run', 'syncer accept'],
  options: [{ flags: '--dry-run', about: 'cli.option.accept-dry-run' }],
  async run(session, _args, options) {
    const { t } = session;
    const dryRun = options.dryRun === true;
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
