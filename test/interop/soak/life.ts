// Ordinary churn at one site: applications are deployed, restart, crash, run in restart loops, and change their
// properties. Each has an address of its own, and its start and end are recorded for the check.

import { setTimeout as wait } from 'node:timers/promises';
import type { ConsumersLog } from '../../support/checker/consumers-log.ts';
import type { Applications } from '../kinds/kind-of-site.ts';

export interface Life {
  /** Runs until the signal. Rejects if the registry refuses the calls of applications. */
  run(signal: AbortSignal): Promise<void>;
}

interface Running {
  readonly id: string;
  readonly address: string;
  readonly service: string;
}

/** Applications of one site. */
const services = 4;
const instancesEach = 3;
const leaseSeconds = 20;
const tryForMs = 60_000;

/** Registers the first applications of a site; `random` returns numbers from 0 to 1. */
export async function beginLife(
  site: { readonly kind: string; readonly index: number; readonly applications: Applications },
  log: ConsumersLog,
  random: () => number,
): Promise<Life> {
  const { kind, index, applications } = site;
  const running: Running[] = [];
  let last = 0;
  const upTo = (count: number): number => Math.floor(random() * count);

  /** Tries again if the registry does not answer, like clients do. */
  const insist = async <T>(call: () => Promise<T>): Promise<T> => {
    const endMs = performance.now() + tryForMs;
    for (;;) {
      try {
        return await call();
      } catch (error) {
        if (performance.now() > endMs) throw error;
        await wait(500);
      }
    }
  };
  const start = async (service: string, address?: string): Promise<void> => {
    last += 1;
    const own = address ?? `10.${index + 1}.${last >> 8}.${last & 255}:8080`;
    const [host = '', port = ''] = own.split(':');
    const id = await insist(() =>
      applications.register({
        name: service,
        host,
        port: Number(port),
        leaseSeconds,
        properties: { build: String(last) },
      }),
    );
    log.lives(kind, own);
    running.push({ id, address: own, service });
  };
  const stop = async (one: Running, how: 'left' | 'crashed'): Promise<void> => {
    running.splice(running.indexOf(one), 1);
    // It may disappear from now on, but listing it is not wrong until it has deregistered.
    log.ends(one.address, 'crashed');
    if (how === 'crashed') {
      applications.natives.abandon(one.id);
      return;
    }
    // An application that ends tries only once. If that fails, it is like a crash.
    await applications.natives.remove(one.id).then(
      () => log.ends(one.address, 'left'),
      () => applications.natives.abandon(one.id),
    );
  };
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
      await insist(() => applications.natives.change(one.id, { build: `changed ${last}` }));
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
