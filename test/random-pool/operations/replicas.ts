// An operator goes from one syncer to three, and manages them.

import {
  changeIdentity,
  createMachine,
  hasReplicas,
  isHealthy,
  isMember,
  replicaNames,
  type Site,
} from '../model/model.ts';
import { addReplicas } from '../pool/set-up.ts';
import {
  command,
  orderlyOutage,
  outage,
  outcomeOf,
  when,
  type Operation,
  type Operations,
  type Place,
} from './operation.ts';

const canInvite = ({ model, site }: Place): boolean =>
  model.isClosed && isMember(site) && !hasReplicas(site);

const isMoving = ({ site }: Place): boolean => site.movingTo !== undefined;

/** A site that is moving has one syncer, although two daemons run. */
const forReplicas = (fits: (site: Site) => boolean = () => true): Operation => ({
  choices: (place) => when(isMoving(place) || (hasReplicas(place.site) && fits(place.site))),
  mustBeRefused: isMoving,
});

export const replicas: Operations = {
  'add-replicas': {
    requests: ['inviteReplicas', 'switchToCluster'],
    weight: 0.3,
    isExclusive: true,
    choices(place) {
      const { model, site } = place;
      if (isMoving(place)) return when(canInvite(place));
      // With replicas, `calls.advertise` would have to be a virtual address.
      if (site.hasAdvertised === true) return [];
      // The new machines have to reach the pool.
      const isReady = isHealthy(site) && isHealthy(model.sites[0]!) && !model.hasFastClock;
      return when(canInvite(place) && isReady && !model.sites.some(hasReplicas));
    },
    mustBeRefused: isMoving,
    async run({ pool, site, syncer, real }) {
      if (!(await addReplicas(pool, site, syncer))) return 'refused';
      site.hasUntrustedReplicas = syncer !== real.syncer;
      return 'done';
    },
    apply({ site }) {
      site.machines.push(...replicaNames(site.id).map(createMachine));
      changeIdentity(site);
    },
  },
  'cancel-replicas': {
    requests: ['cancelReplicas'],
    weight: 0.5,
    choices: (place) => when(canInvite(place)),
    async run({ syncer }) {
      await syncer.run('replicas invite');
      return outcomeOf(syncer.run('replicas cancel'));
    },
  },
  'transfer-leader': {
    requests: ['transferLeader'],
    ...forReplicas(),
    run: command('replicas transfer-leader'),
    apply: orderlyOutage,
  },
  'take-lead': {
    requests: ['transferLeader'],
    weight: 0.5,
    ...forReplicas(),
    run: ({ syncer }) => outcomeOf(syncer.run(`replicas transfer-leader ${syncer.name}`)),
    apply: orderlyOutage,
  },
  'replace-etcd': {
    requests: ['removeReplica'],
    ...forReplicas(isHealthy),
    async run({ syncer }) {
      const node = (await syncer.read('getState', {}))?.identity?.node;
      return node === undefined ? 'refused' : outcomeOf(syncer.run(`replicas replace ${node}`));
    },
    apply: outage,
  },
};
