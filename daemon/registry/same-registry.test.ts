import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { systemClock } from '../support/clock.ts';
import { silentLogger as logger } from '../support/logger.ts';
import { systemRandom } from '../support/random.ts';
import type { RegistryCondition } from './driver.ts';
import { createDriver } from './catalog/drivers.ts';
import { FakeApiServer } from './drivers/kubernetes/fake-api-server.fixture.ts';
import { requireSameRegistry } from './same-registry.ts';

let dataDir: string;
let servers: Record<'lab' | 'prod', FakeApiServer>;

const urlOf = ({ port }: FakeApiServer): string => `http://127.0.0.1:${port}`;

beforeEach(async () => {
  dataDir = mkdtempSync(join(tmpdir(), 'same-registry-'));
  servers = { lab: new FakeApiServer(), prod: new FakeApiServer() };
  await Promise.all(Object.values(servers).map((server) => server.open()));
});
afterEach(async () => {
  await Promise.all(Object.values(servers).map((server) => server.shut()));
  rmSync(dataDir, { recursive: true });
});

/** Runs the Kubernetes driver after `kubectl config use-context`, until it knows the condition of its registry. */
async function runAt(current: 'lab' | 'prod', more: object = {}) {
  const kubeconfig = join(dataDir, 'kubeconfig');
  const entries = Object.entries(servers);
  const content = {
    'current-context': current,
    clusters: entries.map(([name, server]) => ({ name, cluster: { server: urlOf(server) } })),
    contexts: entries.map(([name]) => ({ name, context: { cluster: name, user: name } })),
    users: entries.map(([name, { token }]) => ({ name, user: { token } })),
  };
  writeFileSync(kubeconfig, JSON.stringify(content));
  const addresses = ['https://kubernetes.default.svc'];
  const settings = { kind: 'kubernetes', addresses, options: { kubeconfig, ...more } };
  const bare = createDriver(
    settings.kind,
    { registry: { addresses, cluster: 'a', pollMinMs: 40 }, options: settings.options },
    { clock: systemClock, random: systemRandom, logger },
  );
  const same = requireSameRegistry(bare, settings, { dataDir, logger });
  let changes = 0;
  const condition = await new Promise<RegistryCondition>((resolve) => {
    same.driver.start(
      {
        changed: () => (changes += 1),
        condition(now) {
          if (now.state === 'answering' || now.reason !== 'starting') resolve(now);
        },
      },
      { known: 0 },
    );
  });
  await same.driver.stop();
  return { same, condition, changes };
}

it('neither reads nor writes another cluster, until a person accepts it', async () => {
  await runAt('lab');
  const { same, condition, changes } = await runAt('prod', { export: 'annotated' });
  const detail = `${urlOf(servers.lab)} → ${urlOf(servers.prod)}`;
  expect([condition, changes]).toEqual([{ state: 'unknown', reason: 'replaced', detail }, 0]);
  expect(await same.driver.renew([], AbortSignal.abort())).toMatchObject({ ok: false });
  expect((await runAt('lab')).condition.state).toBe('answering');
  same.accept();
  expect((await runAt('prod')).condition.state).toBe('answering');
});

it('needs no confirmation if the settings choose another cluster', async () => {
  await runAt('lab');
  expect((await runAt('lab', { context: 'prod' })).condition.state).toBe('answering');
});

it('asks a person if its record is damaged', async () => {
  writeFileSync(join(dataDir, 'registry.json'), '');
  expect((await runAt('lab')).same.refused).toBe(urlOf(servers.lab));
});
