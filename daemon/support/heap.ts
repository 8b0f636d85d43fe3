// Keeps the memory of a daemon near what it needs. By default, V8 sizes its heap by the memory of the machine, as if it
// had that for itself. The settings are made here, because a daemon is started in many ways, some without flags for Node.

import { Buffer } from 'node:buffer';
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { daemonNodeFlags, daemonVariables, sizeIn } from '../../proto/system/node-flags.ts';

/** How much garbage may pile up, in percent of what is in use. V8 allows 300. A lower value costs more collections. */
const garbagePercent = 20;
/** Small buffers are cut from blocks of this size, and each TLS connection keeps one block alive. Node 24 takes 64 KB. */
const bufferPoolBytes = 8 * 1024;
/** The settings do not show a restart: glibc removes its variables from a Node that has capabilities. */
const restartedVariable = 'RESTARTED_WITH_SMALL_HEAP';
/** A preloaded module has run by now, and would run again. */
const preload = /(?:^|\s)"?(?:-r|--require|--import|--(?:experimental[-_])?loader)\b/;
/** `O_CLOEXEC` of Linux. */
const closeOnExecFlag = 0o2000000;
/** The part of V8's limit that it keeps for new objects, without a flag. It is smaller on a small machine. */
const maxYoungMb = { bytes: 192 * 2 ** 20, share: 0.25 };

/**
 * Returns the most bytes that lasting objects may take before V8 ends the process. Without a flag, that depends on the
 * memory of the machine or container.
 */
export function heapLimitBytes(
  flags = ownFlags(),
  limit = getHeapStatistics().heap_size_limit,
): number {
  const [oldMb, semiMb] = [sizeIn(flags, 'old'), sizeIn(flags, 'semi')];
  if (oldMb !== undefined) return oldMb * 2 ** 20;
  // Two semi-spaces, and as much for large new objects.
  if (semiMb !== undefined) return limit - 3 * semiMb * 2 ** 20;
  return limit - Math.min(maxYoungMb.bytes, limit * maxYoungMb.share);
}

/**
 * Starts this program again in the same process, with the settings that are only read at a start. Where that is
 * impossible, a parent of our own passes `daemonNodeFlags`: one with an IPC channel, or on another system than Linux.
 */
export function restartWithSmallHeap(): void {
  const { execPath, execArgv, argv, argv0, env, platform } = process;
  const hasRestarted = env[restartedVariable] !== undefined;
  Reflect.deleteProperty(env, restartedVariable);
  const flags = daemonNodeFlags(ownFlags());
  if (hasRestarted || (flags.length === 0 && env.MALLOC_ARENA_MAX !== undefined)) return;
  if (platform !== 'linux' || preload.test(ownFlags()) || mayCloseInheritedFile()) return;
  process.execve?.(execPath, [argv0, ...flags, ...execArgv, ...argv.slice(1)], {
    ...daemonVariables,
    ...env,
    [restartedVariable]: '1',
  });
}

/** Node marks inherited descriptors to be closed by `execve`. One may be a lock, a channel or the configuration. */
function mayCloseInheritedFile(): boolean {
  try {
    const targets = readdirSync('/proc/self/fd')
      // The descriptor of the listing itself is closed by now.
      .filter((fd) => Number(fd) > 2 && existsSync(`/proc/self/fd/${fd}`) && closesOnExec(fd))
      .map((fd) => readlinkSync(`/proc/self/fd/${fd}`));
    // Node's own are those of its event loops, with both ends of each pipe.
    return !targets.every((target) =>
      target.startsWith('pipe:')
        ? targets.indexOf(target) !== targets.lastIndexOf(target)
        : target.startsWith('anon_inode:') || target === '/dev/null',
    );
  } catch {
    return true;
  }
}

function closesOnExec(fd: string): boolean {
  const [, flags = ''] =
    /^flags:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8')) ?? [];
  return (Number.parseInt(flags, 8) & closeOnExecFlag) !== 0;
}

/** The flags apply to all threads of this process. Call it once, before the first HTTP request. */
export function keepHeapSmall(): void {
  Buffer.poolSize = bufferPoolBytes;
  setFlagsFromString(`--heap-growing-percent=${garbagePercent}`);
  // V8 would put the objects of all requests into the old generation, once a burst of them has survived a collection.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Optimising the HTTP parser takes 11 MB that are never given back, and saves next to nothing.
  // `--liftoff-only` stands for these two flags only on the command line.
  setFlagsFromString('--no-wasm-tier-up --no-wasm-dynamic-tiering');
}

function ownFlags(): string {
  return `${process.env.NODE_OPTIONS ?? ''} ${process.execArgv.join(' ')}`;
}
