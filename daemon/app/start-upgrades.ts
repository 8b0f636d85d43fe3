// Connects upgrades from afar, and the installers of invitations, to a running syncer.

import { viewSiteState } from '../api/control/follower-state.ts';
import type { ControlBackend } from '../api/control/ports.ts';
import { healthOf } from '../upgrade/health.ts';
import { Installers } from '../upgrade/installers.ts';
import { trialLimits } from '../upgrade/trial.ts';
import { Upgrades } from '../upgrade/upgrades.ts';
import type { ControlParts } from './control-parts.ts';
import type { StartContext } from './start-context.ts';

/** The other sites keep the copies for this long, whatever their absence policy: a whole trial, and two starts. */
const absenceMs = trialLimits.confirmedMs + 180_000;

export function createUpgrades(context: StartContext, parts: ControlParts) {
  const { config, version, clock, onStop } = context;
  const { site, transport } = parts;
  const logger = context.loggerOf('control');
  const upgrades = new Upgrades({
    dataDir: config.dataDir,
    version,
    environment: process.env,
    revokedKeys: () => site.auth.tokens.revokedKeys,
    areKeysSuspended: () => site.suspension.holdsKeys,
    clock,
    logger,
  });
  const installers = new Installers(config.dataDir, site.security.pool?.inviter, clock);
  transport.serveDownloads(installers);
  const leave = () => parts.leave(absenceMs, 'upgrade');

  return {
    upgrades,
    installers,
    stopForUpgrade(): void {
      // The answer has to be on its way before the links close.
      clock.after(200, () => void leave().catch(() => context.requestExit('upgrade')));
    },
    watchTrial: (backend: ControlBackend): void => {
      const stopping = new AbortController();
      const health = async () => healthOf(await viewSiteState(backend));
      upgrades.watchTrial(health, stopping.signal).catch((error: unknown) => {
        if (!stopping.signal.aborted) logger.error({ err: error }, 'the trial cannot be judged');
      });
      onStop('upgrade', async () => {
        stopping.abort();
        // The former version is about to start.
        if (upgrades.trial !== undefined) await leave();
      });
    },
  };
}
