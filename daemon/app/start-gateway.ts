// Prepares the gateway of calls through the pool. Its process only starts if this site has asked for them.

import path from 'node:path';
import { controlAddress } from '../../proto/control/address.ts';
import { prepareSocket } from '../api/control/socket.ts';
import { GatewayClient } from '../calls/gateway-client.ts';
import type { ClosedPool } from '../mesh/trust/closed-pool.ts';
import type { StartContext } from './start-context.ts';

/** Returns `undefined` outside a closed pool with links. */
export async function createGateway(
  { config, clock, loggerOf }: StartContext,
  pool: ClosedPool | undefined,
): Promise<GatewayClient | undefined> {
  if (pool === undefined) return undefined;
  const control = controlAddress(config.dataDir);
  // Only this user may enter the directory of the control socket.
  if (control.kind === 'socket') await prepareSocket(control);
  return new GatewayClient({
    pool,
    handoverPath:
      control.kind === 'socket'
        ? path.join(control.directory, 'gateway.sock')
        : `${control.path}-gateway`,
    maxConnections: config.calls.maxConnections,
    mayRelay: config.peers.relayCalls,
    clock,
    logger: loggerOf('calls'),
  });
}
