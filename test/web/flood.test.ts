// One host floods the ports of a syncer that has little memory: others are answered all the same.

import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect as connectHttp2, type ClientHttp2Session } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { expect, it } from 'vitest';

/** More than any port has places for. */
const connections = 1_100;
const memoryMb = 96;
const garbage = [
  `POST /api/plan HTTP/1.1\r\nhost: x\r\ncontent-length: 4000000\r\n\r\n${'x'.repeat(32_768)}`,
  'GET / HTTP/1.1\r\nx: ',
  `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${'\u0000'.repeat(32_768)}`,
  '\u0016\u0003\u0001',
  '',
];

/** Takes all places of a port that it gets, again and again, from an address of its own. */
function flood(port: number): () => void {
  const open = new Set<Socket>();
  let left = 3 * connections;
  const dial = (): void => {
    if (left === 0) return;
    left -= 1;
    const socket = connect({ host: '127.0.0.1', port, localAddress: '127.0.0.66' });
    open.add(socket);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      open.delete(socket);
      setTimeout(dial, 20);
    });
    socket.write(garbage[left % garbage.length] ?? '');
  };
  for (let count = 0; count < connections; count += 1) dial();
  return () => {
    left = 0;
    for (const socket of open) socket.destroy();
  };
}

async function http2Answers(port: number): Promise<boolean> {
  const session: ClientHttp2Session = connectHttp2(`http://127.0.0.1:${port}`);
  try {
    await once(session, 'remoteSettings');
    return true;
  } finally {
    session.destroy();
  }
}

// Other systems have one address on loopback.
it(
  'a flood from one host neither locks others out nor fills the memory',
  { tags: 'linux' },
  async () => {
    const worker = new Worker(new URL('flooded-ports.ts', import.meta.url), {
      resourceLimits: { maxOldGenerationSizeMb: memoryMb },
    });
    const [{ ports, folder }] = (await once(worker, 'message')) as [
      { ports: Record<'page' | 'metrics' | 'replication', number>; folder: string },
    ];
    const ends = Object.values(ports).map(flood);
    try {
      // Who gets no place is cut off, so this needs no deadline. How long it takes depends on the machine.
      for (let round = 0; round < 5; round += 1) {
        const page = await fetch(`http://127.0.0.1:${ports.page}/`);
        expect(page.status).toBe(401);
        const metrics = await fetch(`http://127.0.0.1:${ports.metrics}/healthz`);
        expect(await metrics.text()).toBe('ok\n');
        expect(await http2Answers(ports.replication)).toBe(true);
      }
    } finally {
      for (const end of ends) end();
      await worker.terminate();
      rmSync(folder, { recursive: true });
    }
  },
);
