// `syncer dismiss`: stops reporting a service that is meant to have nothing up.

import { dismiss } from '../../../proto/actions/dismiss.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atAnySites } from '../actions/run-action.ts';
import { planOptions, type CommandSpec } from '../command.ts';

export const dismissCommand: CommandSpec = {
  name: 'dismiss',
  arguments: '[services...]',
  about: 'cli.about.dismiss',
  examples: ['syncer dismiss shop/orders', 'syncer dismiss --all'],
  options: [{ flags: '--all', about: 'cli.option.dismiss-all' }, ...planOptions],
  exits: ['notFound'],
  ...atAnySites((_session, services, options) => {
    const all = options.all === true;
    if (all === services.length > 0) {
      const missing = { command: 'syncer dismiss', argument: '<services...> | --all' };
      throw new SyncerError('request.missing-argument', missing);
    }
    return actionCommand({
      action: dismiss(all ? 'all' : services),
      planJson: ({ titles }) => (titles.length === 0 ? {} : { services: titles }),
      resultJson: ({ dismissed }) => ({ dismissed }),
    });
  }),
};
