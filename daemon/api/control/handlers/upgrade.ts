// Requests that bring the program to this syncer: as an upgrade, or as the installer for an invited machine.

import { SyncerError } from '../../../../proto/errors.ts';
import type { ControlServiceServer } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { isManager } from '../../../model/person.ts';
import { because } from '../../../model/reason.ts';
import { viewTolerance } from '../cluster-view.ts';
import { prepareRestart } from '../durability-check.ts';
import type { ControlBackend } from '../ports.ts';
import type { Serve } from '../serve.ts';
import { audit, auditRestriction } from './audit.ts';

export function upgradeHandlers(backend: ControlBackend, serve: Serve) {
  const { identity, upgrades, installers } = backend;

  return {
    getUpgrade: serve.unary(() => ({
      version: identity.version,
      startedMs: identity.startedMs,
      keys: [...upgrades.trustedKeys],
      switching: upgrades.isSwitching,
      trial: upgrades.trial,
      undone: upgrades.undone,
      former: upgrades.former,
      abandoned: upgrades.abandoned,
      challenge: upgrades.orders.challenge,
    })),
    offerUpgrade: serve.unary(async ({ signed, dryRun }) => {
      requireNoMove(backend);
      const missing = await upgrades.offer(signed, dryRun);
      requireSettled(backend);
      return missing;
    }),
    offerInstaller: serve.unary((request) => installers.offer(request)),
    sendProgram: serve.unary(async ({ pieces }) => {
      for (const piece of pieces)
        if (!(await installers.receive(piece))) await upgrades.receive(piece);
      return {};
    }),
    startUpgrade: serve.unary(async (request, _signal, by) => {
      requireSettled(backend);
      const version = await upgrades.prepare(request, async () => {
        const health = await backend.measureHealth();
        await prepareRestart(backend);
        requireSettled(backend);
        return health;
      });
      const what = request.signed === undefined ? 'going-back' : 'upgrade-started';
      audit(backend, by, 'restart', because(what, { from: identity.version, version }));
      backend.stopForUpgrade();
      return {};
    }),
    confirmUpgrade: serve.unary(({ version }, _signal, by) => {
      if (upgrades.confirm(version))
        audit(backend, by, 'configured', because('upgrade-confirmed', { version }));
      return {};
    }),
    revokeUpgradeKey: serve.unary(async ({ key }, _signal, by) => {
      // Revocations are kept for good, so their number must be bounded.
      if (!upgrades.pinnedKeys.includes(key))
        throw new SyncerError('request.not-found', { kind: 'key', name: key.slice(0, 60) });
      await auditRestriction(
        backend,
        by,
        'configured',
        because('upgrade-key-revoked', { key }),
        () =>
          backend.auth.tokens.revokeKey(
            key,
            isManager(by) ? backend.poolAdmin.recovery.nextUses(key) : [],
          ),
      );
      return {};
    }),
  } satisfies Partial<ControlServiceServer>;
}

/** Asked first, because the second daemon of a move would otherwise say that nothing supervises it. */
function requireNoMove({ moves }: ControlBackend): void {
  if (moves.pair() !== undefined) throw new SyncerError('upgrade.busy', { why: 'move' });
}

/** Going back switches only the program, so nothing else may be changing. */
function requireSettled(backend: ControlBackend): void {
  requireNoMove(backend);
  const replicas = backend.replicas?.view();
  if (backend.hasUnsettledConfig()) throw new SyncerError('upgrade.busy', { why: 'settings' });
  if (replicas !== undefined && viewTolerance(replicas).oneMayFail !== true)
    throw new SyncerError('upgrade.busy', { why: 'replicas' });
}
