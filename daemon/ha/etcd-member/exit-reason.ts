// Why etcd has ended, according to its output. Only known signs count as damage, because damaged data is given up.

export interface ExitReason {
  /** `removed`: the cluster no longer has this member. `damaged`: it cannot run with its data. */
  readonly type: 'removed' | 'damaged' | 'other';
  /** etcd's last error. `undefined` if it has logged none. */
  readonly detail: string | undefined;
}

/** What etcd logs when the member itself was removed, and not another one. */
const removed = /has been permanently removed from the cluster|ID removed/i;

/** Faults of the machine, in the words of Unix and of Windows. They occur in the same places as damage. */
const machineFaults = [
  /no space left|not enough space|quota exceeded|file too large|read-only file system/i,
  /permission denied|not permitted|access is denied/i,
  /already in use|already locked|another process|too many open files/i,
  /out of memory|cannot allocate|temporarily unavailable/i,
];

const damageSigns = [
  // The write-ahead log.
  /\bwal(pb)?: |(open|read|repair) WAL|cannot use none as id|unexpected EOF|\bproto: |unmarshal/i,
  // The database and the snapshots.
  /\bsnap: |failed to open database|recover v3 backend|of the backend is missing|bbolt[./@]/,
  // Less data than the member has confirmed to the others.
  /has already been bootstrapped|raft log corrupted|state\.commit \d+ is out of range/,
];

export function exitReasonOf(output: string): ExitReason {
  const crashAt = output.search(/^(panic|fatal error): /m);
  // The message and the stack of the goroutine that has crashed. The others only happened to run.
  const crash =
    crashAt < 0
      ? ''
      : output
          .slice(crashAt)
          .split(/^goroutine /m, 2)
          .join('');
  const errors = output.split('\n').flatMap(readError);
  const fatal = errors.findLast(({ isFatal }) => isFatal)?.text;
  const detail = fatal ?? /.+/.exec(crash)?.[0] ?? errors.at(-1)?.text;
  if (removed.test(output)) return { type: 'removed', detail };
  const matches = (pattern: RegExp): boolean => pattern.test(`${fatal ?? ''}\n${crash}`);
  const isDamaged = damageSigns.some(matches) && !machineFaults.some(matches);
  return { type: isDamaged ? 'damaged' : 'other', detail };
}

function readError(line: string): readonly { readonly text: string; readonly isFatal: boolean }[] {
  try {
    const { level, msg = '', error } = JSON.parse(line) as Record<string, string | undefined>;
    const isFatal = level === 'fatal' || level === 'panic';
    if (!isFatal && level !== 'error' && msg !== 'server error') return [];
    return [{ text: error === undefined ? msg : `${msg}: ${error}`, isFatal }];
  } catch {
    // Half a line, or a stack trace.
    return [];
  }
}
