// Finds out what answers at an address that somebody wants to join: a gossip port, or the RPC or web port next to it.
// It tries gossip first, so that a member receives nothing that it would report as an error.

import { connect } from 'node:net';
import { errorMessage } from '../error-message.ts';
import { refusalDelayMs } from '../system/refusal.ts';
import { askGossipAddress } from './gossip-address.ts';

interface Target {
  readonly host: string;
  readonly port: number;
}

/** `silent`: it accepts the connection but gives no known answer, like a pool with encryption. */
type DirectAnswer =
  | { readonly kind: 'gossip'; readonly tookMs: number }
  | { readonly kind: 'rpc-port' | 'http' | 'silent' }
  | { readonly kind: 'unreachable'; readonly detail: string };

/** `redirect`: the port is an RPC port, and the answer is that of the gossip address that it named. */
export type PortAnswer = DirectAnswer & { readonly redirect?: Target };

/** For connecting, and again for each of the two questions. */
const answerTimeoutMs = 2_000;

/** A ping over TCP without a name, which every member answers with an ack (serf.md §3, §5). */
const gossipPing = Buffer.concat([
  Buffer.from([0x00, 0x82, 0xa5]),
  Buffer.from('SeqNo'),
  Buffer.from([0x01, 0xa4]),
  Buffer.from('Node'),
  Buffer.from([0xa0]),
]);
/** What a member answers: an ack, or, as most do, one that is compressed (serf.md §2, §3). */
const ackType = 0x02;
const compressedStart = Buffer.concat([Buffer.from([0x09, 0x82, 0xa4]), Buffer.from('Algo')]);
/** HTTP/2 preface and empty SETTINGS (RFC 9113 §3.4); an HTTP/1 server answers it with an error. */
const http2Preface = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);

/** Says what a syncer finds that joins through this address. Never rejects. */
export async function askGossipPort(target: Target): Promise<PortAnswer> {
  const answer = await askPort(target);
  const redirect = answer.kind === 'rpc-port' ? await askGossipAddress(target) : undefined;
  return redirect === undefined ? answer : { ...(await askPort(redirect)), redirect };
}

/** Says what answers there, after at most three timeouts. */
async function askPort(target: Target): Promise<DirectAnswer> {
  try {
    const startMs = performance.now();
    const ack = await exchange(target, gossipPing);
    if (isAck(ack)) return { kind: 'gossip', tookMs: Math.round(performance.now() - startMs) };
    const answer = await exchange(target, http2Preface);
    // A SETTINGS frame (type 4) opens every HTTP/2 connection.
    if (answer[3] === 4) return { kind: 'rpc-port' };
    return { kind: answer.toString('latin1').startsWith('HTTP/1') ? 'http' : 'silent' };
  } catch (error) {
    return { kind: 'unreachable', detail: errorMessage(error) };
  }
}

function isAck(answer: Buffer): boolean {
  const start = answer.subarray(0, compressedStart.length);
  return answer[0] === ackType || start.equals(compressedStart);
}

/** Sends bytes and gives the first that come back; empty when nothing comes. Rejects without a connection. */
function exchange({ host, port }: Target, bytes: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port });
    let connected = false;
    const end = (received: Buffer): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(received);
    };
    const fail = (error: Error): void => {
      clearTimeout(timer);
      socket.destroy();
      reject(error);
    };
    const timer = setTimeout(
      () => (connected ? end(Buffer.alloc(0)) : fail(new Error('no answer'))),
      answerTimeoutMs + refusalDelayMs(host),
    );
    socket.once('connect', () => {
      connected = true;
      socket.write(bytes);
    });
    socket.once('data', end);
    // It closed on us: connected, and nothing was said.
    socket.once('close', () => end(Buffer.alloc(0)));
    socket.once('error', (error) => (connected ? end(Buffer.alloc(0)) : fail(error)));
  });
}
