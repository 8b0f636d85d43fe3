// The ports of a syncer in a thread with little memory, for floods. Tells where they listen.

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parentPort } from 'node:worker_threads';
import { fixtureBackend } from '../../daemon/api/control/backend.fixture.ts';
import { startControlServer } from '../../daemon/api/control/server.ts';
import { serveReplication, serverOptions } from '../../daemon/mesh/replication/server.ts';
import { Transport } from '../../daemon/mesh/transport/transport.ts';
import { serveMetrics } from '../../daemon/monitor/observability/metrics-server.ts';
import { defaultLimits } from '../../daemon/mesh/replication/limits.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { startWebServer } from '../../daemon/api/web/web-server.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { controlAddress } from '../../proto/control/address.ts';

const host = '127.0.0.1';
const folder = mkdtempSync(join(tmpdir(), 'syncer-flood-'));
writeFileSync(join(folder, 'index.html'), '<title>page</title>');
const backend = fixtureBackend(folder);
const control = await startControlServer(controlAddress(folder), backend);
const refused = { code: 'protocol', reason: 'nobody is served here' } as const;
const page = await startWebServer({
  bind: { host, port: 0 },
  tls: undefined,
  control: control.address,
  version: '9.9.9',
  clock: systemClock,
  logger: silentLogger,
  auth: backend.auth,
  page: folder,
  signIn: undefined,
  onSignIn: () => undefined,
  publicUrl: undefined,
});
const metrics = await serveMetrics({
  host,
  port: 0,
  metrics: { contentType: 'text/plain', metrics: async () => 'up 1\n' },
  readiness: () => ({ ready: true, reason: '' }),
});
const transport = new Transport({ clock: systemClock, random: systemRandom, logger: silentLogger });
const replication = await transport.listen(
  { host, port: 0 },
  { options: serverOptions(defaultLimits) },
);
serveReplication(transport, {
  limits: defaultLimits,
  lookup: { find: () => [], withholds: () => false },
  onSubscribe: () => refused,
  onPush: () => refused,
});
parentPort?.postMessage({
  folder,
  ports: { page: page.port, metrics: metrics.port, replication },
});
