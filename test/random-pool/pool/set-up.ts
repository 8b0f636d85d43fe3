// Sets a pool up as the manual says.

import {
  hasReplicas,
  isEdge,
  isMember,
  replicaNames,
  servedBy,
  type Site,
} from '../model/model.ts';
import { within, type Console, type Reply } from './console.ts';
import { RealMachine } from './machine.ts';
import type { Pool } from './pool.ts';
import { allowWorkstation, workstation } from './workstation.ts';

/** Thrown if the model cannot know what state the pool is in. */
export class Inconclusive extends Error {}

export const gossipKey = (filling: number): string => Buffer.alloc(32, filling).toString('base64');

export async function setUp(pool: Pool): Promise<void> {
  const { sites, isClosed } = pool.model;
  for (const site of sites) {
    await pool.addRegistry(site.name);
    if (isEdge(site)) await pool.addRouter(site);
    for (const { name } of site.machines) pool.addMachine(site, name);
  }
  await pool.deploy();
  const start = async (site: Site): Promise<void> => {
    const machines = (isClosed ? [site] : site.machines).map((one) => pool.machine(one));
    for (const machine of machines) machine.configure(settingsOf(pool, site));
    await Promise.all(machines.map((machine) => machine.start()));
  };
  const members = sites.filter(isMember);
  await Promise.all(members.map(start));
  if (!isClosed) return;
  const [hub, ...guests] = members;
  for (const guest of guests) {
    const invite = guest.isLimited ? 'invite --limited --uses 2' : 'invite';
    if (!(await admit(pool.machine(hub!).syncer, pool.machine(guest).syncer, { invite })))
      throw new Inconclusive(`${guest.name} could not join`);
  }
  if (pool.model.hasManager) await addWorkstation(pool, members);
  for (const site of sites.filter(hasReplicas)) {
    if (!(await addReplicas(pool, site))) throw new Inconclusive(`${site.id} invited no replicas`);
  }
  await Promise.all(sites.filter((site) => !isMember(site)).map(start));
}

async function addWorkstation(pool: Pool, members: readonly Site[]): Promise<void> {
  const { internet, recorder, clock } = pool;
  const machine = new RealMachine(workstation, internet.addRouter().addHost(), recorder, clock);
  pool.workstation = machine;
  pool.machines.set(workstation, machine);
  machine.onCrash = (detail) => recorder.fail({ kind: 'crash:workstation', sites: [], detail });
  for (const site of pool.model.hasOneWayIn ? members.slice(1) : [])
    machine.shell(`iptables -A OUTPUT -d ${pool.machine(site).host.address} -j REJECT`);
  machine.configure({ clusterName: workstation, registry: { kind: 'none' } });
  await machine.start();
  if (!(await admit(pool.machine(members[0]!).syncer, machine.syncer)))
    throw new Inconclusive('the workstation could not join');
  for (const site of members) {
    const { syncer } = pool.machine(site);
    await within(30_000, async () => (await syncer.ask(`${allowWorkstation} --dry-run`)).isOk);
    await required(syncer.run(allowWorkstation));
  }
}

function settingsOf(pool: Pool, site: Site): object {
  const { isClosed } = pool.model;
  const join = pool.joinAddresses(site);
  return {
    clusterName: site.name,
    // The last release behaves as its manual says only at this level.
    ...(site.isReleased && { compatibility: '0.5.0' }),
    // Fewer polls leave the processor to more pools.
    registry: { addresses: [pool.registry(site.name).lab.url], pollMinMs: 400 },
    rules: { absence: site.absence, ...rulesOf(site) },
    ...(site.hasUsedCalls && { calls: { serve: [servedBy(site)] } }),
    ...(site.relaysCalls === 'yes' && { peers: { relayCalls: true } }),
    ...(!isClosed && { gossip: { join, keys: [gossipKey(0)] } }),
    ...(!isClosed && hasReplicas(site) && { mode: 'cluster' }),
    ...(!isMember(site) && { gossip: { join } }),
  };
}

function rulesOf({ decisions, hasUsedCalls }: Site): object {
  const { exports, allowed, requested } = decisions[0]!;
  if (!hasUsedCalls) return { export: exports };
  const calls = allowed.map(({ site }) => site);
  return {
    export: [...exports, { match: {}, action: 'include' }].map((rule) =>
      rule.action === 'include' ? { ...rule, calls } : rule,
    ),
    import: requested.map(({ site }) => ({
      match: { cluster: site },
      action: 'include',
      via: 'pool',
    })),
  };
}

/** Returns whether the guest was admitted. It may not be connected yet. */
export async function admit(
  inviter: Console,
  guest: Console,
  { invite = 'invite', join = 'join' } = {},
): Promise<boolean> {
  const { isOk, json } = await inviter.run(invite);
  return isOk && (await guest.run(`${join} ${json.code}`)).json?.site !== undefined;
}

/** Goes from one syncer to three. Returns false if the site refuses to begin with that. */
export async function addReplicas(
  pool: Pool,
  site: Site,
  syncer = pool.machine({ name: site.id }).syncer,
): Promise<boolean> {
  const { isOk, json } = await syncer.run('replicas invite');
  if (!isOk) return false;
  const joins = replicaNames(site.id).map(async (name, index) => {
    const machine = pool.machines.get(name) ?? pool.addMachine(site, name);
    machine.configure({});
    await machine.start();
    await required(machine.syncer.run(`join ${json.codes[index]}`));
  });
  await Promise.all(joins);
  await required(syncer.run('replicas switch --wait 90s'));
  return true;
}

/** For a command in the middle of a procedure. */
export async function required(command: Promise<Reply>): Promise<void> {
  const { isOk, code, error } = await command;
  if (!isOk) throw new Inconclusive(`a procedure stopped halfway: exit code ${code} ${error}`);
}
