// Finds free ports for programs that cannot choose one themselves.

import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

/**
 * Systems use higher ports for outgoing connections and for port 0 (32,768 and up on Linux). Such a port
 * could be taken before the program uses it. This range also avoids the usual ports of registries.
 */
const [lowest, beyond] = [12_000, 28_000] as const;

/**
 * A port stays unbound until its program has started, and again during a restart. So that no other test takes it in
 * the meantime, the range is dealt out to vitest's workers in blocks.
 */
const [blockSize, workers] = [25, 8] as const;
const worker = Number(process.env.VITEST_POOL_ID ?? 0) % workers;

/** The latest ports that were returned, oldest first. The limit is half of a worker's share. */
const given = new Set<number>();
const maxGiven = (beyond - lowest) / workers / 2;

/** Ports are taken in order, because random ones would soon leave no free range. The start differs between runs. */
let next = randomInt(lowest, beyond);

/** Returns a port of `host` that is free for TCP and UDP, and was not returned recently. */
export function freePort(host = '127.0.0.1'): Promise<number> {
  return freePortWith([], host);
}

/** The same for a server that derives further ports from it: those at `offsets` are free too. */
export async function freePortWith(
  offsets: readonly number[],
  host = '127.0.0.1',
): Promise<number> {
  for (let attempt = 0; attempt < 100_000; attempt += 1) {
    const port = (next = next + 1 < beyond ? next + 1 : lowest);
    const ports = [port, ...offsets.map((offset) => port + offset)];
    if (!ports.every((one) => isOfThisWorker(one) && !given.has(one))) continue;
    for (const one of ports) given.add(one);
    for (const oldest of given) if (given.size > maxGiven) given.delete(oldest);
    const free = await Promise.all(ports.map((one) => isFree(one, host)));
    if (free.every(Boolean)) return port;
  }
  throw new Error(`no free port at ${host}`);
}

/** Returns the first of `count` free consecutive ports. */
export function freePortRange(count: number): Promise<number> {
  return freePortWith(Array.from({ length: count - 1 }, (_, index) => index + 1));
}

function isOfThisWorker(port: number): boolean {
  return Math.floor(port / blockSize) % workers === worker;
}

async function isFree(port: number, host: string): Promise<boolean> {
  return (await isFreeForStreams(port, host)) && (await isFreeForDatagrams(port, host));
}

function isFreeForStreams(port: number, host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, host, () => server.close(() => resolve(true)));
  });
}

function isFreeForDatagrams(port: number, host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
    socket.once('error', () => resolve(false));
    socket.bind(port, host, () => socket.close(() => resolve(true)));
  });
}
