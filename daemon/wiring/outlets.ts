// What a running syncer offers beside the control API, if it is configured: the page, metrics for Prometheus, and
// notifications.

import { join } from 'node:path';
import type { ControlAddress } from '../../proto/control/address.ts';
import type { Config } from '../config/schema.ts';
import type { ControlBackend } from '../control/ports.ts';
import { conditionsOf } from '../control/state-view.ts';
import { incidentOf } from '../health/incident-of.ts';
import { because } from '../model/reason.ts';
import { startNotifier } from '../notify/notifier.ts';
import { serveMetrics } from '../observability/metrics-server.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import { incidentText } from '../sync/incident-text.ts';
import { startWebServer, type WebServer } from '../web/web-server.ts';

/** Serves the page at `ui.bind`. */
export async function servePage(
  { ui, tls, dataDir }: Config,
  { identity, people, audit, clock }: ControlBackend,
  control: ControlAddress,
  logger: Logger,
): Promise<WebServer | undefined> {
  if (ui.bind === undefined) return undefined;
  const { cert, key } = tls;
  // Loaded only here: few sites use sign-in.
  const signIn =
    ui.signIn.issuer === undefined
      ? undefined
      : (await import('./sign-in-of.ts')).signInOf(ui, clock);
  return startWebServer({
    ...{ bind: ui.bind, control, people, signIn, clock, logger, version: identity.version },
    tls: cert === undefined || key === undefined ? undefined : { certFile: cert, keyFile: key },
    sessionsFile: join(dataDir, 'page-sessions.json'),
    onSignIn(by) {
      const entry = { action: 'signed-in', cluster: '', service: '', instance: '', by };
      const reason = because('signed-in', { role: by.role });
      audit.append({ timeMs: clock.nowMs(), ...entry, reason });
    },
    publicUrl: ui.url === undefined ? undefined : new URL(ui.url),
  });
}

/** Serves `/metrics`, `/healthz` and `/readyz` at `metrics.bind`. */
export async function servePrometheus(
  { metrics }: Config,
  backend: ControlBackend,
): Promise<Awaited<ReturnType<typeof serveMetrics>> | undefined> {
  if (metrics.bind === undefined) return undefined;
  const { identity, engine, pool } = backend;
  const { createMetrics } = await import('../observability/metrics.ts');
  return serveMetrics({
    ...metrics.bind,
    metrics: createMetrics({
      version: identity.version,
      status: () => engine.status(),
      members: () => pool?.members() ?? [],
      conditions: () => conditionsOf(backend),
    }),
    readiness() {
      // Peers get a whole export only once the registry has been read completely.
      if (engine.exportSource.ready) return { ready: true, reason: '' };
      const { condition } = engine.status();
      const reason = condition.state === 'unknown' ? condition.detail : 'starting';
      return { ready: false, reason };
    },
  });
}

/** Notifies the receivers in `notify.urls`; returns the function that stops it. */
export function notifyPeople(
  { notify, dataDir }: Config,
  backend: ControlBackend,
  parts: { readonly random: Random; readonly logger: Logger },
): () => void {
  if (notify.urls.length === 0) return () => undefined;
  const { identity, engine, replicas, clock } = backend;
  const { cluster, node, version } = identity;
  /** While no replica leads, one of them still has to report that. */
  const isFirstOfLeaderless = (): boolean => {
    if (replicas === undefined || replicas.view().leader !== undefined) return false;
    const alive = (backend.poolView()?.replicas ?? []).filter(({ status }) => status === 'alive');
    return alive.every(({ name }) => node <= name);
  };
  const notifier = startNotifier(notify, {
    ...{ cluster, node, version, clock, ...parts },
    file: join(dataDir, 'notified.json'),
    conditions: () => conditionsOf(backend),
    incident: (matter) => {
      const incident = incidentOf(matter, engine.incidents);
      return incident === undefined ? [] : incidentText(incident);
    },
    speaks: () => engine.status().role === 'leader' || isFirstOfLeaderless(),
  });
  return () => notifier.stop();
}
