// Measures where a history spends its time.

import { globSync, readFileSync } from 'node:fs';
import type { Phase, Times } from './history.ts';

/** The unit of the times in /proc. */
const tickMs = 10;

export class Stopwatch {
  readonly #times: Times = {};
  #phase: Phase = 'set-up';
  #last = { realMs: 0, processorMs: 0 };

  begin(phase: Phase): void {
    this.read();
    this.#phase = phase;
  }

  read(): Times {
    const now = { realMs: performance.now(), processorMs: processorMs() };
    const sum = (key: keyof typeof now): number =>
      (this.#times[this.#phase]?.[key] ?? 0) + now[key] - this.#last[key];
    this.#times[this.#phase] = { realMs: sum('realMs'), processorMs: sum('processorMs') };
    this.#last = now;
    return this.#times;
  }
}

/** A history sees only its own processes. Those that have ended count at their parents. */
function processorMs(): number {
  const ticks = globSync('/proc/[0-9]*').flatMap((folder) => {
    try {
      return readFileSync(`${folder}/stat`, 'utf8').split(') ').at(-1)!.split(' ').slice(11, 15);
    } catch {
      // The process has just ended.
      return [];
    }
  });
  return ticks.reduce((sum, count) => sum + Number(count) * tickMs, 0);
}
