// An operator sends the program through the pool.

import { hasFault, hasReplicas, isHealthy, isMember } from '../model/model.ts';
import { releases } from '../pool/releases.ts';
import { outage, outcomeOf, values, when, type Operations } from './operation.ts';

export const upgrades: Operations = {
  'upgrade-from-afar': {
    requests: ['offerUpgrade', 'sendProgram', 'startUpgrade', 'confirmUpgrade'],
    weight: 1.5,
    choices: () => values(['none', 'exits']),
    mustBeRefused: ({ site }) => site.movingTo !== undefined,
    async run({ pool, site, syncer, value }) {
      const file = await (await releases()).next(value as 'none' | 'exits');
      const { json } = await syncer.run(`upgrade ${file} --yes --observe 1s`);
      for (const machine of site.machines) await pool.machine(machine).restarted;
      const expected = value === 'none' ? 'upgraded' : 'undone';
      const isCalm = !pool.model.sites.some(
        (one) => hasFault(one) || one.recent.outage === true || one.recent.absence === true,
      );
      if (json?.outcome === expected) return 'done';
      // Without an outcome it was refused, as while settings wait for a restart.
      if (json?.outcome !== undefined && isCalm)
        pool.recorder.fail({
          kind: 'refused:upgrade',
          sites: [site.id],
          detail: JSON.stringify(json),
        });
      return 'unknown';
    },
    apply(target, isCertain) {
      const { site } = target;
      site.recent.absence = true;
      // As with `leave --for`.
      if (!isCertain || hasReplicas(site) || !isHealthy(site)) outage(target);
    },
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
