// `syncer config`: checks, shows and changes the configuration. That of the running daemon, unless another one is named.

import { atOneSite } from '../actions/run-action.ts';
import { dryRunOption, yesOption, type CommandSpec, type OptionSpec } from '../command.ts';
import { configFlags, configOptions } from '../config/flags.ts';
import { showConfig } from '../config/show.ts';
import { refuseLocalFlags } from '../running-config.ts';

// These need the schema and a parser of YAML, which take longer to load than all of `config show`.
const local = () => import('../config/local-config.ts');
const changing = () => import('../config/config-change.ts');

const expectOption: OptionSpec = { flags: '--expect <version>', about: 'cli.option.expect' };

const checkCommand: CommandSpec = {
  name: 'check',
  about: 'cli.about.config-check',
  examples: ['syncer config check --config syncer.yaml'],
  options: configOptions,
  ownDataDir: true,
  allowsAt: true,
  exits: ['config'],
  run: async (session, _args, given) => (await local()).checkConfig(session, given),
};

const showCommand: CommandSpec = {
  name: 'show',
  about: 'cli.about.config-show',
  examples: ['syncer config show', 'syncer config show --config syncer.yaml --json'],
  options: configOptions,
  list: true,
  ownDataDir: true,
  allowsAt: true,
  exits: ['config'],
  run: (session, _args, given) => showConfig(session, given),
};

const setCommand: CommandSpec = {
  name: 'set',
  oneDaemon: true,
  arguments: '[assignments...]',
  about: 'cli.about.config-set',
  examples: [
    'syncer config set --config syncer.yaml registry.addresses=http://10.0.0.1:30100',
    'syncer config set --config syncer.yaml guard.count=',
    'syncer config set --config syncer.yaml --changes changes.json',
  ],
  options: [
    ...configOptions,
    { flags: '--changes <file>', about: 'cli.option.changes' },
    expectOption,
    { flags: '--dry-run', about: 'cli.option.dry-run' },
    yesOption,
  ],
  ownDataDir: true,
  allowsAt: true,
  exits: ['config', 'temporary', 'io'],
  async run(session, args, given) {
    const { runAtSettings, setOf } = await changing();
    return runAtSettings(session, setOf(session, args, given), given);
  },
  allowsSeveralSites: true,
  async actionOf(session, args, given) {
    refuseLocalFlags({ flags: configFlags(given) });
    return (await changing()).setOf(session, args, given);
  },
};

const backCommand: CommandSpec = {
  name: 'rollback',
  oneDaemon: true,
  about: 'cli.about.config-back',
  examples: [
    'syncer config rollback --config syncer.yaml',
    'syncer config rollback --change mjt3k9x2',
  ],
  options: [
    ...configOptions,
    expectOption,
    { flags: '--change <id>', about: 'cli.option.change' },
    dryRunOption,
    yesOption,
  ],
  ownDataDir: true,
  allowsAt: true,
  exits: ['config', 'temporary', 'io', 'notFound'],
  async run(session, _args, given) {
    const { runAtSettings, rollBackOf } = await changing();
    return runAtSettings(session, await rollBackOf(session, given), given);
  },
};

/** Puts into force the rules that the running daemon has read from the file but holds back. */
const applyCommand: CommandSpec = {
  name: 'apply',
  oneDaemon: true,
  about: 'cli.about.config-apply',
  examples: ['syncer config apply', 'syncer config apply --overwrite'],
  options: [{ flags: '--overwrite', about: 'cli.option.overwrite' }, yesOption, dryRunOption],
  exits: ['config', 'temporary'],
  ...atOneSite(async (session, _args, given) => (await changing()).applyOf(session, given)),
};

const convertCommand: CommandSpec = {
  name: 'convert',
  about: 'cli.about.config-convert',
  examples: ['syncer config convert --config conf/syncer.yaml --join 10.0.0.10:30190 > ours.yaml'],
  options: configOptions,
  ownDataDir: true,
  exits: ['config'],
  run: async (session, _args, given) => (await local()).convertConfig(session, given),
};

export const configCommand: CommandSpec = {
  name: 'config',
  about: 'cli.about.config',
  examples: [],
  subcommands: [checkCommand, showCommand, setCommand, backCommand, applyCommand, convertCommand],
};
