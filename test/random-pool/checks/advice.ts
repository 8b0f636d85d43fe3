// The operator of check 6, who does what the remedy of a condition says, and nothing else. The table is matched against
// the text of the remedy, so a command that the product does not name is never run.

import {
  changeIdentity,
  decide,
  hasReplicas,
  isEdge,
  isMember,
  presentName,
  registriesOf,
  type Decisions,
  type Site,
} from '../model/model.ts';
import { correctSettings } from '../operations/lockouts.ts';
import { abandonMove } from '../operations/moves.ts';
import type { Console } from '../pool/console.ts';
import type { Pool } from '../pool/pool.ts';
import { admit } from '../pool/set-up.ts';
import type { ShownCondition, View } from './view.ts';

interface Case extends View {
  readonly pool: Pool;
  readonly condition: ShownCondition;
  /** Advice that would end the state in which calls are wrong has to wait, so that check 7 sees whether that lasts. */
  readonly hasWrongCalls: boolean;
}

interface Advice {
  readonly remedy: RegExp;
  /** The "if" of the remedy. By default, only warnings and errors are acted on. */
  applies?(given: Case): boolean;
  /** By default, the first group of `remedy` is run as a command. */
  follow?(given: Case): Promise<unknown>;
}

/**
 * Whether the condition is about a name that a move has ended. A renamed site goes on, unless it has lost the key with which
 * it could prove its former name, or the pool was founded anew.
 */
function isDecommissioned({ pool: { model }, condition: { subject } }: Case): boolean {
  if (model.sites.some(({ namesInOldPools }) => namesInOldPools?.includes(subject))) return true;
  const isOrphaned = model.sites.some(({ orphanedNames }) => orphanedNames?.includes(subject));
  return isOrphaned || !model.sites.flatMap(registriesOf).includes(presentName(model, subject));
}

const memberDaemons = ({ pool }: Case) => pool.daemons(pool.model.sites.filter(isMember));

/** The operator knows the site, also if it was renamed while it was out of reach. */
function subjectOf(given: Case): Console | undefined {
  const name = presentName(given.pool.model, given.condition.subject);
  return memberDaemons(given).find(({ registry }) => registry === name)?.syncer;
}

const wasRenamed = ({ renamed }: Site): boolean => Object.keys(renamed).length > 0;

/**
 * A restored backup may have an address from before the last recovery. Two sites that were both renamed while apart take each
 * other for strangers. A new RPC port stays if the manager has found another way to the hub.
 */
const movedHub = (given: Case): Console | undefined =>
  memberDaemons(given).find(
    ({ site, machine }) =>
      site.recent.newAddress === true ||
      (machine.hasMoved && given.site.wasRestored) ||
      (!isEdge(site) && machine.wrongKeys.has('rpc.bind')) ||
      (!isEdge(site) && site !== given.site && wasRenamed(site) && wasRenamed(given.site)),
  )?.syncer;

const hubHasMoved =
  /new address, run “syncer invite” there, and pass the code to “syncer join” here/;

const table: readonly Advice[] = [
  {
    remedy: /“syncer held approve”/,
    applies: ({ condition, hasWrongCalls }) => condition.severity !== 'info' && !hasWrongCalls,
    follow: ({ syncer }) => syncer.run('held approve --all'),
  },
  {
    remedy: /calls\.advertise.*auto/,
    applies: ({ site, condition, hasWrongCalls }) =>
      condition.code === 'calls-address-gone' && site.hasAdvertised === true && !hasWrongCalls,
    follow: (given) => setAndRestart(given, 'calls.advertise=auto'),
  },
  {
    remedy: /^List their network in calls\.from/,
    // The networks of the applications, and of the consumer's container.
    follow: (given) => setAndRestart(given, 'calls.from=["203.0.113.0/24","172.17.0.0/24"]'),
  },
  {
    remedy: /^If the change has cut them off, change it back and restart/,
    async follow(given) {
      if (await correctSettings(given.machine)) await restart(given);
    },
  },
  {
    remedy: /“syncer accept [\w-]+” there/,
    applies: (given) => subjectOf(given) !== undefined,
    follow: (given) => subjectOf(given)!.run(`accept ${given.registry}`),
  },
  { remedy: /“syncer (stop-waiting|config apply|upgrade dismiss|accept [\w-]+)”/ },
  {
    remedy: /“syncer (dismiss [\w/-]+)”/,
    applies: ({ found, condition }) =>
      !found.some(({ service, status }) => service.endsWith(condition.subject) && status === 'UP'),
  },
  { remedy: /“syncer (accept)” at this machine/ },
  {
    remedy: /“syncer (accept)”/,
    applies: ({ state }) => state?.identity?.node.includes('-duplicate') === true,
  },
  {
    remedy: /“syncer (retire|expel) [\w-]+”/,
    applies: isDecommissioned,
    follow: ({ syncer, condition: { remedy, subject } }) =>
      syncer.run(`${remedy.includes('syncer retire') ? 'retire' : 'expel'} ${subject} --yes`),
  },
  { remedy: /“syncer move grant [\w-]+( --calls)?”/, applies: () => true, follow: grant },
  { remedy: /replace [\w-]+ with [\w-]+ in the rules/, follow: replaceName },
  { remedy: /This warning ends .* with a restart/, follow: restart },
  {
    // The operator finds that the syncer there has another address.
    remedy: /^Check (that a syncer is running there|the network and the firewalls in between)/,
    follow: (given) =>
      setAndRestart(given, `gossip.join=${JSON.stringify(given.pool.joinAddresses(given.site))}`),
  },
  {
    remedy: hubHasMoved,
    applies: (given) => movedHub(given) !== undefined,
    follow: learnAddress,
  },
  {
    remedy: /new address, run “syncer invite” here, and pass the code to “syncer join” there/,
    applies: (given) => given.site.recent.newAddress === true && subjectOf(given) !== undefined,
    follow: (given) => admit(given.syncer, subjectOf(given)!),
  },
  {
    remedy: /“syncer join CODE --leave-pool” at each of them/,
    applies: ({ pool, site }) => !isEdge(site) && pool.model.sites.filter(isMember).every(isEdge),
    follow: foundAnew,
  },
  { remedy: /“syncer (cluster|replicas) forget NODE” for this one/, follow: replaceReplica },
  {
    remedy: /“syncer replicas forget NODE” for the former one/,
    applies: () => true,
    follow: ({ syncer, condition }) => syncer.run(`replicas forget ${condition.subject}`),
  },
  { remedy: /“syncer join CODE” here/, follow: joinAgain },
];

/** Returns what an operator would do about a condition, if anything. */
export function adviceFor(given: Case): (() => Promise<unknown>) | undefined {
  const { condition, syncer } = given;
  for (const advice of table) {
    const match = advice.remedy.exec(condition.remedy);
    if (match === null || !(advice.applies?.(given) ?? condition.severity !== 'info')) continue;
    return () => advice.follow?.(given) ?? syncer.run(match[1]!);
  }
  return undefined;
}

/** Returns whether the workstation has asked for an invitation of a hub with a new address or a new pool, and got it. */
export async function reconnectWorkstation(pool: Pool): Promise<boolean> {
  const { syncer } = pool.workstation!;
  const hubs = pool.model.sites.filter((site) => isMember(site) && !isEdge(site));
  const hub = pool.daemons(hubs).find(({ machine }) => machine.hasMoved || pool.isNew);
  if (hub === undefined) return false;
  const conditions: ShownCondition[] = (await syncer.ask('status')).json?.summary.conditions ?? [];
  if (!conditions.some(({ remedy }) => remedy.includes(hubHasMoved.source))) return false;
  const join = pool.isNew ? 'join --leave-pool' : 'join';
  pool.isNew = false;
  return admit(hub.syncer, syncer, { join });
}

/** A hub that has expelled the old site of a move may never have heard of its successor. The refusal says what to do then. */
async function learnAddress(given: Case): Promise<void> {
  const { pool, site, syncer } = given;
  const hub = movedHub(given)!;
  if ((await admit(hub, syncer)) || hasReplicas(site) || site.names.length < 2) return;
  const { expelled = [], sites = [] } = (await hub.read('getState', {}))?.pool ?? {};
  if (sites.includes(site.name) || !site.names.some((name) => expelled.includes(name))) return;
  changeIdentity(site);
  Object.assign(site, { hasNewKey: true, isLimited: false });
  if (pool.workstation !== undefined) decide(site, false, () => ({ isManaged: false }));
  await admit(hub, syncer, { join: 'join --leave-pool' });
}

async function restart({ site, syncer }: Case): Promise<void> {
  site.recent.outage = true;
  await syncer.restart();
}

async function setAndRestart(given: Case, assignment: string): Promise<void> {
  await given.syncer.run(`config set --yes ${assignment}`);
  given.site.undo = undefined;
  await restart(given);
}

async function grant({ pool, site, syncer, condition: { subject } }: Case): Promise<void> {
  const { names } = pool.model.sites.find((one) => one.names.includes(subject))!;
  const granted = ({ exports }: Decisions) => ({
    exports: exports.map((rule) =>
      rule.to?.some((name) => names.includes(name)) === true && !rule.to.includes(subject)
        ? { ...rule, to: [...rule.to, subject] }
        : rule,
    ),
  });
  site.undo = undefined;
  decide(site, (await syncer.run(`move grant ${subject} --calls`)).isOk, granted);
  // Not every former name is a predecessor.
  for (const name of names.slice(0, names.indexOf(subject))) {
    decide(site, false, ({ allowed }) => ({
      allowed: allowed.flatMap((one) =>
        one.site === name ? [one, { ...one, site: subject }] : one,
      ),
    }));
  }
}

async function replaceName({ site, syncer, condition: { remedy } }: Case): Promise<void> {
  const [, former, present] = /replace ([\w-]+) with ([\w-]+)/.exec(remedy)!;
  const shown = await syncer.read('getRules', {});
  if (shown === undefined) return;
  const replaced = (text: string): string =>
    text.replaceAll(new RegExp(`\\b${former}(?![\\w-])`, 'g'), present!);
  const request = { expectedVersion: shown.version, rules: replaced(shown.rules) };
  const answer = await syncer.request('applyRules', request);
  site.undo = undefined;
  decide(site, answer?.problems.length === 0, ({ exports, imports, allowed, requested }) =>
    JSON.parse(replaced(JSON.stringify({ exports, imports, allowed, requested }))),
  );
}

async function foundAnew({ pool, site, syncer }: Case): Promise<void> {
  const { sites } = pool.model;
  sites.forEach(changeIdentity);
  for (const one of sites) {
    one.hasNewKey = true;
    one.namesInOldPools = Object.keys(one.renamed);
    // A grant is for the key that the workstation had in the old pool.
    decide(one, true, () => ({ isManaged: false }));
  }
  pool.isNew = true;
  site.machines[0]!.hasLostKey = false;
  for (const other of sites.filter((one) => one !== site)) {
    if (other.membership !== 'member') {
      Object.assign(other, { membership: 'uninvited', expulsion: undefined });
      continue;
    }
    const [first, ...replicas] = other.machines.map((machine) => pool.machine(machine).syncer);
    // A site that is moving refuses to join, and says to end the move first.
    if (other.movingTo !== undefined) {
      abandonMove({ model: pool.model, site: other, machine: other.machines[0]! });
      await pool.deploy();
      await first!.run('move cancel --yes --force');
    }
    await first!.untilRunning();
    await admit(syncer, first!, { join: 'join --leave-pool' });
    for (const replica of replicas) await admit(first!, replica, { join: 'join --leave-pool' });
    other.isLimited = false;
    for (const machine of other.machines) machine.hasLostKey = false;
  }
}

async function replaceReplica({ pool, site, machine, syncer }: Case): Promise<void> {
  const others = site.machines.filter(({ hasLostKey }) => !hasLostKey);
  const states = others.map((other) => pool.machine(other).syncer.read('getState', {}));
  const nodes = (await Promise.all(states)).map((state) => state?.identity?.node);
  const there = pool.machine(others[0]!).syncer;
  changeIdentity(site);
  for (const { node } of (await there.run('replicas status')).json?.replicas ?? []) {
    if (!nodes.includes(node)) await there.run(`replicas forget ${node}`);
  }
  const { isOk, json } = await there.run('replicas invite');
  if (isOk && (await syncer.run(`join ${json.codes[0]}`)).isOk)
    site.machines.find(({ name }) => name === machine.name)!.hasLostKey = false;
}

async function joinAgain({
  pool,
  site,
  registry,
  machine,
  syncer,
  condition,
}: Case): Promise<void> {
  const own = site.machines.find(({ name }) => name === machine.name)!;
  const members = pool.model.sites.filter((other) => other !== site && isMember(other));
  // Only a replica can admit another one under the name of its site.
  const inviting = hasReplicas(site)
    ? site
    : (members.find((other) => !isEdge(other)) ?? members[0]);
  const inviter = inviting?.machines.find((one) => one !== own && !one.hasLostKey);
  if (inviter === undefined) return;
  const there = pool.machine(inviter).syncer;
  changeIdentity(site);
  if (inviting !== site) Object.assign(site, { hasNewKey: true, isLimited: false });
  if (inviting !== site && condition.remedy.includes('expel this site')) {
    await there.run(`expel ${registry} --keep-copies --yes`);
  }
  const invite = site.isLimited ? 'invite --own-site' : 'invite';
  if (await admit(there, syncer, { invite })) own.hasLostKey = false;
}
