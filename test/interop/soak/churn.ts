// Heavy churn at one site. The instances of one service restart in loops with new addresses, and those of three others
// are rolled, scaled, and crash. In a storm, the first three services all loop.

import { setTimeout as wait } from 'node:timers/promises';
import type { ConsumersLog } from '../../support/checker/consumers-log.ts';
import { createInstances, type LivingSite, type Running } from './instances.ts';
import type { Life } from './life.ts';

export interface Churn extends Life {
  isStorm: boolean;
  /** How many instances have started or ended. */
  changes: number;
  readonly running: readonly Running[];
}

/** With four sites, 230 instances run. */
const sizes = { looping: 14, rolling: 14, scaling: 15, crashing: 15 };

/** Registers the first applications of a site; `random` returns numbers from 0 to 1. */
export async function beginChurn(
  site: LivingSite,
  log: ConsumersLog,
  random: () => number,
): Promise<Churn> {
  const instances = createInstances(site, log);
  const between = (fromMs: number, toMs: number): number => fromMs + random() * (toMs - fromMs);
  const start = (service: string): Promise<Running> => {
    churn.changes += 1;
    return instances.start(service);
  };
  const stop = (one: Running, how: 'left' | 'crashed' = 'left'): Promise<void> => {
    churn.changes += 1;
    return instances.stop(one, how);
  };

  /** Replaces one instance again and again. `place` is its position in the service, from 0 to 1. */
  const live = async (role: string, place: number, first: Running, signal: AbortSignal) => {
    const loops = (): boolean => role === 'looping' || (churn.isStorm && role !== 'crashing');
    /** Returns false if the run has ended, or the service has begun to loop. */
    const rest = async (forMs: number): Promise<boolean> => {
      const [endMs, looped] = [performance.now() + forMs, loops()];
      while (performance.now() < endMs) {
        if (signal.aborted || (loops() && !looped)) return false;
        await wait(Math.max(0, Math.min(500, endMs - performance.now())));
      }
      return true;
    };
    /** Returns the time until this place has its turn in a cycle of the whole service. */
    const untilTurn = (cycleMs: number, spreadMs: number): number =>
      cycleMs - ((performance.now() + cycleMs - place * spreadMs) % cycleMs);

    let one = first;
    const { service } = one;
    while (!signal.aborted) {
      if (loops()) {
        if (!(await rest(between(2_000, 5_000)))) continue;
        await stop(one);
        one = await start(service);
      } else if (role === 'rolling') {
        if (!(await rest(untilTurn(30_000, 14_000)))) continue;
        const next = await start(service);
        await wait(300);
        await stop(one);
        one = next;
      } else if (role === 'scaling') {
        // The upper half leaves for 10 s.
        if (!(await rest(untilTurn(25_000, 0))) || place < 0.5) continue;
        await stop(one);
        await rest(10_000);
        one = await start(service);
      } else if (await rest(between(5_000, 180_000))) {
        await stop(one, 'crashed');
        one = await start(service);
      }
    }
  };

  const lives: ((signal: AbortSignal) => Promise<void>)[] = [];
  const churn: Churn = {
    isStorm: false,
    changes: 0,
    running: instances.running,
    async run(signal) {
      await Promise.all(lives.map((each) => each(signal)));
    },
  };
  for (const [role, size] of Object.entries(sizes)) {
    const isSmaller = role === 'crashing' && site.index % 2 === 1;
    for (let count = isSmaller ? 1 : 0; count < size; count += 1) {
      const first = await instances.start(`${site.kind}-${role}`);
      lives.push((signal) => live(role, count / size, first, signal));
    }
  }
  return churn;
}
