// A provider or a consumer of plain TCP calls. `application.ts` starts it, and calls its tasks.

import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';

export interface Address {
  readonly host: string;
  readonly port: number;
}

const request = Buffer.alloc(200, 'r');
const answer = Buffer.alloc(1_000, 'a');
const downloadRequest = Buffer.from('d');
const block = Buffer.alloc(256 * 1_024, 'b');
const atOnce = 32;

function serve(socket: Socket): void {
  const sendBlock = (error?: Error | null): void => {
    // A turn of the loop in between, so that a fast reader does not hold up the other connections.
    if (!error) setImmediate(() => socket.write(block, sendBlock));
  };
  let received = 0;
  socket.on('data', (bytes: Buffer) => {
    received += bytes.length;
    if (bytes[0] === downloadRequest[0]) sendBlock();
    else if (received % request.length === 0) socket.write(answer);
  });
  // Downloads end with a reset.
  socket.on('error', () => undefined);
}

/** A connection that fails or ends early ends the process, so that no failed call is counted. */
function open(address: Address, onBytes: (count: number) => void): Socket {
  const callback = (count: number): boolean => {
    onBytes(count);
    return true;
  };
  return connect({ ...address, noDelay: true, onread: { buffer: block, callback } }).on(
    'end',
    () => {
      throw new Error(`${address.host}:${address.port} has ended a connection`);
    },
  );
}

function openCaller(address: Address) {
  let received = 0;
  let onAnswer: () => void;
  const socket = open(address, (count) => {
    received += count;
    if (received % answer.length === 0) onAnswer();
  });
  return {
    call: () =>
      new Promise<void>((resolve) => {
        onAnswer = resolve;
        socket.write(request);
      }),
    [Symbol.dispose]: () => void socket.destroy(),
  };
}

/** Runs `lane` 32 times at once. Returns how often `goOn` was true, and the time until the last one had ended. */
async function inLanes(ms: number, lane: (goOn: () => boolean) => Promise<void>) {
  const startMs = performance.now();
  let count = 0;
  const goOn = (): boolean => performance.now() - startMs < ms && ++count > 0;
  await Promise.all(Array.from({ length: atOnce }, () => lane(goOn)));
  return { count, ms: performance.now() - startMs };
}

let downloads: { readonly socket: Socket; bytes: number }[] = [];

const tasks = {
  async listen(ports: readonly number[]) {
    for (const port of ports) {
      await once(createServer({ noDelay: true }, serve).listen(port, '0.0.0.0'), 'listening');
    }
  },
  /** Returns the times of calls that follow each other on one open connection. */
  async timeCalls(address: Address, ms: number) {
    using caller = openCaller(address);
    await caller.call();
    const samples: number[] = [];
    for (const endMs = performance.now() + ms; performance.now() < endMs;) {
      const startMs = performance.now();
      await caller.call();
      samples.push(performance.now() - startMs);
    }
    return samples;
  },
  requests: (address: Address, ms: number) =>
    inLanes(ms, async (goOn) => {
      using caller = openCaller(address);
      while (goOn()) await caller.call();
    }),
  connections: (address: Address, ms: number) =>
    inLanes(ms, async (goOn) => {
      while (goOn()) {
        using caller = openCaller(address);
        await caller.call();
      }
    }),
  /** Replaces the running downloads, and gives the new ones time to reach their speed. */
  async download(address: Address, count: number, ms: number) {
    for (const { socket } of downloads) socket.resetAndDestroy();
    downloads = Array.from({ length: count }, () => {
      const download = {
        bytes: 0,
        socket: open(address, (bytes): void => void (download.bytes += bytes)),
      };
      download.socket.write(downloadRequest);
      return download;
    });
    await wait(ms);
  },
  /** Counts the bytes of all downloads, and those of the slowest. */
  async countBytes(ms: number) {
    for (const download of downloads) download.bytes = 0;
    const startMs = performance.now();
    await wait(ms);
    const each = downloads.map(({ bytes }) => bytes);
    const count = each.reduce((sum, bytes) => sum + bytes, 0);
    return { count, slowest: Math.min(...each), ms: performance.now() - startMs };
  },
  /** Connects to each address, makes one call, and stays connected. */
  async hold(addresses: readonly Address[]) {
    const remaining = addresses.values();
    await inLanes(Infinity, async () => {
      for (const address of remaining) await openCaller(address).call();
    });
  },
};

export type Tasks = typeof tasks;

process.on('message', ([id, name, words]: [number, keyof Tasks, unknown[]]) => {
  const task = tasks[name] as (...all: unknown[]) => Promise<unknown>;
  void task(...words).then((result) => process.send?.([id, result]));
});
process.on('disconnect', () => process.exit());
