// Loads the daemon into a process of its own, in the order that makes it start soonest.

import { storeWorker } from '../store/sqlite/worker-client.ts';
import { keepHeapSmall } from '../support/heap.ts';

export async function loadDaemon(): Promise<void> {
  storeWorker.preload();
  (await import('../mesh/own-member.ts')).preloadOwnMember();
  await import('./run-daemon.ts');
  // Only now: after any change of its flags, V8 rejects Node's precompiled modules, in every thread.
  keepHeapSmall();
}
