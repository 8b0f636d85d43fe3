// Requests that make a recovery file, and take over with one.

import type { ControlServiceServer } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { checkPublicKey } from '../../../../proto/program/keys.ts';
import { because } from '../../../model/reason.ts';
import { prepareRestart } from '../durability-check.ts';
import type { ControlBackend } from '../ports.ts';
import type { Serve } from '../serve.ts';
import { audit } from './audit.ts';

export function recoveryHandlers(backend: ControlBackend, serve: Serve) {
  const { recovery } = backend.poolAdmin;
  return {
    createRecoveryKey: serve.unary(({ upgradeKey }) =>
      recovery.create(checkPublicKey('upgrade_key', upgradeKey)),
    ),
    announceRecoveryKey: serve.unary(({ announcement }, _signal, by) => {
      recovery.announce(announcement);
      audit(backend, by, 'configured', because('recovery-saved'));
      return {};
    }),
    takeOver: serve.unary(async (request, _signal, by) => {
      await prepareRestart(backend);
      const plan = await recovery.takeOver(request);
      if (!request.dryRun)
        audit(backend, by, 'joined-pool', because('taken-over', { site: plan.lost }));
      return plan;
    }),
  } satisfies Partial<ControlServiceServer>;
}
