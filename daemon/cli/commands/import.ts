// `syncer import`: writes configurations from the setup of nacos-sync, polaris-sync or consul-k8s.

import { textOption, type CommandSpec } from '../command.ts';

export const importCommand: CommandSpec = {
  name: 'import',
  arguments: '<file-or-url>',
  about: 'cli.about.import',
  examples: [
    'syncer import nacos_sync.sql',
    'syncer import http://10.0.0.9:8083 --out sites',
    'syncer import conf/sync-registry.json --dry-run',
    'helm get all consul -n consul | syncer import -',
  ],
  options: [
    { flags: '--out <directory>', about: 'cli.option.import-out' },
    { flags: '--force', about: 'cli.option.import-force' },
    { flags: '--dry-run', about: 'cli.option.import-dry-run' },
    { flags: '--paused', about: 'cli.option.import-paused' },
    { flags: '--database <name>', about: 'cli.option.import-database' },
  ],
  local: true,
  exits: ['notFound', 'io', 'config'],
  async run(session, [source = ''], options) {
    const { runImport } = await import('../import/run-import.ts');
    return runImport(session, source, {
      directory: textOption(options, 'out') ?? '.',
      force: options.force === true,
      dryRun: options.dryRun === true,
      paused: options.paused === true,
      database: textOption(options, 'database'),
    });
  },
};
