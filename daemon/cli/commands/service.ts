// `syncer system-service`: the daemon that an installer has registered with the system.

import { accountName } from '../../../proto/control/caller.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { thisHost, type Host } from '../../../proto/service/host.ts';
import type { ServiceState } from '../../../proto/service/manager.ts';
import { failureLogName } from '../../../proto/service/scheduled-task.ts';
import { installedService, type SystemService } from '../../../proto/service/service.ts';
import { daemonNodeFlags } from '../../../proto/system/node-flags.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import {
  dryRunOption,
  textOption,
  yesOption,
  type CommandSpec,
  type OptionValues,
} from '../command.ts';
import { superviseDaemon } from '../service-runner.ts';
import type { Session } from '../session.ts';
import { becomeUserOf } from '../../config/service-user.ts';

const stateExits: Readonly<Record<ServiceState, number>> = {
  running: exitCodes.ok,
  stopped: exitCodes.unavailable,
  unknown: exitCodes.temporary,
};

/** `hostOf` lets tests stand in for the operating system. */
export function serviceCommand(hostOf: (environment: Host['environment']) => Host = thisHost) {
  const serviceOf = ({ version, io }: Session): SystemService => {
    const service = installedService(version, hostOf(io.environment));
    if (service === undefined) throw new SyncerError('service.not-installed');
    return service;
  };

  const status: CommandSpec = {
    name: 'status',
    about: 'cli.about.service-status',
    examples: ['syncer system-service status', 'syncer system-service status --json | jq .state'],
    local: true,
    exits: ['notFound', 'temporary'],
    run: async (session) => stateExits[await printStatus(session, serviceOf(session))],
  };

  const action = (name: 'start' | 'stop'): CommandSpec => ({
    name,
    about: name === 'start' ? 'cli.about.service-start' : 'cli.about.service-stop',
    examples: [`syncer system-service ${name}`],
    local: true,
    exits: ['notFound', 'system'],
    async run(session) {
      const service = serviceOf(session);
      await service[name]();
      await printStatus(session, service);
    },
  });

  const allow: CommandSpec = {
    name: 'allow',
    arguments: '[account]',
    about: 'cli.about.service-allow',
    examples: ['syncer system-service allow', 'syncer system-service allow alice'],
    local: true,
    exits: ['notFound', 'system'],
    async run(session, [account = session.io.environment.SUDO_USER ?? accountName()]) {
      const { needsLogin } = await serviceOf(session).allow(account);
      if (session.json) session.printJson({ account, needsLogin });
      else session.paragraph(session.t('cli.say.service-allowed', { account, needsLogin }));
    },
  };

  const uninstall: CommandSpec = {
    name: 'uninstall',
    about: 'cli.about.service-uninstall',
    examples: [
      'syncer system-service uninstall',
      'syncer system-service uninstall --purge --yes',
      'syncer system-service uninstall --keep-copies',
    ],
    options: [
      { flags: '--purge', about: 'cli.uninstall.option.purge' },
      { flags: '--keep-copies', about: 'cli.uninstall.option.keep-copies' },
      yesOption,
      dryRunOption,
    ],
    local: true,
    exits: ['notFound', 'system'],
    async run(session, _args, options) {
      // Loaded here, because the scheduled task keeps this module in memory.
      const { runUninstall } = await import('./uninstall.ts');
      return runUninstall(session, hostOf(session.io.environment), serviceOf(session), options);
    },
  };

  return {
    name: 'system-service',
    about: 'cli.about.system-service',
    examples: ['syncer system-service status'],
    subcommands: [status, action('start'), action('stop'), allow, uninstall, runCommand],
    defaultSubcommand: 'status',
  } satisfies CommandSpec;
}

const runCommand: CommandSpec = {
  name: 'run',
  about: 'cli.about.service-run',
  examples: ['syncer system-service run --config D:\\syncer\\syncer.yaml --data-dir D:\\syncer'],
  options: [
    { flags: '--config <file>', about: 'cli.option.config' },
    { flags: '--data-dir <directory>', about: 'cli.option.data-dir' },
  ],
  ownDataDir: true,
  exits: ['config'],
  run(session, _args, options) {
    const config = required(options, 'config', '--config <file>');
    const dataDir = required(options, 'dataDir', '--data-dir <directory>');
    becomeUserOf(dataDir);
    const program = [...daemonNodeFlags(), ...process.execArgv, ...process.argv.slice(1, 2)];
    // The daemon would miss a signal that came while this command was loading, and run for good.
    if (session.io.interrupt.aborted) throw new SyncerError('request.cancelled');
    return superviseDaemon({
      args: [...program, 'daemon', '--config', config, '--data-dir', dataDir],
      logFile: dataPath(dataDir, failureLogName),
      restartDelayMs: 5_000,
      interrupt: session.io.interrupt,
    });
  },
};

function required(options: OptionValues, name: string, argument: string): string {
  const value = textOption(options, name);
  if (value !== undefined) return value;
  throw new SyncerError('request.missing-argument', { argument, command: 'system-service run' });
}

async function printStatus(session: Session, service: SystemService): Promise<ServiceState> {
  const { registered, state } = await service.status();
  const { manager, name, configFile, dataDirectory, log } = service;
  const facts = { manager, name, registered, state, configFile, dataDirectory, log };
  if (session.json) {
    session.printJson(facts);
    return state;
  }
  session.paragraph(session.t('cli.say.service-state', { name, state }));
  if (!registered) session.paragraph(session.t('cli.say.service-disabled'));
  session.line(session.t('cli.say.service-config', { configFile }));
  session.line(session.t('cli.say.service-data', { dataDirectory }));
  return state;
}
