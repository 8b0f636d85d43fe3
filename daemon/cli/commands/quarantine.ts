// `syncer quarantine`: takes the copies of a silent site out of service until it is back.

import { listOf } from '../../../proto/control/held-facts.ts';
import type { CommandSpec } from '../command.ts';

export const quarantineCommand: CommandSpec = {
  name: 'quarantine',
  arguments: '<site>',
  about: 'cli.about.quarantine',
  examples: [
    'syncer quarantine shanghai --dry-run',
    'syncer quarantine shanghai',
    'syncer quarantine shanghai --undo',
  ],
  options: [
    { flags: '--dry-run', about: 'cli.option.move-dry-run' },
    { flags: '--undo', about: 'cli.option.undo' },
  ],
  exits: ['notFound'],
  async run(session, [site = ''], options) {
    const client = await session.connect();
    const action = options.dryRun === true ? 'plan' : options.undo === true ? 'end' : 'start';
    const { copies, losing, unlisted } = await client.call('quarantine', { cluster: site, action });
    if (session.json) {
      session.printJson({ action, copies, losing, unlisted });
      return;
    }
    const { t } = session;
    session.paragraph(t('quarantine.outcome', { action, site, copies }));
    if (action !== 'end') {
      session.paragraph(t('quarantine.losing', { count: losing.length, names: listOf(losing, t) }));
    }
    if (unlisted > 0) session.paragraph(t('quarantine.unlisted', { count: unlisted, site }));
  },
};
