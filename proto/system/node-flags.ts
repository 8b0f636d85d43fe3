// What Node gets for a daemon. V8 and glibc read it only when the process starts.

import { totalmem } from 'node:os';

/**
 * V8 keeps two such spaces for new objects, and lets each grow to 64 MB in a burst of work. Below 8 MB, the
 * collections take noticeably more processor time.
 */
const semiSpaceMb = 8;
/** Up to this much memory, V8 takes no larger spaces by itself. */
const smallMachineBytes = 512 * 2 ** 20;

/** By default, glibc gives each thread an arena, and each arena keeps the memory of its busiest moment. */
export const daemonVariables = { MALLOC_ARENA_MAX: '1' };

/** Returns the size in MB that the last such flag of V8 sets. */
export function sizeIn(flags: string, space: 'old' | 'semi'): number | undefined {
  const [, megabytes] =
    new RegExp(`.*--max[-_]${space}[-_]space[-_]size=([1-9]\\d*)`, 's').exec(flags) ?? [];
  return megabytes === undefined ? undefined : Number(megabytes);
}

/** Returns the flags to add to `present` ones, which take precedence. */
export function daemonNodeFlags(
  present = process.env.NODE_OPTIONS ?? '',
  memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity),
): readonly string[] {
  const isSettled = sizeIn(present, 'semi') !== undefined || memoryBytes <= smallMachineBytes;
  return isSettled ? [] : [`--max-semi-space-size=${semiSpaceMb}`];
}
