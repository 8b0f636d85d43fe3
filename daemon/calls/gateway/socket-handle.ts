// The two things that the gateway needs of a socket, and for which Node has no public API. Tests cover both.

import { readSync } from 'node:fs';
import type { Socket } from 'node:net';
import { errorCode } from '../../../proto/error-message.ts';

interface Handle {
  /** Negative on Windows. */
  readonly fd: number;
  readStart(): number;
}

const oneByte = Buffer.alloc(1);

/** On Unix, libuv reports an end if a reset arrives together with data. Only one more read shows the difference. */
export function wasReset(socket: Socket): boolean {
  const fd = handleOf(socket)?.fd ?? -1;
  try {
    return fd >= 0 && readSync(fd, oneByte) > 0;
  } catch (error) {
    return errorCode(error) === 'ECONNRESET';
  }
}

/**
 * Node's HTTP/2 stops reading while a write is pending, so two gateways that both send would wait for each other for
 * good. A stream in between that queues the writes avoids that too, but costs 60 % more processor time.
 */
export function keepReading(socket: Socket): void {
  if (!socket.destroyed) handleOf(socket)?.readStart();
}

function handleOf(socket: Socket): Handle | null {
  return Reflect.get(socket, '_handle') as Handle | null;
}
