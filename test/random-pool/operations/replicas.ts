// An operator goes from one syncer to three, and manages them.

import {
  changeIdentity,
  createMachine,
  hasReplicas,
  isHealthy,
  isMember,
  replicaNames,
} from '../model/model.ts';
import { addReplicas } from '../pool/set-up.ts';
import { command, outage, outcomeOf, when, type Operations, type Place } from './operation.ts';

const canInvite = ({ model, site }: Place): boolean =>
  model.isClosed && isMember(site) && !hasReplicas(site);

export const replicas: Operations = {
  'add-replicas': {
    requests: ['inviteReplicas', 'switchToCluster'],
    weight: 0.3,
    isExclusive: true,
    choices(place) {
      const { model, site } = place;
      // The new machines have to reach the pool.
      const isReady = isHealthy(site) && isHealthy(model.sites[0]!) && site.movingTo === undefined;
      return when(canInvite(place) && isReady && !model.sites.some(hasReplicas));
    },
    run: async ({ pool, site }) => ((await addReplicas(pool, site)) ? 'done' : 'refused'),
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
      await syncer.run('cluster invite');
      return outcomeOf(syncer.run('cluster cancel'));
    },
  },
  'transfer-leader': {
    requests: ['transferLeader'],
    choices: ({ site }) => when(hasReplicas(site)),
    run: command('cluster transfer-leader'),
    apply: outage,
  },
  'take-lead': {
    requests: ['transferLeader'],
    weight: 0.5,
    choices: ({ site }) => when(hasReplicas(site)),
    run: ({ syncer }) => outcomeOf(syncer.run(`cluster transfer-leader ${syncer.name}`)),
    apply: outage,
  },
  'replace-etcd': {
    requests: ['removeReplica'],
    choices: ({ site }) => when(hasReplicas(site) && isHealthy(site)),
    async run({ syncer }) {
      const node = (await syncer.read('getState', {}))?.identity?.node;
      return node === undefined ? 'refused' : outcomeOf(syncer.run(`cluster replace ${node}`));
    },
    apply: outage,
  },
};
