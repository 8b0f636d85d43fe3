// `syncer dismiss`: stops reporting a service that is meant to have nothing up.

import { SyncerError } from '../../../proto/errors.ts';
import { planOptions, type CommandSpec } from '../command.ts';

export const dismissCommand: CommandSpec = {
  name: 'dismiss',
  arguments: '[services...]',
  about: 'cli.about.dismiss',
  examples: ['syncer dismiss shop/orders', 'syncer dismiss --all'],
  options: [{ flags: '--all', about: 'cli.option.dismiss-all' }, ...planOptions],
  exits: ['notFound'],
  async run(session, services, options) {
    const all = options.all === true;
    if (!all && services.length === 0) {
      const missing = { command: 'syncer dismiss', argument: '<services...> | --all' };
      throw new SyncerError('request.missing-argument', missing);
    }
    const client = await session.connect();
    const { dismissed } = await client.call('dismissServices', { services: [...services], all });
    const values = { count: dismissed.length, service: dismissed[0] ?? '' };
    if (session.json) session.printJson({ dismissed });
    else session.paragraph(session.t('cli.say.dismissed', values));
  },
};
