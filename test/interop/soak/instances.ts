// Starts and stops the instances of one site. Each has an address of its own, and its start and end are recorded for the
// check.

import { setTimeout as wait } from 'node:timers/promises';
import type { ConsumersLog } from '../../support/checker/consumers-log.ts';
import type { Applications } from '../kinds/kind-of-site.ts';

export interface LivingSite {
  readonly kind: string;
  /** Keeps its addresses apart from those of other sites. */
  readonly index: number;
  readonly applications: Applications;
}

export interface Running {
  readonly id: string;
  readonly address: string;
  readonly service: string;
}

const leaseSeconds = 20;
const tryForMs = 60_000;

/** Tries again if the registry does not answer, like clients do. */
export async function insist<T>(call: () => Promise<T>): Promise<T> {
  const endMs = performance.now() + tryForMs;
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (performance.now() > endMs) throw error;
      await wait(500);
    }
  }
}

export function createInstances({ kind, index, applications }: LivingSite, log: ConsumersLog) {
  const running: Running[] = [];
  let last = 0;
  const start = async (service: string, address?: string): Promise<Running> => {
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
    const one = { id, address: own, service };
    running.push(one);
    return one;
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
  return { running, start, stop };
}
