import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { poll } from '../../support/poll.ts';
import { limitMs } from './manual.ts';

/** Repeats a call. The returned function waits for 100 more, stops, and expects that none has ever failed. */
export function keepCalling(caller: string, call: () => Promise<unknown>): () => Promise<void> {
  let calls = 0;
  const failures: string[] = [];
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const loop = (async () => {
    while (!stop.signal.aborted) {
      await call().catch((error: unknown) =>
        failures.push(`${new Date().toISOString()} ${String(error)}`),
      );
      calls += 1;
      await setTimeout(20);
    }
  })();
  return async () => {
    const enough = calls + 100;
    await poll(() => calls >= enough || failures[0], limitMs);
    stop.abort();
    await loop;
    console.log(`${caller}: ${calls} calls, ${failures.length} failed`);
    expect.soft(failures.slice(0, 5), caller).toEqual([]);
  };
}
