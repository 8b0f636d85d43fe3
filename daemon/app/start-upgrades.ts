// Connects upgrades from afar, and the installers of invitations, to a running syncer.

import { stillRevoked } from '../api/auth/revoked-keys.ts';
import { measureHealth, partsOfProgram, type Examined } from '../upgrade/health.ts';
import { Installers } from '../upgrade/installers.ts';
import { trialLimits } from '../upgrade/trial.ts';
import { Upgrades } from '../upgrade/upgrades.ts';
import type { ControlParts } from './control-parts.ts';
import type { StartContext } from './start-context.ts';

/** The other sites keep the copies for this long, whatever their absence policy: a whole trial, and two starts. */
const absenceMs = trialLimits.confirmedMs + 180_000;

export function createUpgrades(context: StartContext, parts: ControlParts, examined: Examined) {
  const { config, version, clock, onStop } = context;
  const { site, transport } = parts;
  const logger = context.loggerOf('control');
  const upgrades = new Upgrades({
    dataDir: config.dataDir,
    site: site.cluster,
    node: site.node,
    version,
    environment: process.env,
    revokedKeys: () =>
      stillRevoked(site.auth.tokens.revokedKeys, site.security.pool?.roster.pastUses() ?? []),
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
    measureHealth: () => measureHealth(examined, partsOfProgram),
    watchTrial: (): void => {
      const stopping = new AbortController();
      const announce = (): void => parts.membership.announceTrial(upgrades.trial !== undefined);
      announce();
      upgrades.watchTrial(examined, stopping.signal).then(announce, (error: unknown) => {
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
