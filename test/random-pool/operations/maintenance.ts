// An operator stops, restarts, upgrades and backs up a syncer.

import { hasReplicas, isHealthy, isRunning } from '../model/model.ts';
import type { RealMachine } from '../pool/machine.ts';
import {
  orderlyOutage,
  outage,
  when,
  type Operations,
  type Outcome,
  type RealTarget,
  type Target,
} from './operation.ts';

export function stopped(target: Target): void {
  target.machine.state = 'stopped';
  outage(target);
}

function stoppedOrderly(target: Target): void {
  orderlyOutage(target);
  target.machine.state = 'stopped';
}

async function leave({ real, syncer }: RealTarget, words: string): Promise<Outcome> {
  if (await real.endBy(async () => (await syncer.run(words)).isOk)) return 'done';
  // It may still be leaving.
  await real.stop();
  return 'unknown';
}

async function installPackage(machine: RealMachine): Promise<void> {
  if (!machine.isReleased) return;
  await machine.stop();
  machine.isReleased = false;
  await machine.start();
}

export const maintenance: Operations = {
  stop: {
    requests: ['shutdown'],
    weight: 0.5,
    run: ({ real }) => real.stop(),
    apply: stoppedOrderly,
  },
  leave: {
    requests: ['leave'],
    weight: 0.5,
    run: (target) => leave(target, 'leave'),
    apply: stoppedOrderly,
  },
  'leave-for': {
    run: (target) => leave(target, 'leave --for 2h'),
    apply(target, isCertain) {
      const { site, machine } = target;
      site.recent.absence = true;
      // A replica does not speak for its site, and one that is cut off tells nobody.
      if (!isCertain || hasReplicas(site) || !isHealthy(site)) stoppedOrderly(target);
      else machine.state = 'away';
    },
  },
  restart: {
    requests: ['restart'],
    run: async ({ syncer }) => ((await syncer.restart()) ? 'done' : 'unknown'),
    apply: orderlyOutage,
  },
  upgrade: {
    choices: ({ site }) => when(site.isReleased && site.machines.every(isRunning)),
    async run({ pool, site }) {
      for (const machine of site.machines) await installPackage(pool.machine(machine));
    },
    apply(target) {
      outage(target);
      target.site.isReleased = false;
    },
  },
  'upgrade-one-machine': {
    choices: ({ site }) => when(site.isReleased && site.machines.every(isRunning)),
    run: ({ real }) => installPackage(real),
    apply(target) {
      outage(target);
      target.site.isReleased = hasReplicas(target.site);
    },
  },
  'back-up': {
    choices: ({ machine }) => when(!machine.hasLostKey),
    run: ({ real }) => real.backUp(),
    apply: ({ site, machine }) => void (machine.backup = site.decisions),
  },
};
