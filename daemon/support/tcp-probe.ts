// Whether somebody listens at an address: a connection that is opened and closed at once.

import { connect } from 'node:net';
import { refusalDelayMs } from '../../proto/system/refusal.ts';

/** Returns the time for a refusal: one round trip, and the system's delay. Anything longer is silence. */
export function probeTimeoutMs(host: string): number {
  return 1_000 + refusalDelayMs(host);
}

/** `refused`: the host answers that nobody listens. `silent`: no answer, which proves nothing. */
export function tcpProbe(address: {
  readonly host: string;
  readonly port: number;
}): Promise<'open' | 'refused' | 'silent'> {
  return new Promise((resolve) => {
    const socket = connect({ ...address, timeout: probeTimeoutMs(address.host) });
    const end = (answer: 'open' | 'refused' | 'silent') => (): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.once('connect', end('open'));
    socket.once('timeout', end('silent'));
    socket.once('error', (error: NodeJS.ErrnoException) =>
      end(error.code === 'ECONNREFUSED' ? 'refused' : 'silent')(),
    );
  });
}
