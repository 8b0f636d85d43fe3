// Delays and drops packets, also on kernels without `tc netem`. It creates a TUN device, and writes back later what is
// routed into it (arguments: device, the router's address, its `Line` as JSON). Prints a line once the device exists.

import { execFileSync } from 'node:child_process';
import { constants, openSync, readSync, writeSync } from 'node:fs';
import type { Line } from './internet.ts';

const [device = '', router = '', line = ''] = process.argv.slice(2);
const { roundTripMs, lossPercent, megabits = Infinity } = JSON.parse(line) as Line;
const subnet = Buffer.from(router.split('.').map(Number)).readUIntBE(0, 3);
const tun = openSync('/dev/net/tun', constants.O_RDWR | constants.O_NONBLOCK);
// Node has no ioctl. This is TUNSETIFF with IFF_TUN | IFF_NO_PI.
const attach =
  'open(my $tun, "+<&=3"); my $request = pack("Z16 s x22", $ARGV[0], 0x1001); ioctl($tun, 0x400454ca, $request) or die $!';
// As standard input, it would become blocking.
execFileSync('perl', ['-e', attach, device], { stdio: ['ignore', 'inherit', 'inherit', tun] });
console.log(device);

// A parent that crashes sends no signal, but its pipe closes.
process.stdin.once('end', () => process.exit()).resume();

interface Direction {
  /** When the line has sent all that is queued. */
  freeMs: number;
  readonly packets: { readonly dueMs: number; readonly bytes: Buffer }[];
}

const up: Direction = { freeMs: 0, packets: [] };
const down: Direction = { freeMs: 0, packets: [] };
const sourceOffset = 12;
const buffer = Buffer.alloc(2_048);
// Each turn ends with an error.
Error.stackTraceLimit = 0;

function readPacket(): Buffer | undefined {
  try {
    return Buffer.from(buffer.subarray(0, readSync(tun, buffer)));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return undefined;
    throw error;
  }
}

// Polls, because a read in the thread pool for each packet is too slow for 100 Mbit/s.
const everyMs = megabits === Infinity ? 5 : 1;
setInterval(() => {
  const nowMs = performance.now();
  for (const { packets } of [up, down]) {
    const due = packets.findLastIndex(({ dueMs }) => dueMs <= nowMs) + 1;
    for (const { bytes } of packets.splice(0, due)) writeSync(tun, bytes);
  }
  for (let bytes = readPacket(); bytes !== undefined; bytes = readPacket()) {
    const direction = bytes.readUIntBE(sourceOffset, 3) === subnet ? up : down;
    const isFull = direction.freeMs - nowMs > roundTripMs;
    if (isFull || Math.random() * 100 < lossPercent) continue;
    direction.freeMs = Math.max(direction.freeMs, nowMs) + (bytes.length * 8) / (megabits * 1_000);
    direction.packets.push({ dueMs: direction.freeMs + roundTripMs / 2, bytes });
  }
}, everyMs);
