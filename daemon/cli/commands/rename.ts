// `syncer rename`: gives a member of a closed pool another name.

import { exitCodes } from '../../../proto/errors.ts';
import { afterRestart } from '../after-restart.ts';
import { dryRunOption, type CommandSpec } from '../command.ts';
import { canAsk, isConfirmed } from '../confirm.ts';

export const renameCommand: CommandSpec = {
  name: 'rename',
  oneDaemon: true,
  arguments: '<name>',
  about: 'cli.about.rename',
  examples: ['syncer rename shanghai --dry-run', 'syncer rename shanghai'],
  options: [{ flags: '--yes', about: 'cli.option.yes' }, dryRunOption],
  exits: ['config'],
  async run(session, [name = ''], options) {
    const { t } = session;
    const client = await session.connect();
    const { from, to } = await client.call('renameSite', { name, dryRun: true });
    if (!session.json) session.paragraph(t('cli.say.rename-effect'));
    if (options.dryRun === true) {
      if (session.json) session.printJson({ from, to, renamed: false });
      else session.line(t('cli.say.rename-dry', { from, to }));
      return exitCodes.ok;
    }
    const asks = canAsk(session) && options.yes !== true;
    if (asks && !(await isConfirmed(session, t('cli.say.rename-ask', { from, to }))))
      return exitCodes.ok;
    await client.call('renameSite', { name, dryRun: false });
    const restarted = await afterRestart(session, client);
    restarted?.close();
    if (session.json) session.printJson({ from, to, renamed: true });
    else if (restarted === undefined) session.paragraph(t('cli.say.accept-not-back'));
    else session.paragraph(t('cli.say.renamed', { from, to }));
    return restarted === undefined ? exitCodes.unavailable : exitCodes.ok;
  },
};
