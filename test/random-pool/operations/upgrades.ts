// An operator sends the program through the pool.

import type { Defect } from '../../support/upgrades.ts';
import { hasFault, hasReplicas, isHealthy, isMember, type Model } from '../model/model.ts';
import { releases } from '../pool/releases.ts';
import {
  outage,
  outcomeOf,
  values,
  when,
  type Operations,
  type RealTarget,
  type Target,
} from './operation.ts';

function isCalm({ sites }: Model): boolean {
  return !sites.some(
    (one) => hasFault(one) || one.recent.outage === true || one.recent.absence === true,
  );
}

/** Runs `syncer upgrade …`, and returns whether it has ended as expected. */
async function switchVersion(
  { pool, site, syncer }: RealTarget,
  words: string,
  expected: 'upgraded' | 'undone',
): Promise<boolean> {
  const { json } = await syncer.run(`upgrade ${words} --yes --observe 1s`);
  for (const machine of site.machines) await pool.machine(machine).restarted;
  // Without an outcome it was refused, as while settings wait for a restart.
  if (![expected, undefined].includes(json?.outcome) && isCalm(pool.model))
    pool.recorder.fail({ kind: 'refused:upgrade', sites: [site.id], detail: JSON.stringify(json) });
  return json?.outcome === expected;
}

function switched(target: Target, isCertain: boolean): void {
  const { site } = target;
  site.recent.absence = true;
  // As with `leave --for`.
  if (!isCertain || hasReplicas(site) || !isHealthy(site)) outage(target);
}

export const upgrades: Operations = {
  'upgrade-from-afar': {
    requests: ['offerUpgrade', 'sendProgram', 'startUpgrade', 'confirmUpgrade'],
    weight: 1.5,
    // A site that cannot write before would rightly keep a version that cannot either.
    choices: ({ site }) => values(['none', 'exits', ...(isHealthy(site) ? ['cannot-write'] : [])]),
    mustBeRefused: ({ site }) => site.movingTo !== undefined,
    async run(target) {
      const file = await (await releases()).next(target.value as Defect);
      const expected = target.value === 'none' ? 'upgraded' : 'undone';
      return (await switchVersion(target, file, expected)) ? 'done' : 'unknown';
    },
    apply: switched,
  },
  'upgrade-and-go-back': {
    requests: ['startUpgrade', 'confirmUpgrade'],
    mustBeRefused: ({ site }) => site.movingTo !== undefined,
    async run(target) {
      const { pool, site, syncer } = target;
      const { next, keyFile } = await releases();
      const file = await next('none');
      if (!(await switchVersion(target, file, 'upgraded'))) return 'unknown';
      if (!(await switchVersion(target, `back --key ${keyFile}`, 'upgraded'))) return 'unknown';
      if ((await syncer.run(`upgrade ${file} --dry-run`)).isOk)
        pool.recorder.fail({
          kind: 'undone:going-back',
          sites: [site.id],
          detail: `${syncer.name} accepts the abandoned version without the key`,
        });
      return 'done';
    },
    apply: switched,
  },
  'revoke-upgrade-key': {
    requests: ['revokeUpgradeKey'],
    weight: 0.3,
    async run({ pool, site, syncer }) {
      const { spare, next } = await releases();
      if (!(await syncer.run(`upgrade revoke ${spare.publicKey} --yes`)).isOk) return 'unknown';
      if ((await syncer.run(`upgrade ${await next('none', spare)} --dry-run`)).isOk)
        pool.recorder.fail({
          kind: 'undone:upgrade-key',
          sites: [site.id],
          detail: `${syncer.name} accepts a revoked key`,
        });
      return 'done';
    },
  },
  'offer-installer': {
    requests: ['offerInstaller'],
    weight: 0.3,
    choices: ({ model, site, machine }) =>
      when(model.isClosed && isMember(site) && !machine.hasLostKey),
    run: async ({ syncer }) =>
      outcomeOf(syncer.run(`invite --program ${await (await releases()).next('none')}`)),
  },
};
