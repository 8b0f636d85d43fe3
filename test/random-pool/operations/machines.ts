// The workstation removes and replaces machines, and takes a site back to one syncer.

import { backToOne } from '../../../proto/actions/back-to-one.ts';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import { contractHandlers } from '../../../proto/control/contract-handlers.ts';
import { clearDismissed } from '../../../daemon/store/data-dir/dismissed.ts';
import {
  changeIdentity,
  decide,
  hasReplicas,
  isHealthy,
  isMember,
  registriesOf,
  tokenSuffix,
  type Site,
} from '../model/model.ts';
import { within, type Console } from '../pool/console.ts';
import type { RealMachine } from '../pool/machine.ts';
import type { Pool } from '../pool/pool.ts';
import { Inconclusive, required } from '../pool/set-up.ts';
import { allowWorkstation } from '../pool/workstation.ts';
import { faults } from './faults.ts';
import { correctSettings } from './lockouts.ts';
import { outcomeOf, values, when, type Operations, type Place } from './operation.ts';

const patienceMs = 60_000;

const isManaged = ({ decisions }: Site): boolean =>
  decisions.every((one) => one.isManaged === true);

/** The workstation reaches the site, and the hub that a new machine connects to. */
const isAtHand = ({ model, site }: Place): boolean =>
  model.hasManager &&
  [site, model.sites[0]!].every((one) => isMember(one) && isHealthy(one) && isManaged(one));

const isBehindHub = (place: Place): boolean =>
  isAtHand(place) && place.site !== place.model.sites[0];

const isMoving = ({ site }: Place): boolean => site.movingTo !== undefined;

/** A site that is moving has one syncer, although two daemons run. */
const isForReplicas = (place: Place): boolean =>
  isAtHand(place) &&
  (isMoving(place) || (hasReplicas(place.site) && place.site.recent.outage !== true));

/** A trial, or a workstation that was switched off, may keep it from a site that has no fault. */
async function managerOf({ workstation }: Pool, site: Site): Promise<Console | undefined> {
  const { syncer } = workstation!;
  return (await syncer.ask(`managers list --at ${site.name}`)).isOk ? syncer : undefined;
}

/** Runs something after which daemons have to end by themselves. Returns false if it is refused. */
async function dismissing(
  pool: Pool,
  site: Site,
  [machine, ...others]: readonly RealMachine[],
  dismiss: () => Promise<boolean>,
): Promise<boolean> {
  if (machine === undefined) return dismiss();
  let isDone = false as boolean;
  await machine.endBy(async () => {
    isDone = await dismissing(pool, site, others, dismiss);
    if (!isDone || (await within(patienceMs, async () => !machine.isStarted))) return false;
    const detail = `${machine.name} still runs`;
    pool.recorder.fail({ kind: 'undone:dismissal', sites: [site.id], detail });
    return false;
  });
  if (isDone) await machine.kill();
  return isDone;
}

export const machines: Operations = {
  // The new machine has the address and the configuration file of the dead one.
  'replace-machine': {
    requests: ['signReplacement', 'invite', 'joinPool'],
    weight: 1.5,
    isExclusive: true,
    choices: (place) => when(isBehindHub(place) && !hasReplicas(place.site)),
    mustBeRefused: isMoving,
    async run({ pool, model, site, real }) {
      const manager = await managerOf(pool, site);
      const reply = await manager?.run(`sites replace ${site.name} --via ${model.sites[0]!.name}`);
      if (reply?.isOk !== true) return 'refused';
      if (site.movingTo !== undefined) return 'done';
      await real.kill();
      real.shell('rm -rf data');
      await real.start();
      if (await correctSettings(real)) await real.syncer.restart();
      await required(real.syncer.run(`join ${reply.json.code}`));
      await required(real.syncer.run(allowWorkstation));
      return 'done';
    },
    apply(target) {
      const { site, machine } = target;
      faults['lose-data']!.apply!(target, true);
      machine.hasLostKey = false;
      site.hasNewKey = true;
      decide(site, true, () => ({ isManaged: true }));
      changeIdentity(site);
    },
  },
  // Afterwards the machine waits for an invitation, as `syncer setup` would leave it.
  'remove-machine': {
    requests: ['closeSite', 'expel'],
    isExclusive: true,
    choices(place) {
      const { model, site } = place;
      const leavesTwo = model.sites.filter(isMember).length > 2;
      return when(isBehindHub(place) && leavesTwo && !hasReplicas(site));
    },
    async run({ pool, site, real }) {
      const manager = await managerOf(pool, site);
      if (manager === undefined) return 'refused';
      const isDone = await dismissing(pool, site, [real], async () => {
        const { json, error } = await manager.run(`sites remove ${site.name} --yes`);
        if (site.isReleased && json?.older === 'running') return false;
        // A site that is down does not confirm it.
        if (json?.left === undefined) throw new Inconclusive(`the removal has failed: ${error}`);
        return true;
      });
      if (!isDone) return 'refused';
      for (const { dataDir } of [real.syncer, real.second].slice(0, registriesOf(site).length))
        clearDismissed(dataDir);
      await real.start();
      return 'done';
    },
    apply({ site }) {
      decide(site, true, () => ({ isWithdrawn: true }));
      site.membership = 'expelled';
      site.expulsion = { knownAt: [], removesCopies: true };
      changeIdentity(site);
    },
  },
  'replace-replica': {
    requests: ['removeReplica', 'inviteReplicas', 'joinPool'],
    isExclusive: true,
    choices: (place) => when(isForReplicas(place), values(['dead', 'running'])),
    mustBeRefused: isMoving,
    async run({ pool, site, value }) {
      const real = pool.machine(site.machines.at(-1)!);
      const node = (await real.syncer.read('getState', {}))?.identity?.node;
      const manager = await managerOf(pool, site);
      if (manager === undefined || node === undefined) return 'refused';
      if (site.movingTo !== undefined)
        return outcomeOf(manager.run(`sites replace ${site.name}/${node} --yes`));
      if (value === 'dead') await real.kill();
      let code: string | undefined;
      const replace = async (): Promise<boolean> => {
        code = (await manager.run(`sites replace ${site.name}/${node} --yes`)).json?.code;
        return code !== undefined;
      };
      if (!(await dismissing(pool, site, [real], () => within(patienceMs, replace))))
        throw new Inconclusive(`${node} could not be replaced`);
      real.shell('rm -rf data');
      real.configure({});
      await real.start();
      await required(real.syncer.run(`join ${code}`));
      return 'done';
    },
    apply({ site }) {
      site.hasUntrustedReplicas = true;
      changeIdentity(site);
    },
  },
  'back-to-one': {
    requests: ['applyConfig', 'restart', 'cancelReplicas'],
    weight: 0.5,
    isExclusive: true,
    choices: (place) => when(isForReplicas(place)),
    mustBeRefused: isMoving,
    async run({ pool, site }) {
      const [first, ...leaving] = site.machines.map((machine) => pool.machine(machine));
      const stays = (await first!.syncer.read('getState', {}))?.identity?.node;
      const manager = await managerOf(pool, site);
      if (manager === undefined || stays === undefined) return 'refused';
      pool.recorder.say(`${manager.name}: go back to one syncer at ${site.name}, ${stays}`);
      const client = await connectControl(controlAddress(manager.dataDir), { version: 'test' });
      const daemonOf = (node: string) =>
        contractHandlers(
          { client: async () => client.at({ site: site.name, node }), drop: () => undefined },
          'test',
        );
      const at = { name: site.name, daemon: daemonOf(stays), replicas: { daemonOf } };
      const action = backToOne(stays);
      const goBack = async () => (await action.apply(at, await action.plan(at))).isSingle === true;
      if (site.movingTo !== undefined) {
        const outcome = goBack().then(
          (isSingle) => (isSingle ? 'done' : 'refused'),
          () => 'refused' as const,
        );
        return outcome.finally(() => client.close());
      }
      const isDone = await dismissing(pool, site, leaving, goBack).finally(() => client.close());
      if (!isDone) throw new Inconclusive(`${site.name} has not gone back to one syncer`);
      for (const machine of leaving) machine.shell('rm -rf data');
      return 'done';
    },
    apply({ model, site }) {
      // The tokens that were only valid at the other machines have gone with them.
      const suffixes = site.machines.slice(1).map((one) => tokenSuffix(model, site, one));
      site.machines.splice(1);
      decide(site, false, ({ tokens }) => ({
        tokens: tokens.filter((name) => !suffixes.some((end) => end !== '' && name.endsWith(end))),
      }));
      site.leader = site.machines[0]!.name;
      changeIdentity(site);
    },
  },
};
