// An operator grants and revokes the role of the workstation, or switches it off and on.

import { decide, isMember } from '../model/model.ts';
import { allowWorkstation, workstation } from '../pool/workstation.ts';
import { command, when, type Operations, type Place } from './operation.ts';

const inManagedPool = ({ model, site, machine }: Place) =>
  when(model.hasManager && isMember(site) && !machine.hasLostKey);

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
  // The next recovery starts it again only when all sites are green, because nobody may miss it.
  'kill-workstation': {
    weight: 0.3,
    isExclusive: true,
    choices: inManagedPool,
    run: async ({ pool }) => pool.workstation?.kill(),
  },
};
