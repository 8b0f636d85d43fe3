// Keeps registries that start from slowing down the syncers under test. A starting JVM uses all processors for
// seconds, but in production it has its own machine. Once it runs, it needs its share again: the servers of a starved
// cluster stop copying from each other.

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { constants } from 'node:os';

/** On a machine that stays busy, a server with a low priority would need more than ten minutes to start. */
const atMostMs = 60_000;

/** Lowers the priority of the process group that `pid` leads. Returns the function that restores it, which needs root. */
export function giveWay(pid: number | undefined): () => void {
  setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL);
  const restore = (): void => {
    clearTimeout(timer);
    setPriority(pid, constants.priority.PRIORITY_NORMAL);
  };
  const timer = setTimeout(restore, atMostMs).unref();
  return restore;
}

function setPriority(pid: number | undefined, priority: number): void {
  if (pid === undefined) return;
  // Node can only change one thread.
  spawnSync('renice', [String(priority), '-g', String(pid)]);
  try {
    // With autogrouping, Linux compares sessions before processes.
    writeFileSync(`/proc/${pid}/autogroup`, String(priority));
  } catch {
    // The system has no autogrouping, or does not allow it.
  }
}
