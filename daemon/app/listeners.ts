// What a running syncer offers beside the control API, if it is configured: the page, and metrics for Prometheus.

import type { ControlAddress } from '../../proto/control/address.ts';
import type { Config } from '../config/schema.ts';
import type { ControlBackend } from '../api/control/ports.ts';
import { callFacts } from '../api/control/calls/state.ts';
import { explainedConditions } from '../api/control/state-view.ts';
import { because } from '../model/reason.ts';
import { serveMetrics } from '../monitor/observability/metrics-server.ts';
import type { Logger } from '../support/logger.ts';
import { startWebServer, type WebServer } from '../api/web/web-server.ts';

/** Serves the page at `ui.bind`. */
export async function servePage(
  { ui, tls, dataDir }: Config,
  { identity, auth, audit, clock, demo }: ControlBackend,
  control: ControlAddress,
  logger: Logger,
): Promise<WebServer | undefined> {
  if (ui.bind === undefined) return undefined;
  const { cert, key } = ui.tls.cert === undefined ? tls : ui.tls;
  // Loaded only here: few sites use sign-in.
  const signIn =
    ui.signIn.issuer === undefined
      ? undefined
      : (await import('../api/auth/from-config.ts')).signInOf({ ui }, clock);
  return startWebServer({
    bind: ui.bind,
    control,
    auth,
    signIn,
    clock,
    logger,
    version: identity.version,
    tls: cert === undefined || key === undefined ? undefined : { certFile: cert, keyFile: key },
    dataDir,
    reusesLinks: demo !== undefined,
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
  const { createMetrics } = await import('../monitor/observability/metrics.ts');
  return serveMetrics({
    ...metrics.bind,
    metrics: createMetrics({
      version: identity.version,
      status: () => engine.status(),
      members: () => pool?.members().filter((one) => one.info?.isWorkstation !== true) ?? [],
      routes: () => backend.sites.routes(),
      calls: () => callFacts(backend),
      conditions: () => explainedConditions(backend),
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
