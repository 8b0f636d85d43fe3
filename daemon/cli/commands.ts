// Every command, in the order of `--help`. The code of a command is loaded only if the command line names it.

import type { MessageKey } from '../../proto/text/translate.ts';
import type { CommandEntry, CommandSpec } from './command.ts';

/** The names that have a summary in the catalogue. */
type CommandName<Key = MessageKey> = Key extends `cli.about.${infer Name}` ? Name : never;

export const commands: readonly CommandEntry[] = [
  ...group('cli.help.group-first', [
    entry('setup', '[options]', async () => (await import('./setup/command.ts')).setupCommand),
    entry('daemon', '[options]', async () => (await import('./commands/daemon.ts')).daemonCommand),
    entry('invite', '[options]', async () => (await import('./fleet/invite.ts')).inviteCommand),
    entry(
      'join',
      '[options] <code...>',
      async () => (await import('./commands/pool.ts')).joinCommand,
    ),
    entry('status', '[options]', async () => (await import('./commands/status.ts')).statusCommand),
    entry(
      'why',
      '[options] <words...>',
      async () => (await import('./commands/why.ts')).whyCommand,
    ),
    entry(
      'doctor',
      '[options] [checks...]',
      async () => (await import('./commands/doctor.ts')).doctorCommand,
    ),
  ]),
  ...group('cli.help.group-inspect', [
    entry('sites', '', async () => (await import('./fleet/sites.ts')).sitesCommand),
    entry(
      'services',
      '[options] [text]',
      async () => (await import('./commands/services.ts')).servicesCommand,
    ),
    entry(
      'instances',
      '[options] [text]',
      async () => (await import('./commands/instances.ts')).instancesCommand,
    ),
    entry('diff', '[options] [site]', async () => (await import('./commands/diff.ts')).diffCommand),
    entry(
      'explain',
      '[options] <subject>',
      async () => (await import('./commands/explain.ts')).explainCommand,
    ),
    entry(
      'query',
      '[options] <service> [instance]',
      async () => (await import('./commands/query.ts')).queryCommand,
    ),
    entry(
      'impact',
      '[options] <site>',
      async () => (await import('./commands/impact.ts')).impactCommand,
    ),
    entry(
      'history',
      '[options] <site>',
      async () => (await import('./commands/history.ts')).historyCommand,
    ),
    entry(
      'activity',
      '[options]',
      async () => (await import('./commands/activity.ts')).activityCommand,
    ),
    entry('logs', '[options]', async () => (await import('./commands/logs.ts')).logsCommand),
  ]),
  ...group('cli.help.group-sync', [
    entry('plan', '[options]', async () => (await import('./commands/plan.ts')).planCommand),
    entry(
      'pause',
      '[options] [site]',
      async () => (await import('./commands/pause.ts')).pauseCommand,
    ),
    entry(
      'resume',
      '[options] [site]',
      async () => (await import('./commands/pause.ts')).resumeCommand,
    ),
    entry('held', '', async () => (await import('./commands/held.ts')).heldCommand),
    entry(
      'quarantine',
      '[options] <site>',
      async () => (await import('./commands/retire.ts')).quarantineCommand,
    ),
    entry(
      'dismiss',
      '[options] [services...]',
      async () => (await import('./commands/dismiss.ts')).dismissCommand,
    ),
    entry(
      'stop-waiting',
      '[options]',
      async () => (await import('./commands/stop-waiting.ts')).stopWaitingCommand,
    ),
    entry(
      'accept',
      '[options] [site]',
      async () => (await import('./commands/accept.ts')).acceptCommand,
    ),
    entry('calls', '', async () => (await import('./calls/command.ts')).callsCommand),
    entry('move', '', async () => (await import('./commands/move.ts')).moveCommand),
  ]),
  ...group('cli.help.group-pool', [
    entry(
      'members',
      '[options]',
      async () => (await import('./commands/members.ts')).membersCommand,
    ),
    entry('replicas', '', async () => (await import('./commands/replicas.ts')).replicasCommand),
    entry('secure', '[options]', async () => (await import('./commands/pool.ts')).secureCommand),
    entry('keys', '', async () => (await import('./commands/keys.ts')).keysCommand),
    entry('managers', '', async () => (await import('./fleet/managers.ts')).managersCommand),
    entry('leave', '[options]', async () => (await import('./commands/leave.ts')).leaveCommand),
    entry(
      'force-leave',
      '[options] <member>',
      async () => (await import('./commands/leave.ts')).forceLeaveCommand,
    ),
    entry(
      'rename',
      '[options] <name>',
      async () => (await import('./commands/pool.ts')).renameCommand,
    ),
    entry(
      'expel',
      '[options] <site>',
      async () => (await import('./commands/pool.ts')).expelCommand,
    ),
    entry(
      'retire',
      '[options] <site>',
      async () => (await import('./commands/retire.ts')).retireCommand,
    ),
    entry(
      'withdraw',
      '[options]',
      async () => (await import('./commands/retire.ts')).withdrawCommand,
    ),
  ]),
  ...group('cli.help.group-settings', [
    entry('config', '', async () => (await import('./commands/config.ts')).configCommand),
    entry(
      'import',
      '[options] <file-or-url>',
      async () => (await import('./commands/import.ts')).importCommand,
    ),
    entry('system-service', '', async () =>
      (await import('./commands/service.ts')).serviceCommand(),
    ),
    entry(
      'restart',
      '[options]',
      async () => (await import('./commands/restart.ts')).restartCommand,
    ),
    entry('upgrade', '', async () => (await import('./fleet/upgrade.ts')).upgradeCommand),
    entry('stop', '[options]', async () => (await import('./commands/restart.ts')).stopCommand),
    entry('ui', '[options]', async () => (await import('./commands/ui.ts')).uiCommand),
    entry('token', '', async () => (await import('./commands/token.ts')).tokenCommand),
    entry('notify', '[options]', async () => (await import('./commands/notify.ts')).notifyCommand),
  ]),
  ...group('cli.help.group-tools', [
    entry('demo', '[options]', async () => (await import('./commands/demo.ts')).demoCommand),
    entry('lab', '[options]', async () => (await import('./commands/lab.ts')).labCommand),
    entry('driver', '', async () => (await import('./commands/driver.ts')).driverCommand),
    entry(
      'support-bundle',
      '[options] [file]',
      async () => (await import('./commands/support-bundle.ts')).supportBundleCommand,
    ),
    entry('completion', '[options] <shell>', async () =>
      (await import('./commands/completion.ts')).completionCommand(loadCommands),
    ),
    entry(
      'version',
      '[options]',
      async () => (await import('./commands/version.ts')).versionCommand,
    ),
  ]),
];

/** Loads all commands, for completions and references. */
export function loadCommands(): Promise<readonly CommandSpec[]> {
  return Promise.all(commands.map(({ load }) => load()));
}

type Ungrouped = Omit<CommandEntry, 'heading'>;

function group(heading: MessageKey, entries: readonly Ungrouped[]): readonly CommandEntry[] {
  return entries.map((one) => ({ ...one, heading }));
}

function entry(name: CommandName, usage: string, load: CommandEntry['load']): Ungrouped {
  return { name, usage, about: `cli.about.${name}`, load };
}
