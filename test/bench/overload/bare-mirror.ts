// Starts the bare mirror in a process of its own, so that it and the observer do not wait for each other.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import type { Mirror } from '../../interop/soak/overload.ts';
import type { Run } from '../../interop/soak/pool.ts';
import type { SoakSite } from '../../interop/soak/sites.ts';

export function startBareMirror({ stack, logs }: Run, sites: readonly SoakSite[]): Mirror {
  const child = fork(
    new URL('./bare-mirror-process.ts', import.meta.url),
    [JSON.stringify(sites.map(({ kind, addresses }) => ({ kind, addresses })))],
    { detached: true, stdio: ['ignore', 'pipe', 'inherit', 'ipc'] },
  );
  child.stdout?.pipe(createWriteStream(join(logs, 'mirror.log')));
  const exited = once(child, 'exit');
  stack.defer(async () => {
    if (!child.kill()) throw new Error('the bare mirror has ended early');
    await exited;
  });
  return {
    async kill({ kind }, meanwhile) {
      child.send([kind]);
      await meanwhile();
      child.send([]);
    },
  };
}
