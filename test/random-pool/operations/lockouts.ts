// An operator sets a valid but wrong address or relay, and restarts the syncer. The trial has to undo what harms the site.

import { existsSync, readFileSync } from 'node:fs';
import { dataPath } from '../../../daemon/store/data-dir/table.ts';
import { hasReplicas, isHealthy, isMember } from '../model/model.ts';
import type { RealMachine } from '../pool/machine.ts';
import type { Pool } from '../pool/pool.ts';
import { outage, outcomeOf, values, when, type Operations } from './operation.ts';

/** `HOST` is the address of the machine. Nothing listens at the advertised ports, and the manager's firewall blocks the bound one. */
const wrong = [
  'rpc.bind=0.0.0.0:31191',
  'rpc.advertise=HOST:31191',
  'gossip.advertise=HOST:31190',
  'peers.relayThrough=nowhere',
  'peers.relay=false',
];
/** A trial, and the restart that undoes it. */
const trialMs = 150_000;
/** Sites that are missing are named this long after a trial has passed. */
const namedMs = 20_000;
const stepMs = 5_000;

export const lockouts: Operations = {
  'wrong-reach': {
    weight: 2,
    choices: ({ model, site, machine }) =>
      when(model.hasManager && isMember(site) && !machine.hasLostKey, values(wrong)),
    async run({ pool, real, syncer, value }) {
      // Only a manager can lock itself out.
      if (syncer === real.syncer) return 'refused';
      if (value.startsWith('rpc.bind'))
        pool.workstation?.shell('iptables -A OUTPUT -p tcp --dport 31191 -j REJECT');
      real.wrongKeys.add(value.split('=')[0]!);
      const assignment = value.replace('HOST', real.host.address);
      const outcome = await outcomeOf(syncer.run(`config set --yes ${assignment}`));
      await syncer.restart();
      return outcome;
    },
    apply(target) {
      outage(target);
      target.site.recent.trial = true;
      target.site.undo = undefined;
    },
  },
  'wrong-registry': {
    weight: 0.5,
    isExclusive: true,
    // A registry that is down before gives the trial nothing to demand. The last release keeps such an address.
    choices: ({ site }) => when(isHealthy(site) && !hasReplicas(site) && !site.isReleased),
    async run({ pool, site, real, syncer }) {
      const address = async () => (await syncer.read('getState', {}))?.registry;
      if ((await address())?.state !== 'answering') return 'refused';
      const nowhere = `${real.host.address}:31100`;
      if (!(await syncer.run(`config set --yes registry.addresses=${nowhere}`)).isOk)
        return 'unknown';
      await syncer.restart();
      // A manager's request may have been lost.
      if ((await address())?.state === 'answering') await real.syncer.restart();
      await awaitTrials(pool);
      if (isOnTrial(real) || (await address())?.address.includes(nowhere) === true)
        pool.recorder.fail({ kind: 'accepted:registry', sites: [site.id], detail: nowhere });
      return 'done';
    },
    apply(target) {
      outage(target);
      target.site.undo = undefined;
    },
  },
  'foreign-address': {
    weight: 0.3,
    choices: ({ site }) => when(!site.isReleased, values(['rpc.bind', 'gossip.bind'])),
    mustBeRefused: () => true,
    run: ({ syncer, value }) => outcomeOf(syncer.run(`config set --yes ${value}=192.0.2.1:31190`)),
  },
  'dismiss-trial': {
    requests: ['dismissTrial'],
    weight: 0.3,
    run: async ({ syncer }) => ((await syncer.request('dismissTrial', {})) ? 'done' : 'unknown'),
  },
};

/** A person who ends a trial at the machine, or is told that sites are missing, takes the wrong settings back. Returns whether there were any. */
export async function correctSettings(real: RealMachine): Promise<boolean> {
  const resets = [...real.wrongKeys].map((key) => `${key}=`).join(' ');
  if (resets === '' || !(await real.syncer.run(`config set --yes ${resets}`)).isOk) return false;
  real.wrongKeys.clear();
  return true;
}

function isOnTrial({ syncer }: RealMachine): boolean {
  const file = dataPath(syncer.dataDir, 'trial.json');
  const record = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  return record.starts > 0 && record.texts !== undefined;
}

/** Lets the time of the running trials pass. The checks that follow judge how they have ended. */
export async function awaitTrials(pool: Pool): Promise<void> {
  for (let ms = 0; ms < trialMs && [...pool.machines.values()].some(isOnTrial); ms += stepMs)
    await pool.clock.pass(stepMs);
  if (pool.model.sites.some(({ recent }) => recent.trial)) await pool.clock.pass(namedMs);
}
