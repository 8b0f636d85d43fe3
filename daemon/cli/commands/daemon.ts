// `syncer daemon`: runs the syncer until it is told to stop.

import { flushCompileCache } from 'node:module';
import { exitCodes } from '../../../proto/errors.ts';
import type { CommandSpec, OptionValues } from '../command.ts';
import { configInput, loadFrom } from '../config-options.ts';
import { configOptions } from '../config/flags.ts';
import { outputClosed } from '../io.ts';
import { problemsJson, printNotices, printConfigProblems } from '../problem-list.ts';
import { serviceNotices } from '../service-notice.ts';
import type { Session } from '../session.ts';

/** The process ends at the latest this long after the daemon has stopped, even if something keeps it alive. */
const lingerMs = 5_000;

export const daemonCommand: CommandSpec = {
  name: 'daemon',
  about: 'cli.about.daemon',
  examples: [
    'syncer daemon --sc-addr http://10.0.0.10:30100 --bind-addr 10.0.0.10:30190 \\',
    '  --rpc-addr 10.0.0.10:30191',
    'syncer daemon --config /etc/syncer/syncer.yaml',
  ],
  options: configOptions,
  ownDataDir: true,
  exits: ['config', 'system', 'io', 'temporary', 'internal'],
  async run(session, _args, options) {
    const firstStart = await firstStartOf(session, options);
    const { environment } = firstStart ?? session.io;
    const input = configInput(options, { environment });
    let loaded = loadFrom(options, { environment });
    if (loaded.config === undefined) {
      // The errors may come from a manager's change, which is then undone.
      const { openTrial } = await import('../../app/watch-trial.ts');
      loaded = openTrial(input, loaded, session.io.clock).start(loaded);
    }
    const { config, problems, notices } = loaded;
    if (config === undefined) {
      if (session.json) session.printJson({ problems: problemsJson(session, problems) });
      else printConfigProblems(session, problems);
      return exitCodes.config;
    }
    printNotices(session, [...notices, ...(await serviceNotices(config, session.version))]);
    // Loaded here, so that the other commands start without the daemon's parts.
    if (session.io.ownsProcess === true)
      await (await import('../../app/load-daemon.ts')).loadDaemon();
    const { runDaemon } = await import('../../app/run-daemon.ts');
    const { takeSystemdNotifier } = await import('../../app/systemd-notifier.ts');
    const { clock, interrupt, outliveOutput } = session.io;
    // The log must not end what it reports on.
    outliveOutput?.();
    const { version } = session;
    const ended = await runDaemon({
      config,
      loaded,
      input,
      version,
      clock,
      interrupt,
      logOutput: process.stdout,
      systemd: takeSystemdNotifier(process.env, clock, session.io.error),
      onReady(_addresses, logger) {
        // Node would write it only at a clean exit.
        flushCompileCache();
        firstStart?.ready(logger);
      },
    }).finally(() => firstStart?.stop());
    setTimeout(() => process.exit(), lingerMs).unref();
    // systemd ends its journal like this, and only starts a service again that ended with an error.
    return interrupt.reason === outputClosed ? exitCodes.io : ended;
  },
};

/** Loads the setup only for a daemon whose variables ask for it. */
async function firstStartOf(session: Session, options: OptionValues) {
  const { SYNCER_INVITATION = '', SYNCER_MANAGED_BY = '' } = session.io.environment;
  if ((SYNCER_INVITATION + SYNCER_MANAGED_BY).trim() === '') return undefined;
  const { beginFirstStart } = await import('../setup/first-start.ts');
  return beginFirstStart(session, loadFrom(options, session.io));
}
