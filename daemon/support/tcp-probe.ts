// Whether somebody listens at an address: a connection that is opened and closed at once.

import { connect } from 'node:net';

/** A refusal takes one round trip. Anything longer is silence. */
const timeoutMs = 1_000;

/** `refused`: the host answers that nobody listens. `silent`: no answer, which proves nothing. */
export function tcpProbe(address: {
  readonly host: string;
  readonly port: number;
}): Promise<'open' | 'refused' | 'silent'> {
  return new Promise((resolve) => {
    const socket = connect({ ...address, timeout: timeoutMs });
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
