// An operator grants and revokes the role of the workstation, switches it off and on, or replaces it.

import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { unlockRecoveryFile } from '../../../proto/program/recovery-file.ts';
import { passphrase } from '../../support/upgrades.ts';
import { decide, isEdge, isMember } from '../model/model.ts';
import type { Reply } from '../pool/console.ts';
import { required } from '../pool/set-up.ts';
import { allowWorkstation, workstation } from '../pool/workstation.ts';
import { command, when, type Operations, type Place } from './operation.ts';

const inManagedPool = ({ model, site, machine }: Place) =>
  when(model.hasManager && isMember(site) && !machine.hasLostKey);

/** The command also waits for a connection, which a fault may prevent. */
const hasTakenOver = (reply: Reply): Reply => ({
  ...reply,
  isOk: reply.json?.changes?.includes('recovered') === true || reply.json?.outcome === 'waiting',
});

export const management: Operations = {
  'allow-manager': {
    requests: ['allowManager'],
    choices: inManagedPool,
    run: command(allowWorkstation),
    apply: ({ site }, isCertain) => decide(site, isCertain, () => ({ isManaged: true })),
  },
  'revoke-manager': {
    requests: ['revokeManager'],
    weight: 0.3,
    choices: inManagedPool,
    run: command(`managers revoke ${workstation} --yes`),
    apply: ({ site }, isCertain) => decide(site, isCertain, () => ({ isManaged: false })),
  },
  'recover-workstation': {
    requests: ['createRecoveryKey', 'announceRecoveryKey', 'takeOver'],
    weight: 0.7,
    isExclusive: true,
    choices: (place) => when(!isEdge(place.site), inManagedPool(place)),
    async run({ pool, real }) {
      const lost = pool.workstation;
      if (lost?.isStarted !== true) return 'refused';
      const folder = await mkdtemp(path.join(tmpdir(), 'recovery-'));
      const file = path.join(folder, 'file');
      if (!(await lost.syncer.run(`upgrade key ${folder}/key --recovery ${file}`)).isOk)
        return 'refused';
      const { secret } = await unlockRecoveryFile(file, async () => passphrase);
      const request = { secret, address: real.host.address, readmit: [], expel: [] };
      // An operator would try another site.
      const plan = await lost.syncer.read('takeOver', { ...request, dryRun: true });
      if (plan === undefined || plan.expelled.some(({ returns }) => returns)) return 'refused';
      await lost.kill();
      lost.shell('rm -rf data *.closed');
      await lost.start();
      await required(
        lost.syncer
          .run(`setup --recover ${file} --via ${request.address} --yes --wait 20s`)
          .then(hasTakenOver),
      );
      return 'done';
    },
    // A role that the workstation has revoked from afar returns.
    apply({ model }) {
      for (const site of model.sites.filter(isMember))
        if (site.decisions.some(({ isManaged }) => !isManaged))
          decide(site, false, () => ({ isManaged: true }));
    },
  },
  // The next recovery starts it again only when all sites are green, because nobody may miss it.
  'kill-workstation': {
    weight: 0.3,
    isExclusive: true,
    choices: inManagedPool,
    run: async ({ pool }) => pool.workstation?.kill(),
  },
};
