// An operator changes who belongs to the pool.

import {
  changeIdentity,
  hasFault,
  hasReplicas,
  isEdge,
  isHealthy,
  isMember,
  isRunning,
  nextName,
  registriesOf,
  type Site,
} from '../model/model.ts';
import { within } from '../pool/console.ts';
import { admit, gossipKey, Inconclusive, required } from '../pool/set-up.ts';
import { command, others, outcomeOf, values, when, type Operations } from './operation.ts';

const isOutside = (site: Site): boolean => ['uninvited', 'expelled'].includes(site.membership);

export const membership: Operations = {
  admit: {
    requests: ['invite', 'joinPool'],
    weight: 3,
    choices: (place) =>
      when(
        isMember(place.site) && !isEdge(place.site) && !place.machine.hasLostKey,
        others(place, (other) => isOutside(other) && isHealthy(other) && !hasReplicas(other)),
      ),
    async run({ pool, syncer, other }) {
      const guest = pool.machine(other.machines[0]!);
      if (!(await admit(syncer, guest.syncer))) return 'refused';
      if (other.movingTo === undefined) return 'done';
      await guest.second.untilRunning();
      if (await admit(syncer, guest.second)) return 'done';
      throw new Inconclusive(`${guest.second.name} could not join`);
    },
    apply({ model, other }) {
      // A site that has missed the expulsion may still remove the copies when it learns of it.
      if (other.expulsion?.removesCopies === true) {
        for (const { recent } of model.sites) (recent.retired ??= []).push(other.id);
      }
      Object.assign(other, {
        membership: 'member',
        expulsion: undefined,
        hasNewKey: true,
        isLimited: false,
      });
      changeIdentity(other);
    },
  },
  'revoke-invitation': {
    requests: ['invite', 'revokeInvitation'],
    weight: 0.5,
    choices: ({ model, site, machine }) =>
      when(model.isClosed && isMember(site) && !machine.hasLostKey),
    mustBeRefused: ({ site }) => site.isLimited,
    async run({ pool, site, syncer }) {
      const { isOk, json } = await syncer.run('invite --uses 2');
      if (!isOk) return 'refused';
      if (!(await syncer.run(`invite --revoke ${json.id}`)).isOk) return 'unknown';
      const open = (await syncer.read('listInvitations', {}))?.invitations ?? [];
      if (open.some(({ id }) => id === json.id)) {
        const detail = `${syncer.name} still lists the invitation ${json.id}`;
        pool.recorder.fail({ kind: 'undone:revocation', sites: [site.id], detail });
      }
      return 'done';
    },
  },
  expel: {
    requests: ['expel'],
    weight: 0.5,
    choices(place) {
      const { model, site, machine } = place;
      const fits = (other: Site): boolean => isMember(other) && other !== model.sites[0];
      const choices = others(place, fits, [{}, ...values(['--keep-copies'])]);
      // In a pool of one, there would be nothing left to check.
      const leavesTwo = model.sites.filter(isMember).length > 2;
      return when(model.isClosed && isMember(site) && !machine.hasLostKey && leavesTwo, choices);
    },
    mustBeRefused: ({ site }) => site.isLimited,
    async run({ syncer, other, value }) {
      // A site that is moving has two names, each with its own key.
      const replies = [];
      for (const name of registriesOf(other).toReversed())
        replies.push(await syncer.run(`expel ${name} --yes ${value}`.trim()));
      return replies.every(({ isOk }) => isOk) ? 'done' : 'unknown';
    },
    apply({ site, other, value }, isCertain) {
      other.membership = isCertain ? 'expelled' : 'unknown';
      // The other daemons of the site learn of it like any member.
      const isKnown = isCertain && (!hasReplicas(site) || isHealthy(site));
      other.expulsion = { knownAt: isKnown ? [site.id] : [], removesCopies: value === '' };
      other.recent.outage = true;
    },
  },
  secure: {
    requests: ['secure'],
    isExclusive: true,
    choices: ({ model }) => when(!model.isClosed && model.sites.every(isHealthy)),
    async run({ pool, syncer }) {
      const daemons = pool.daemons();
      // Only the members that it sees get an invitation.
      const seesAll = async (): Promise<boolean> =>
        (await syncer.ask('members --status alive')).json.members.length === daemons.length;
      if (!(await within(30_000, seesAll))) return 'refused';
      const { isOk, json, error } = await syncer.run('secure');
      if (!isOk) throw new Inconclusive(`secure has failed: ${error}`);
      for (const { site, node, code } of json.invitations) {
        const ofSite = daemons.filter(({ registry }) => registry === site);
        const guest = ofSite.find(({ machine }) => machine.name === node) ?? ofSite[0]!;
        // The second daemon of a move restarts when the first one joins.
        await guest.syncer.untilRunning();
        await required(guest.syncer.run(`join ${code}`));
      }
      return 'done';
    },
    apply({ model }) {
      model.isClosed = true;
      model.sites.forEach(changeIdentity);
    },
  },
  rename: {
    requests: ['renameSite'],
    isExclusive: true,
    choices: ({ site }) => when(site.membership === 'member'),
    mustBeRefused: ({ model, site }) =>
      !model.isClosed || !isMember(site) || hasReplicas(site) || site.movingTo !== undefined,
    async run({ pool, site, syncer }) {
      const name = nextName(site);
      await syncer.restartBy(async () => (await syncer.run(`rename ${name} --yes`)).isOk);
      await syncer.untilRunning();
      if ((await syncer.read('getState', {}))?.identity?.cluster !== name) return 'refused';
      pool.registries.set(name, pool.registry(site.name));
      return 'done';
    },
    apply({ model, site }) {
      const [former, name] = [site.name, nextName(site)];
      site.renamed[former] = name;
      if (model.sites.some(hasFault)) (site.recent.unheardNames ??= []).push(former);
      site.name = name;
      site.names.push(name);
      for (const service of Object.keys(site.homes)) site.homes[service] = name;
      for (const instance of model.instances) {
        if (instance.registry === former) instance.registry = name;
      }
      changeIdentity(site);
    },
  },
  'force-leave': {
    requests: ['forceLeave'],
    choices: (place) =>
      others(place, ({ machines }) => !machines.every(isRunning), [{}, ...values(['--prune'])]),
    run({ syncer, other, value }) {
      const { name } = other.machines.find((machine) => !isRunning(machine))!;
      return outcomeOf(syncer.run(`force-leave ${name} ${value}`.trim()));
    },
  },
  // Never `use`: by design, a member that misses a new primary key is locked out.
  keys: {
    requests: ['keys'],
    weight: 0.5,
    choices: () => values(['install', 'remove']),
    run: ({ syncer, value }) => outcomeOf(syncer.run(`keys ${value} ${gossipKey(1)}`)),
  },
  accept: { requests: ['accept'], weight: 0.5, run: command('accept') },
};
