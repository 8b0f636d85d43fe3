// The clock of a thread that follows `shared-clock.ts`. The query of this module's URL says where that is.

import { once } from 'node:events';
import { fstatSync, openSync } from 'node:fs';
import { connect } from 'node:net';
import { systemClock, type Clock } from '../../../daemon/support/clock.ts';
import { FastClock } from '../../../daemon/support/fast-clock.fixture.ts';

/** A thread that has not used the clock for this long may have been frozen. */
const awayMs = 20;

const query = new URL(import.meta.url).searchParams;
const file = openSync(query.get('file') ?? '', 'r');
const own = new FastClock();
let usedMs = -Infinity;

function catchUp(): void {
  const behindMs = fstatSync(file).size - own.aheadMs;
  if (behindMs > 0) own.skip(behindMs);
}

/** After a freeze, timers fire before the socket is read, and must already see how late they are. */
function current(): Clock {
  const nowMs = performance.now();
  if (nowMs - usedMs > awayMs) catchUp();
  usedMs = nowMs;
  return own;
}

const socket = connect(query.get('address') ?? '');
await once(socket, 'connect');
const answer = (): void => void socket.write(String(process.pid));
socket.unref().on('data', () => {
  catchUp();
  // After the timers that are due, and after what has arrived meanwhile.
  systemClock.after(0, () => setImmediate(answer));
});
// The test has ended.
socket.on('error', () => undefined);
answer();

export const clock: Clock = {
  module: import.meta.url,
  nowMs: () => current().nowMs(),
  monotonicMs: () => current().monotonicMs(),
  after: (delayMs, run) => current().after(delayMs, run),
};
