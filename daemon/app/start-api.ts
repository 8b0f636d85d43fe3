// The last steps of a start: what people and monitoring talk to.

import { controlAddress } from '../../proto/control/address.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { siteReport } from '../../proto/status/site-report.ts';
import { statusOf } from '../../proto/status/status.ts';
import { createFleet, type Fleet } from '../api/control/fleet/fleet.ts';
import { reachOf } from '../api/control/fleet/reach.ts';
import { viewSiteState } from '../api/control/follower-state.ts';
import type { ControlBackend } from '../api/control/ports.ts';
import { viewState } from '../api/control/state-view.ts';
import { knowsLosses } from '../api/control/rules-change.ts';
import { startControlServer } from '../api/control/server.ts';
import type { WebServer } from '../api/web/web-server.ts';
import { ChangeRecorder } from '../config/live/change-recorder.ts';
import { importedSites } from '../ha/guide/parts.ts';
import { memberChannels } from '../mesh/member-channels.ts';
import { observeSites } from '../monitor/observability/site-observation.ts';
import { SiteHistory } from '../sync/measure/site-history.ts';
import type { Examined } from '../upgrade/health.ts';
import { controlBackend } from './control-backend.ts';
import type { ControlParts } from './control-parts.ts';
import { servePage, servePrometheus } from './listeners.ts';
import { startNotifications } from './notifications.ts';
import { ownSettings } from './own-settings.ts';
import type { StartContext } from './start-context.ts';
import { createUpgrades } from './start-upgrades.ts';

/** Starts the control API, management, the page, the metrics, the history of the sites and the notifications. */
export async function startApi(context: StartContext, parts: ControlParts) {
  const { config, clock, random, webhooks, loggerOf, onStop } = context;
  // The page needs the backend, which in turn asks it for links.
  const started: { web?: WebServer | undefined; backend?: ControlBackend } = {};
  await recordChanges(context, parts, () => started.backend && viewState(started.backend));
  const history = new SiteHistory(await parts.coordinator.openHistory(), clock, parts.site.cluster);
  const fleet = await fleetOf(context, parts);
  const own = { site: parts.site.cluster, node: parts.site.node };
  const reach = fleet && reachOf(fleet, own, () => importedSites(parts));
  const examined: Examined = {
    state: () => viewSiteState(backend),
    checkWrites: () => parts.engine.checkWrites(),
    reachesManager: async () => (await reach?.manager()) === true,
  };
  const { watchTrial, ...upgrading } = createUpgrades(context, parts, examined);
  const backend = controlBackend(context, parts, {
    ...upgrading,
    history,
    fleet,
    uiLink(person) {
      if (started.web === undefined) throw new SyncerError('ui.not-served');
      return started.web.link(person);
    },
    failingWebhooks: () => webhooks.failures(),
  });
  started.backend = backend;
  const observe = (withFigures: boolean) =>
    observeSites(parts.engine.status(), withFigures ? backend.exportStatuses() : [], clock.nowMs());
  onStop('history', history.start(observe));
  const control = await startControlServer(controlAddress(config.dataDir), backend);
  onStop('control', () => control.stop());
  const stopFleet = backend.fleet?.start(async () => {
    const state = await viewSiteState(backend);
    return siteReport(state, statusOf(state).own);
  });
  onStop('management', () => stopFleet?.());
  started.web = await servePage(config, backend, control.address, loggerOf('web'));
  onStop('web', () => started.web?.stop());
  const metrics = await servePrometheus(config, backend);
  onStop('metrics', () => metrics?.close());
  webhooks.run((notify) =>
    startNotifications({ ...config, notify }, backend, parts.replicaQueries, {
      random,
      logger: loggerOf('notify'),
    }),
  );
  onStop('notifications', () => webhooks.stop());
  watchTrial();
  return { control, web: started.web, metrics, onTrial: { examined, reach } };
}

async function fleetOf(
  context: StartContext,
  { site, transport, coordinator, localStore: store }: ControlParts,
): Promise<Fleet | undefined> {
  const { version, clock, random, loggerOf } = context;
  const {
    node,
    auth,
    directory,
    security: { pool },
  } = site;
  if (pool === undefined) return undefined;
  const channels = memberChannels(pool, directory, transport);
  const logger = loggerOf('control');
  return createFleet({
    site: pool.site,
    node,
    version,
    settings: () => ownSettings(context),
    channels,
    auth,
    store,
    audit: coordinator.store.audit,
    clock,
    random,
    logger,
  });
}

async function recordChanges(
  { configAccess, clock, onStop }: StartContext,
  { engine, coordinator: { store } }: ControlParts,
  state: () => State | undefined,
): Promise<void> {
  const recorder = new ChangeRecorder({
    store,
    saved: await store.loadState(),
    clock,
    record: engine.record,
    inventory: () => engine.ruleInventory(),
    state,
    isKnown: () => knowsLosses(engine, clock.nowMs()),
  });
  configAccess.observe(recorder);
  onStop('changes', () => recorder.flush());
}
