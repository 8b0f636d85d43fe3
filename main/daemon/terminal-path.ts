// The PATH of the user's terminal. A program that is started from Finder, a launcher or at login lacks what the
// shell's profile adds, and with it the login helpers that kubeconfigs name (`aws`, `kubelogin`).

import { spawn } from 'node:child_process';
import { userInfo } from 'node:os';

type Environment = Readonly<Record<string, string | undefined>>;

/** The first start of the daemon waits this long for a profile that hangs. */
const timeoutMs = 10_000;
/** Every shell can run this, also those in which PATH is a list. Profiles may print more around it. */
const command = `/bin/sh -c 'echo "<syncer-path>$PATH</syncer-path>"'`;
/** Some shells show the command itself in the title of the terminal. */
const answer = /<syncer-path>(?!\$PATH)(.*?)<\/syncer-path>/;
const systemFolder = /^(?:\/usr(?:\/local)?)?\/s?bin\/?$/;

/**
 * Returns the environment with the terminal's PATH. Nothing else is taken over: KUBECONFIG or SYNCER_* would change
 * what an existing site does. Never rejects.
 */
export async function withTerminalPath(
  environment: Environment,
  platform: NodeJS.Platform,
): Promise<Environment> {
  // Windows gives every program the same PATH.
  if (platform === 'win32') return environment;
  // Terminals start a login shell on macOS, and mostly a plain one on Linux. The two read different files.
  const answers = await Promise.all(
    [['-l', '-i'], ['-i']].map((flags) => askShell(environment, flags).catch(() => '')),
  );
  if (answers.every((found) => found === '')) return environment;
  const own = environment.PATH ?? '';
  // What the user has put before the system's folders stays there, such as an active virtual environment.
  const folders = [
    ...[own, ...answers].flatMap(leadingFolders),
    ...[...answers, own].flatMap(foldersOf),
  ];
  return { ...environment, PATH: [...new Set(folders)].join(':') };
}

function foldersOf(path: string): readonly string[] {
  return path.split(':').filter((folder) => folder !== '');
}

function leadingFolders(path: string): readonly string[] {
  const folders = foldersOf(path);
  const end = folders.findIndex((folder) => systemFolder.test(folder));
  return end < 0 ? folders : folders.slice(0, end);
}

/** Resolves with an empty text if the shell does not answer. */
function askShell(environment: Environment, flags: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    const shell = spawn(
      environment.SHELL ?? userInfo().shell ?? '/bin/sh',
      [...flags, '-c', command],
      {
        env: environment,
        stdio: ['ignore', 'pipe', 'ignore'],
        // An interactive shell would take over the terminal that has started us.
        detached: true,
      },
    );
    const finish = (path: string): void => {
      clearTimeout(timer);
      shell.stdout.destroy();
      // An interactive shell ignores SIGTERM.
      shell.kill('SIGKILL');
      resolve(path);
    };
    const timer = setTimeout(() => finish(''), timeoutMs);
    let output = '';
    // An agent that the profile starts may keep the output open, so its end is not awaited.
    shell.stdout.setEncoding('utf8').on('data', (text: string) => {
      output = output.slice(-65_536) + text;
      const path = answer.exec(output)?.[1];
      if (path !== undefined) finish(path);
    });
    shell.on('error', () => finish('')).once('close', () => finish(''));
  });
}
