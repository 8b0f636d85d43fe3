// What `why` advises for each cause. The suite does it, and then the calls have to work.

import type { Cause } from './results.ts';
import { copyContract } from './servicecenter.ts';
import type { World } from './world.ts';

async function registerContract(world: World): Promise<void> {
  await copyContract(world.home.registry, world.nameOf('beside'), world.nameOf('alone'));
  await world.restartCallers();
}

export const remedies: Readonly<Record<Cause, (world: World) => Promise<void>>> = {
  'no-contract': registerContract,
  'contract-from-instance': registerContract,
  async 'fixed-contract'(world) {
    await world.setImportRules({ action: 'exclude' });
    await world.untilCopy('beside', false);
    await world.restartLocal();
  },
};
