// What goes wrong with machines, networks and registries. A fault lasts until `repair`, or until the pool recovers.

import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { damages } from '../../support/etcd-damage.ts';
import {
  decide,
  endFaults,
  hasFault,
  hasReplicas,
  isEdge,
  isHealthy,
  isMember,
  isRunning,
  runningAt,
  tokenSuffix,
  type Decisions,
  type Machine,
  type Site,
} from '../model/model.ts';
import type { RealMachine } from '../pool/machine.ts';
import { correctSettings } from './lockouts.ts';
import { stopped } from './maintenance.ts';
import { abandonMove } from './moves.ts';
import {
  others,
  outage,
  values,
  when,
  type Operation,
  type Operations,
  type Place,
  type RealTarget,
} from './operation.ts';

function lasting(fault: Machine['faults'][number], run: NonNullable<Operation['run']>): Operation {
  return {
    choices: ({ machine }) => when(!machine.faults.includes(fault)),
    run,
    apply(target) {
      target.machine.faults.push(fault);
      outage(target);
    },
  };
}

function dropTraffic(machine: RealMachine, address: string, negation = ''): void {
  machine.shell(
    'iptables -A INPUT -i docker0 -j ACCEPT && iptables -A OUTPUT -o docker0 -j ACCEPT',
  );
  machine.shell(`iptables -A INPUT ! -i lo ${negation}-s ${address} -j DROP`);
  machine.shell(`iptables -A OUTPUT ! -o lo ${negation}-d ${address} -j DROP`);
}

/** An edge goes on running, like a laptop. */
async function readdress({ pool, site, real }: RealTarget): Promise<void> {
  if (!isEdge(site)) {
    await real.stop();
    real.hasMoved = true;
  }
  real.host = (pool.routers.get(site.id)?.router ?? pool.internet).addHost(real.host);
  pool.recorder.say(`${real.name}: gets the address ${real.host.address}`);
  await real.start();
  // Whoever changes the address of a machine also changes the settings that name the old one.
  const namesOld = [...real.wrongKeys].some((key) => key.endsWith('.advertise'));
  if (namesOld && (await correctSettings(real))) await real.syncer.restart();
}

function readdressed(place: Place): void {
  outage(place);
  place.site.recent.newAddress = !isEdge(place.site);
}

/** Replicas survive the loss of one etcd member at a time, and a backup needs room. */
function canLoseData({ site, machine }: Place): boolean {
  if (hasReplicas(site)) return isHealthy(site) && site.recent.outage !== true;
  return !machine.faults.includes('full-disk');
}

/** The manual's limit: an expulsion is lost with the last site that knows of it. */
function forget(place: Place): void {
  const { model, site } = place;
  outage(place);
  site.undo = undefined;
  if (!hasReplicas(site)) site.recent.forgottenPorts = true;
  for (const other of model.sites) {
    if (other.expulsion === undefined) continue;
    other.expulsion.knownAt = other.expulsion.knownAt.filter((id) => id !== site.id);
    if (other.expulsion.knownAt.length === 0) other.membership = 'unknown';
  }
}

/** Returns the decisions of a site after one of its replicas has gone back to one of `former`. */
function withOwnTokens(
  { model, site, machine }: Place,
  former: readonly Pick<Decisions, 'tokens'>[],
): readonly Decisions[] {
  const suffix = tokenSuffix(model, site, machine);
  if (suffix === '') return site.decisions;
  const isOwn = (name: string): boolean => name.endsWith(suffix);
  const restored = site.decisions.flatMap((now) =>
    former.map(({ tokens }) => ({
      ...now,
      // In a closed pool, the others remember withdrawals.
      tokens: model.isClosed
        ? now.tokens.filter((name) => !isOwn(name) || tokens.includes(name))
        : [...now.tokens.filter((name) => !isOwn(name)), ...tokens.filter(isOwn)],
    })),
  );
  // A machine that joins again gets the tokens of its inviter, who may have had its own.
  return model.isClosed ? [...site.decisions, ...restored] : restored;
}

/** Longer than a removal takes, and well within a lease. */
const slowReturnMs = 4_000;

export const faults: Operations = {
  kill: { run: ({ real }) => real.kill(), apply: stopped },
  freeze: {
    run: ({ real }) => real.signal('STOP'),
    apply(target) {
      target.machine.state = 'frozen';
      outage(target);
    },
  },
  cut: lasting('cut', ({ pool, real }) => dropTraffic(real, pool.internet.ownAddress, '! ')),
  // Unlike `cut`, it also takes the instances of the site out of reach.
  'cut-off': {
    weight: 2,
    needsNoDaemon: true,
    choices: ({ site }) => when(!site.isCutOff),
    run({ pool, site }) {
      pool.setCutOff(site, true);
      for (const machine of site.machines)
        dropTraffic(pool.machine(machine), pool.internet.ownAddress, '! ');
    },
    apply(target) {
      const { site } = target;
      for (const { faults: own } of site.machines) if (!own.includes('cut')) own.push('cut');
      site.isCutOff = true;
      site.recent.cutOff = true;
      outage(target);
    },
  },
  split: {
    choices(place) {
      const { network, splitFrom } = place.site;
      const fits = (other: Site): boolean => !isEdge(other) && !splitFrom.includes(other.id);
      return when(network !== 'proxy', others(place, fits));
    },
    run({ pool, site, other }) {
      for (const here of site.machines) {
        for (const there of other.machines) {
          dropTraffic(pool.machine(here), pool.machine(there).host.address);
        }
      }
    },
    apply(target) {
      const { site, other } = target;
      site.splitFrom.push(other.id);
      outage(target);
      other.recent.outage = true;
    },
  },
  'new-address': {
    // The members of etcd need fixed addresses.
    choices: ({ site }) => when(isEdge(site) || !hasReplicas(site)),
    async run(target) {
      const { pool, site } = target;
      const { router } = pool.routers.get(site.id) ?? {};
      if (router === undefined) return readdress(target);
      router.changeAddress();
      pool.recorder.say(`${site.id}: its router gets the address ${router.address}`);
    },
    apply: readdressed,
  },
  // The value says what `calls.advertise` is when the machine gets another address.
  'new-call-address': {
    weight: 2,
    isLocal: true,
    choices: ({ site }) =>
      when(site.hasUsedCalls && !hasReplicas(site), values(['default', 'fixed', 'auto'])),
    async run(target) {
      const { real, syncer, value } = target;
      const advertise = { default: '', fixed: real.host.address }[value] ?? value;
      await syncer.run(`config set --yes calls.advertise=${advertise}`);
      await syncer.restart();
      await readdress(target);
    },
    apply(target) {
      readdressed(target);
      target.site.hasAdvertised ||= target.value !== 'default';
      target.site.undo = undefined;
    },
  },
  'fill-disk': lasting('full-disk', ({ real }) => real.fillDisk()),
  'wrong-clock': {
    // faketime does not reach etcd, which would refuse the certificates of a daemon that is days ahead.
    choices: ({ site }) => values(['-10m', '+10m', ...(hasReplicas(site) ? [] : ['+3d'])]),
    async run({ real, value }) {
      await real.stop();
      real.clockOffset = value;
      await real.start();
    },
    apply(target) {
      target.machine.faults.push('wrong-clock');
      target.site.recent.clockJump = true;
      // By that clock, every freed port has rested long enough.
      if (target.value === '+3d') target.site.recent.forgottenPorts = true;
      outage(target);
    },
  },
  restore: {
    choices: (place) => when(place.machine.backup !== undefined && canLoseData(place)),
    async run({ real }) {
      await real.kill();
      real.restore();
      await real.start();
      await real.syncer.run('accept');
    },
    apply(target) {
      const { site, machine } = target;
      site.decisions = hasReplicas(site) ? withOwnTokens(target, machine.backup!) : machine.backup!;
      machine.hasLostKey = false;
      site.wasRestored = true;
      forget(target);
    },
  },
  'lose-data': {
    weight: 0.5,
    choices(place) {
      const { model, site } = place;
      // Somebody has to admit it again.
      const hasInviter = model.sites.some((other) => other !== site && isMember(other));
      return when(
        canLoseData(place) &&
          isMember(site) &&
          hasInviter &&
          (site.movingTo === undefined || !site.isRegistryDown),
      );
    },
    async run({ site, real, syncer }) {
      await real.kill();
      real.shell('rm -rf data');
      await real.start();
      if (await correctSettings(real)) await real.syncer.restart();
      // The data directory was all that there was of the new site, but the settings still name the move.
      if (site.movingTo !== undefined) await syncer.run('move cancel --yes');
    },
    apply(target) {
      const { model, site, machine } = target;
      if (site.movingTo !== undefined) abandonMove(target);
      if (hasReplicas(site)) site.decisions = withOwnTokens(target, [{ tokens: [] }]);
      else
        decide(site, true, () => ({
          paused: [],
          pausedBoth: [],
          isWithdrawn: false,
          tokens: [],
          isManaged: false,
        }));
      machine.hasLostKey = model.isClosed;
      site.orphanedNames = [...(site.orphanedNames ?? []), ...(site.recent.unheardNames ?? [])];
      forget(target);
    },
  },
  // The machine is back at once. A replica finds the data of its etcd member damaged.
  'power-cut': {
    choices(place) {
      const { site } = place;
      if (!hasReplicas(site)) return when(isHealthy(site));
      return when(canLoseData(place), values(Object.keys(damages)));
    },
    async run({ pool, real, value }) {
      await real.kill();
      if (value !== '') {
        pool.recorder.say(`${real.name}: the data of its etcd member suffers ${value}`);
        damages[value as keyof typeof damages](path.join(real.syncer.dataDir, 'etcd', 'member'));
      }
      await real.start();
    },
    apply: outage,
  },
  'registry-down': {
    needsNoDaemon: true,
    choices: ({ site }) => when(!site.isRegistryDown),
    run: ({ pool, site }) => pool.registry(site.name).setDown(true),
    apply(target) {
      target.site.isRegistryDown = true;
      outage(target);
    },
  },
  'wipe-registry': {
    needsNoDaemon: true,
    choices: ({ site }) => when(!site.isRegistryDown, [{}, ...values(['and-applications'])]),
    async run({ pool, site, value }) {
      await pool.registry(site.name).wipe();
      if (value === '') await pool.registry(site.name).registerAgain();
    },
    apply({ model, site, value }) {
      for (const instance of value === '' ? [] : runningAt(model, site)) {
        if (instance.registry === site.name) instance.state = 'crashed';
        site.recent.crash = true;
      }
    },
  },
  // Registry and syncers restart together. The registry loses its data, and one application is slow to register again.
  reboot: {
    isExclusive: true,
    // On a full disk, a syncer cannot remember what it has exported.
    choices: ({ site }) =>
      when(
        !site.isRegistryDown &&
          site.machines.every((one) => isRunning(one) && !one.faults.includes('full-disk')),
      ),
    async run({ model, pool, site }) {
      const registry = pool.registry(site.name);
      const machines = site.machines.map((one) => pool.machine(one));
      const instances = runningAt(model, site).filter((one) => one.registry === site.name);
      await Promise.all(machines.map((machine) => machine.kill()));
      await registry.wipe();
      await registry.registerAgain(instances.slice(1));
      await Promise.all(machines.map((machine) => machine.start()));
      await wait(slowReturnMs);
      await registry.registerAgain(instances.slice(0, 1));
    },
    apply(target) {
      outage(target);
      target.site.recent.forgottenCopies = true;
    },
  },
  repair: {
    weight: 8,
    needsNoDaemon: true,
    choices: ({ site }) => when(hasFault(site)),
    run: ({ pool, site }) => pool.repair(site),
    apply: ({ site }) => endFaults(site),
  },
};
