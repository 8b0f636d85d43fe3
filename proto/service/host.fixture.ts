// An operating system for tests: it records commands, and answers them from a function.

import type { CommandResult, Host } from './host.ts';

export interface FakeHost extends Host {
  /** Each as one line, with a PowerShell script decoded. */
  readonly commands: string[];
}

export const systemdFiles = ['/run/systemd/system', '/usr/lib/systemd/system/syncer.service'];
export const taskFile = 'C:\\Windows\\System32\\Tasks\\ServiceCenter Syncer';

export function fakeHost(
  platform: NodeJS.Platform,
  files: readonly string[] = [],
  answer: (command: string) => Partial<CommandResult> | undefined = () => undefined,
): FakeHost {
  const commands: string[] = [];
  return {
    platform,
    environment: {},
    isRoot: false,
    commands,
    exists: (file) => files.includes(file),
    async run(program, args) {
      const command = args.includes('-EncodedCommand')
        ? `powershell ${Buffer.from(args.at(-1) ?? '', 'base64').toString('utf16le')}`
        : [program.replace('C:\\Windows\\System32\\', ''), ...args].join(' ');
      commands.push(command);
      return { code: 0, stdout: '', stderr: '', ...answer(command) };
    },
  };
}

/** A Linux machine whose unit is in this state, and follows `systemctl start` and `stop`. */
export function systemdHost(activeState: string, unitFileState: string): FakeHost {
  let active = activeState;
  return fakeHost('linux', systemdFiles, (command) => {
    if (command.startsWith('systemctl start')) active = 'active';
    if (command.startsWith('systemctl stop')) active = 'inactive';
    return { stdout: `ActiveState=${active}\nUnitFileState=${unitFileState}\n` };
  });
}
