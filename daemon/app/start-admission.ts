// Starts the decision of who takes part in an open pool.

import { formerPeers } from '../config/migration.ts';
import type { Coordinator } from '../ha/coordinator.ts';
import { AdmittedHosts } from '../mesh/admission/admitted-hosts.ts';
import { admissionSettings } from '../mesh/admission/settings.ts';
import { sleep } from '../support/clock.ts';
import type { StartContext } from './start-context.ts';
import type { Site, Sync } from './start-site.ts';

/** For how long after a Go syncer's last round its peers are admitted by their names, which is all that it has stored. */
const goPeersMs = 86_400_000;
/** A slow DNS delays the start no longer. Until it answers, the syncers behind its names wait. */
const lookUpMs = 1_000;

export async function startAdmission(
  { config, clock, loggerOf, onStop }: StartContext,
  { site, coordinator, engine }: Sync & { readonly site: Site; readonly coordinator: Coordinator },
): Promise<AdmittedHosts> {
  const { security, goSyncer } = site;
  const isOpen = (): boolean =>
    security.pool?.roster.isClosed === false || ['open', 'local'].includes(security.mode);
  const hosts = new AdmittedHosts({
    ...admissionSettings(config),
    site: site.cluster,
    isOpen,
    overrides: coordinator.overrides,
    saved: await coordinator.store.loadState(),
    expected: goSyncer && {
      sites: [...new Set(goSyncer.mappings.map(({ cluster }) => cluster))],
      untilMs: goSyncer.writtenAtMs + goPeersMs,
    },
    clock,
    logger: loggerOf('membership'),
  });
  if (isOpen()) hosts.admit(formerPeers(config.dataDir));
  const limitExport = (): void => engine.setSelective(hosts.isSelective);
  hosts.onChange(limitExport);
  security.pool?.onChange(hosts.review);
  onStop('admission', () => hosts.stop());
  await Promise.race([hosts.start(), sleep(clock, lookUpMs)]);
  limitExport();
  return hosts;
}
