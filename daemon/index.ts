// The entry, which runs the command line. `launch.mjs` starts it on the right Node where the present one is too old.

import { followParent } from '../proto/system/follow-parent.ts';

// Flags may come before the command. Another command with this argument only starts a little later.
if (process.argv.includes('daemon')) (await import('./support/heap.ts')).restartWithSmallHeap();
await followParent();
// Loaded only now, so that a restart does not load them twice.
(await import('./cli/secret-arguments.ts')).hideSecretsFromProcessList();
// The other commands load little, and should leave no files.
if (process.argv[2] === 'daemon') {
  (await import('./app/compile-cache.ts')).useCompileCache(import.meta.filename);
}
const { runCli } = await import('./cli/run-cli.ts');
process.exitCode = await runCli(process.argv.slice(2));
