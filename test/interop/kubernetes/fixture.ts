// The fixture of the conformance suite for a real Kubernetes API server. All fixtures share the server, but each has its
// own namespace and a connection that can be cut.

import { randomUUID } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { createDriver } from '../../../daemon/registry/catalog/drivers.ts';
import { defaultAddress } from '../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import type {
  DriverFixture,
  RegistryFixture,
} from '../../../daemon/driver-kit/conformance/fixture.ts';
import { writeProxy } from '../../contract/write-proxy.ts';
import { layLine } from '../eureka/cut-line.ts';
import { startApiServer, type ApiServer } from './api-server.ts';
import { kubernetesNative } from './kubernetes-native.ts';

/** How long a restart that keeps the data takes. */
const cutMs = 1_000;

let shared: Promise<ApiServer> | undefined;

/** Returns a fixture with its own namespace. The server ends together with this process. */
async function makeFixture(): Promise<DriverFixture> {
  shared ??= startApiServer();
  const server = await shared;
  const namespace = `site-${randomUUID().slice(0, 8)}`;
  await server.call('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
  const line = await layLine(server.port);
  const folder = await mkdtemp(join(tmpdir(), 'kubeconfig-'));
  const kubeconfig = join(folder, 'config');
  await writeFile(kubeconfig, kubeconfigOf(line.port, namespace));
  const native = kubernetesNative(server, namespace);
  const url = `https://127.0.0.1:${line.port}`;
  const proxy = writeProxy(url, '{"kind":"Status","status":"Success"}');
  return {
    native,
    async answerWrites(status) {
      await proxy.answerWrites(status);
      await writeFile(kubeconfig, kubeconfigOf(line.port, namespace).replace(url, proxy.url));
    },
    servicesNeedInstances: true,
    refusedService: { name: '' },
    options: ({ pollMinMs }) => ({
      kubeconfig,
      namespaces: [namespace],
      // The contract has copies meet the applications' own services.
      isolate: false,
      requestTimeoutMs: 2_000,
      ownersWaitMs: 2_000,
      everyMs: pollMinMs ?? 100,
    }),
    async restart(data) {
      await line.cut();
      if (data === 'lose') await native.lose();
      await wait(cutMs);
      await line.mend();
    },
    async outage(meanwhile) {
      await line.cut();
      try {
        await meanwhile();
      } finally {
        await line.mend();
      }
    },
    async pause(forMs) {
      line.hold();
      try {
        await wait(forMs);
      } finally {
        line.release();
      }
    },
    async close() {
      native.close();
      await line.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Returns the same fixture with the built-in driver. */
export async function kubernetesFixture(): Promise<RegistryFixture> {
  const { options, ...fixture } = await makeFixture();
  return {
    ...fixture,
    createDriver: (wish = {}) =>
      createDriver(
        'kubernetes',
        {
          registry: { addresses: [defaultAddress], cluster: 'north', pollMinMs: 100 },
          options: options(wish),
        },
        { clock: systemClock, random: systemRandom, logger: silentLogger },
      ),
  };
}

/** Stops the server of all fixtures. */
export async function closeServer(): Promise<void> {
  const server = await shared;
  shared = undefined;
  await server?.close();
}

/** Returns the contents of a kubeconfig file for this user. */
export function kubeconfigOf(
  port: number,
  namespace: string,
  user: object = { token: 'syncer-admin' },
  host = '127.0.0.1',
): string {
  return JSON.stringify({
    'current-context': 'test',
    clusters: [
      {
        name: 'test',
        cluster: { server: `https://${host}:${port}`, 'insecure-skip-tls-verify': true },
      },
    ],
    users: [{ name: 'test', user }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace } }],
  });
}
