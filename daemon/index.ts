// The entry, which runs the command line. `launch.mjs` starts it on the right Node where the present one is too old.

import { followParent } from '../proto/system/follow-parent.ts';
import { useCompileCache } from './app/compile-cache.ts';
import { hideSecretsFromProcessList } from './cli/secret-arguments.ts';

// Flags may come before the command. Another command with this argument only starts a little later.
if (process.argv.includes('daemon')) (await import('./support/heap.ts')).restartWithSmallHeap();
await followParent();
hideSecretsFromProcessList();
useCompileCache(import.meta.filename, process.argv[2] === 'daemon');
// Loaded only now, so that it comes from the cache, and a restart does not load it twice.
const { runCli } = await import('./cli/run-cli.ts');
process.exitCode = await runCli(process.argv.slice(2));
