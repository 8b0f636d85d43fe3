// What goes wrong with machines, networks and registries. A fault lasts until `repair`, or until the pool recovers.

import {
  decide,
  endFaults,
  hasFault,
  hasReplicas,
  isEdge,
  isHealthy,
  isMember,
  runningAt,
  type Machine,
  type Site,
} from '../model/model.ts';
import type { RealMachine } from '../pool/machine.ts';
import { stopped } from './maintenance.ts';
import {
  others,
  outage,
  values,
  when,
  type Operation,
  type Operations,
  type Place,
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
  machine.shell(`iptables -A INPUT ! -i lo ${negation}-s ${address} -j DROP`);
  machine.shell(`iptables -A OUTPUT ! -o lo ${negation}-d ${address} -j DROP`);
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
    async run({ pool, site, real }) {
      const { router } = pool.routers.get(site.id) ?? {};
      if (router !== undefined) {
        router.changeAddress();
        pool.recorder.say(`${site.id}: its router gets the address ${router.address}`);
        return;
      }
      await real.stop();
      real.host = pool.internet.addHost(real.host);
      real.hasMoved = true;
      pool.recorder.say(`${real.name}: gets the address ${real.host.address}`);
      await real.start();
    },
    apply(target) {
      outage(target);
      target.site.recent.newAddress = !isEdge(target.site);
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
    },
    apply(target) {
      const { site, machine } = target;
      if (!hasReplicas(site)) site.decisions = machine.backup!;
      machine.hasLostKey = false;
      site.wasRestored = true;
      forget(target);
    },
  },
  'lose-data': {
    weight: 0.5,
    choices(place) {
      const { model, site } = place;
      // Somebody has to admit it again. The data directory is also all that there is of the new site of a move.
      const hasInviter = model.sites.some((other) => other !== site && isMember(other));
      return when(
        canLoseData(place) && isMember(site) && hasInviter && site.movingTo === undefined,
      );
    },
    async run({ real }) {
      await real.kill();
      real.shell('rm -rf data');
      await real.start();
    },
    apply(target) {
      const { model, site, machine } = target;
      if (!hasReplicas(site))
        decide(site, true, () => ({ paused: [], isWithdrawn: false, tokens: [] }));
      machine.hasLostKey = model.isClosed;
      forget(target);
    },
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
      }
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
