import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';

/** Returns what `syncer status --json` shows, without loading the command line. */
export async function daemonState(dataDir: string): Promise<State> {
  const client = await connectControl(controlAddress(dataDir), { version: 'test' });
  try {
    return await client.call('getState', {}, 60_000);
  } finally {
    client.close();
  }
}
