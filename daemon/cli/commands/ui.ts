// `syncer ui`: a link that opens the daemon's page in a browser, once.

import { formatDuration } from '../../../proto/status/health.ts';
import { roles } from '../../../proto/control/roles.ts';
import { textOption, type CommandSpec } from '../command.ts';

export const uiCommand: CommandSpec = {
  name: 'ui',
  about: 'cli.about.ui',
  examples: ['syncer ui', 'syncer ui --role viewer', 'xdg-open "$(syncer ui --json | jq -r .url)"'],
  options: [{ flags: '--role <role>', about: 'cli.option.ui-role', choices: roles }],
  async run(session, _args, options) {
    const client = await session.connect();
    const role = textOption(options, 'role') ?? '';
    const {
      url,
      expiresMs,
      localUrl,
      isReusable = false,
    } = await client.call('makeUiLink', { role });
    if (session.json) {
      session.printJson({ url, expiresMs, localUrl });
      return;
    }
    const { t, io } = session;
    // Only the link goes to standard output, so that it can be piped.
    session.line(url);
    if (localUrl !== undefined) io.error(`${t('cli.say.ui-local', { url: localUrl })}\n`);
    const left = formatDuration(expiresMs - session.nowMs(), t);
    io.error(`${t('cli.say.ui-expires', { left, isReusable })}\n`);
  },
};
