// The command line of the syncer, with the clock that `TEST_CLOCK` names. With `TEST_FRAMED=1`, it pulls through
// tunnels without gRPC, as in a large pool.

import { processIo } from '../../../daemon/cli/io.ts';
import { runCli } from '../../../daemon/cli/run-cli.ts';
import { defaultLimits } from '../../../daemon/mesh/replication/limits.ts';
import { loadClock } from '../../../daemon/support/clock.ts';
import { followParent } from '../../../proto/system/follow-parent.ts';

await followParent();
if (process.env.TEST_FRAMED === '1') Object.assign(defaultLimits, { isAlwaysFramed: true });
const clock = await loadClock(process.env.TEST_CLOCK);
process.exitCode = await runCli(process.argv.slice(2), Object.assign(processIo(), { clock }));
