// Connects to a process to find out whether it still listens. This check is independent of the replication stream and
// of gossip.

import { createConnection } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** `dead`: the process is gone. `silent`: it may still run. `answers`: it runs. */
export type Liveness = 'dead' | 'silent' | 'answers';

/**
 * How long an answer may take. Windows reports a refusal later (`refusalDelayMs`), so there a crashed leader is silent.
 * Its lease confirms that sooner than the refusal would arrive.
 */
const timeoutMs = 500;
const retryMs = 10;
/** A TLS 1.0 greeting. Modern servers refuse it at once with an answer, without the cost of a handshake. */
const oldHello = Buffer.from(`160301002d010000290301${'00'.repeat(33)}000200ff0100`, 'hex');

/**
 * Connects to an HTTP/2 server, which sends a greeting at once while its process runs. With TLS, we
 * greet first. While the system ends a process, it may still accept a connection and cut it at
 * once. So a cut connection is tried again.
 */
export async function probeTcp(host: string, port: number, isTls = false): Promise<Liveness> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const liveness = await probeOnce({ host, port }, isTls, deadlineMs - performance.now());
    if (liveness !== 'cut') return liveness;
    await sleep(retryMs);
    if (performance.now() >= deadlineMs) return 'silent';
  }
}

function probeOnce(
  address: { readonly host: string; readonly port: number },
  isTls: boolean,
  remainingMs: number,
): Promise<Liveness | 'cut'> {
  return new Promise((resolve) => {
    const socket = createConnection(address);
    if (isTls) socket.write(oldHello);
    const end = (liveness: Liveness | 'cut'): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(liveness);
    };
    const timer = setTimeout(() => end('silent'), remainingMs);
    socket.once('data', () => end('answers'));
    socket.once('end', () => end('cut'));
    socket.once('error', ({ code }: NodeJS.ErrnoException) =>
      end(code === 'ECONNREFUSED' ? 'dead' : code === 'ECONNRESET' ? 'cut' : 'silent'),
    );
  });
}
