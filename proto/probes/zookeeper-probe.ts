// Asks a ZooKeeper for its version by `srvr`, the one word that a server answers unless it is told not to.

import { connect as connectPlain } from 'node:net';
import { connect as connectSecure } from 'node:tls';

const answerTimeoutMs = 5_000;
const longestAnswer = 16_384;

/**
 * Returns the version, empty where the server keeps it to itself. `undefined`: nothing answers at this address, or
 * no ZooKeeper.
 */
export function askZooKeeper(address: string): Promise<string | undefined> {
  const { protocol, hostname, port } = new URL(address);
  const host = hostname.replace(/^\[|\]$/g, '');
  const target = { host, port: Number(port || 2181) };
  return new Promise((resolve) => {
    let answer = '';
    const ask = (): void => void socket.write('srvr');
    // What certificate it has is not the question here.
    const socket =
      protocol === 'https:'
        ? connectSecure({ ...target, rejectUnauthorized: false }, ask)
        : connectPlain(target, ask);
    const end = (): void => {
      socket.destroy();
      const [, version] = /^Zookeeper version: ([\w.]+)/.exec(answer) ?? [];
      resolve(version ?? (/^srvr is not executed|^This ZooKeeper/.test(answer) ? '' : undefined));
    };
    socket.setTimeout(answerTimeoutMs, end);
    socket.on('error', end);
    socket.on('close', end);
    socket.on('data', (chunk: Buffer) => {
      answer += chunk.toString();
      if (answer.length > longestAnswer) end();
    });
  });
}
