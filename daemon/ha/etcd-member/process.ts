// One run of the etcd program, which never outlives the daemon, not even after a crash.

import { spawn, type ChildProcess } from 'node:child_process';
import { appendFileSync, closeSync, existsSync, openSync, writeFileSync } from 'node:fs';
import { tryTo } from './log.ts';

export interface EtcdProcess {
  /** Resolves with the reason, once the process has ended and its log is complete. */
  readonly ended: Promise<string>;
  /** `KILL` ends it at once, which its write-ahead log makes safe. With `TERM`, it waits for its clients. */
  stop(signal?: 'TERM' | 'KILL'): Promise<void>;
}

interface Files {
  readonly log: string;
  readonly pid: string;
}

const stopMs = 5_000;
const shell = '/bin/sh';

/** Runs etcd, and ends it when the daemon names a signal on the standard input, or its end of that closes. */
const watchdog = `
exec 3<&0
"$@" </dev/null 3<&- & etcd=$!
echo $etcd > "$SYNCER_ETCD_PID_FILE"
( read signal <&3; kill -\${signal:-TERM} $etcd; sleep 4; kill -KILL $etcd ) 2>/dev/null & watch=$!
wait $etcd; code=$?
kill $watch 2>/dev/null
exit $code
`;

/** Starts `program`, appends its output to `files.log`, and writes its process id to `files.pid`. */
export function spawnEtcd(program: string, args: readonly string[], files: Files): EtcdProcess {
  const hasWatchdog = process.platform !== 'win32' && existsSync(shell);
  const child = (hasWatchdog ? spawnWatched : spawnDirectly)(program, args, files);
  const ended = new Promise<string>((resolve) => {
    child.on('error', (error) => resolve(error.message));
    child.once('close', (code, signal) => resolve(`it ended with ${signal ?? code ?? 'no code'}`));
  });
  return {
    ended,
    async stop(signal = 'TERM') {
      if (hasWatchdog) child.stdin?.end(`${signal}\n`);
      // On Windows, either signal ends it at once.
      else child.kill(`SIG${signal}`);
      const timer = setTimeout(() => child.kill('SIGKILL'), stopMs);
      await ended;
      clearTimeout(timer);
    },
  };
}

function spawnWatched(program: string, args: readonly string[], files: Files): ChildProcess {
  const log = openSync(files.log, 'a', 0o600);
  const child = spawn(shell, ['-c', watchdog, 'etcd', program, ...args], {
    // Ctrl-C goes to the whole process group, and would end etcd before the daemon has handed over.
    detached: true,
    stdio: ['pipe', log, log],
    env: { ...environment(), SYNCER_ETCD_PID_FILE: files.pid },
  });
  closeSync(log);
  child.stdin?.on('error', () => undefined);
  return child;
}

/**
 * On Windows, Node puts its children into a job object, which the system terminates when Node ends. In a container
 * without a shell, etcd ends with the first process.
 */
function spawnDirectly(program: string, args: readonly string[], files: Files): ChildProcess {
  // With inherited files instead of pipes, etcd would share the daemon's console on Windows, and get its Ctrl-C.
  // `detached` is no way out there, because it leaves the job object.
  const child = spawn(program, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: environment(),
    windowsHide: true,
  });
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text: Buffer) =>
      tryTo(() => appendFileSync(files.log, text, { mode: 0o600 })),
    );
  }
  tryTo(() => writeFileSync(files.pid, String(child.pid ?? '')));
  return child;
}

/** Not the daemon's own environment, because etcd takes settings from every ETCD_ variable. */
function environment(): NodeJS.ProcessEnv {
  // On ARM, 3.4 only starts with the second variable. On other processors it has no effect.
  return { PATH: process.env.PATH, ETCD_UNSUPPORTED_ARCH: process.arch };
}
