// Ordinary churn at one site: applications are deployed, restart, crash, run in restart loops, and change their
// properties.

import { setTimeout as wait } from 'node:timers/promises';
import type { ConsumersLog } from '../../support/checker/consumers-log.ts';
import { createInstances, insist, type LivingSite, type Running } from './instances.ts';

export interface Life {
  /** Runs until the signal. Rejects if the registry refuses the calls of applications. */
  run(signal: AbortSignal): Promise<void>;
}

/** Applications of one site. */
const services = 4;
const instancesEach = 3;

/** Registers the first applications of a site; `random` returns numbers from 0 to 1. */
export async function beginLife(
  site: LivingSite,
  log: ConsumersLog,
  random: () => number,
): Promise<Life> {
  const { kind, applications } = site;
  const { running, start, stop } = createInstances(site, log);
  let builds = 0;
  const upTo = (count: number): number => Math.floor(random() * count);
  const oneOf = (): Running | undefined => running[upTo(running.length)];

  const events: readonly (() => Promise<void>)[] = [
    // A deployment: new instances start before the old ones stop.
    async () => {
      const service = `${kind}-app-${upTo(services)}`;
      const old = running.filter((one) => one.service === service);
      for (const one of old) {
        await start(service);
        await wait(300);
        await stop(one, 'left');
      }
    },
    // All instances of an application restart at once.
    async () => {
      const service = `${kind}-app-${upTo(services)}`;
      const old = running.filter((one) => one.service === service);
      await Promise.all(old.map((one) => stop(one, 'left')));
      await wait(1_000 + upTo(3_000));
      await Promise.all(old.map(({ address }) => start(service, address)));
    },
    // A restart loop.
    async () => {
      const one = oneOf();
      if (one === undefined) return;
      const { service, address } = one;
      for (let count = 0; count < 5; count += 1) {
        const now = running.find((each) => each.address === address);
        if (now !== undefined) await stop(now, 'left');
        await wait(200 + upTo(800));
        await start(service, address);
        await wait(200 + upTo(800));
      }
    },
    // A crash; a new instance replaces it at another address.
    async () => {
      const one = oneOf();
      if (one === undefined) return;
      await stop(one, 'crashed');
      await start(one.service);
    },
    async () => {
      const one = oneOf();
      if (one === undefined) return;
      builds += 1;
      await insist(() => applications.natives.change(one.id, { build: `changed ${builds}` }));
    },
  ];

  for (let count = 0; count < services * instancesEach; count += 1) {
    await start(`${kind}-app-${count % services}`);
  }
  return {
    async run(signal) {
      while (!signal.aborted) {
        await events[upTo(events.length)]?.();
        await wait(1_000 + upTo(4_000), undefined, { signal }).catch(() => undefined);
      }
    },
  };
}
