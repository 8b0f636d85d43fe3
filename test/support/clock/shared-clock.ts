// The test's side of a clock that several processes share. The size of a file says how many milliseconds it is ahead,
// because a size is read atomically, even by a process that has just been thawed. A socket announces each step.

import { once } from 'node:events';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { systemClock, type Clock } from '../../../daemon/support/clock.ts';
import { FastClock } from '../../../daemon/support/fast-clock.fixture.ts';
import { testProgram } from '../syncer-program.ts';

export interface TestClock extends Clock {
  /** Waits this long by the clock. */
  pass(forMs: number): Promise<void>;
  /** Waits for `event`. The clock is fast for the first `atMostMs` of that. */
  fastForward<T>(event: Promise<T>, atMostMs: number): Promise<T>;
  /** Tells it whether a process is frozen, and so cannot follow. */
  setFrozen(pid: number, isFrozen: boolean): void;
  close(): void;
}

export const realTime: TestClock = {
  ...systemClock,
  pass: (forMs) => wait(forMs),
  fastForward: (event) => event,
  setFrozen: () => undefined,
  close: () => undefined,
};

/** Well below the shortest timeout, which is 200 ms for a ping of gossip. */
const stepMs = 50;
/** The real time between two steps, in which messages travel. */
const pauseMs = 4;

/** Returns a clock for processes that get its `module` in the variable `TEST_CLOCK`. */
export async function startSharedClock(): Promise<TestClock> {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-clock-'));
  const file = path.join(folder, 'ahead');
  writeFileSync(file, '');
  const address = path.join(process.platform === 'win32' ? '\\\\?\\pipe' : '', folder, 'steps');
  const clock = new FastClock();
  const frozen = new Set<number>();
  /** A thread answers its connection and each step with its process id. */
  const threads = new Map<Socket, { pid: number; isReady: boolean }>();
  const server = createServer((socket) => {
    socket.unref();
    threads.set(socket, { pid: 0, isReady: false });
    socket.on('data', (pid) => threads.set(socket, { pid: Number(String(pid)), isReady: true }));
    // That of a killed process.
    socket.on('error', () => undefined);
    socket.on('close', () => threads.delete(socket));
  });
  await once(server.listen(address).unref(), 'listening');
  let steppedMs = 0;
  let isClosed = false;

  const stepIfReady = (atMostMs: number): void => {
    // Concurrent waits must not add up their speeds.
    if (isClosed || performance.now() - steppedMs < pauseMs / 2) return;
    if ([...threads.values()].some(({ pid, isReady }) => !isReady && !frozen.has(pid))) return;
    steppedMs = performance.now();
    clock.skip(Math.min(stepMs, Math.ceil(atMostMs)));
    truncateSync(file, clock.aheadMs);
    for (const [socket, thread] of threads) {
      if (thread.isReady) socket.write('.');
      thread.isReady = false;
    }
  };
  const pass = async (forMs: number, isOver = (): boolean => false): Promise<void> => {
    const endMs = clock.monotonicMs() + forMs;
    for (let leftMs = forMs; leftMs > 0 && !isOver(); leftMs = endMs - clock.monotonicMs()) {
      stepIfReady(leftMs);
      await wait(pauseMs);
    }
  };

  const module = pathToFileURL(testProgram('clock/followed-clock.ts'));
  module.search = new URLSearchParams({ file, address }).toString();
  return {
    module: module.href,
    nowMs: () => clock.nowMs(),
    monotonicMs: () => clock.monotonicMs(),
    after: (delayMs, run) => clock.after(delayMs, run),
    pass: (forMs) => pass(forMs),
    fastForward(event, atMostMs) {
      let isOver = false;
      void pass(atMostMs, () => isOver);
      return event.finally(() => (isOver = true));
    },
    setFrozen(pid, isFrozen) {
      if (isFrozen) frozen.add(pid);
      else frozen.delete(pid);
    },
    close() {
      isClosed = true;
      server.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
