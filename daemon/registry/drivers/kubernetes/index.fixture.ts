// The driver at a small API server that answers like a real one. The complete suite uses a real one
// (test/interop/kubernetes).

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, onTestFinished } from 'vitest';
import { sampleInstance, value } from '../../../driver-kit/conformance/native-application.ts';
import { observe, type ObservedDriver } from '../../../driver-kit/conformance/observed-driver.ts';
import { stampInstance } from '../../../model/stamp.ts';
import type { Instance, Service } from '../../../model/service.ts';
import { FastClock } from '../../../support/fast-clock.fixture.ts';
import { useDns } from '../../../support/dns.fixture.ts';
import { silentLogger } from '../../../support/logger.ts';
import { systemRandom } from '../../../support/random.ts';
import { fenced } from '../../background-writes.fixture.ts';
import type { RegistryDriver, RegistryMemory } from '../../driver.ts';
import { completeOptions } from '../../plugin/option-values.ts';
import { driver } from './index.ts';
import { FakeApiServer } from './fake-api-server.fixture.ts';

/** The address that DNS gives for any name, and the clock of the driver. */
export const world = { address: '10.0.0.1', clock: new FastClock() };

/** Makes the clock run so many times as fast, until the test ends. */
export function speedUp(times: number): void {
  const fast = world.clock.speedUp(times);
  onTestFinished(() => fast.cancel());
}

export const never = new AbortController().signal;
export let server: FakeApiServer;
export let fence: ReturnType<typeof fenced>;
let folder: string;
let observed: ObservedDriver | undefined;

/** Gives each test of the calling file a new server. */
export function useApiServer(): void {
  useDns(() => [world.address]);
  beforeEach(async () => {
    server = new FakeApiServer();
    await server.open();
    folder = mkdtempSync(join(tmpdir(), 'kubernetes-'));
  });
  afterEach(async () => {
    await observed?.stop();
    observed = undefined;
    world.clock = new FastClock();
    await server.shut();
    rmSync(folder, { recursive: true });
  });
}

/** Starts the driver. By default, it has no memory of the cluster. */
export function start(
  options: Readonly<Record<string, unknown>> = {},
  memory: RegistryMemory = { known: 0 },
): ObservedDriver {
  const kubeconfig = join(folder, 'config');
  const cluster = { server: `http://127.0.0.1:${server.port}` };
  const content = {
    'current-context': 'here',
    clusters: [{ name: 'c', cluster }],
    users: [{ name: 'u', user: { token: server.token } }],
    contexts: [{ name: 'here', context: { cluster: 'c', user: 'u', namespace: 'apps' } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(content));
  const { background } = (fence = fenced());
  const made = driver.create(
    completeOptions(driver, {
      kubeconfig,
      everyMs: 50,
      requestTimeoutMs: 1_000,
      ownersWaitMs: 1,
      ...options,
    }),
    {
      clock: world.clock,
      background,
      random: systemRandom,
      logger: silentLogger,
      errorText: (code, detail) => `${code}: ${detail}`,
      registry: { addresses: ['unused'], cluster: 'test', pollMinMs: 50 },
    },
  );
  observed = observe(made as RegistryDriver, memory);
  return observed;
}

export function putService(name: string, spec: object = {}, more: object = {}): void {
  const ports = [{ name: 'http', port: 8080, targetPort: 80, protocol: 'TCP' }];
  const object = {
    metadata: { name, namespace: 'shop', ...more },
    spec: { selector: { app: name }, ports, ...spec },
  };
  server.put('services', object);
}

/** Writes a slice like the controller of Kubernetes. */
export function putPods(service: string, pods: Readonly<Record<string, object>>): void {
  server.put('endpointslices', {
    metadata: {
      name: `${service}-x7k2p`,
      namespace: 'shop',
      labels: { 'kubernetes.io/service-name': service },
    },
    addressType: 'IPv4',
    ports: [{ name: 'http', port: 80, protocol: 'TCP' }],
    endpoints: Object.entries(pods).map(([name, more], index) => ({
      addresses: [`10.1.0.${index + 1}`],
      conditions: { ready: true },
      targetRef: { kind: 'Pod', name },
      nodeName: 'node-1',
      ...more,
    })),
  });
}

export function copyOf(
  serviceId: string,
  change: Partial<Instance> = {},
  originCluster = 'south',
): Instance {
  const base = sampleInstance(change);
  const origin = {
    originCluster,
    originService: 's',
    originInstance: base.instanceId,
    epoch: 1,
  };
  return { ...base, serviceId, properties: stampInstance(base.properties, origin, undefined) };
}

/** Registers a copy like the engine. */
export async function put(service: Service, change: Partial<Instance> = {}): Promise<Instance> {
  if (observed === undefined) throw new Error('the driver is not started');
  const { driver: under } = observed;
  const { serviceId } = value(await under.ensureService(service, 'south', never));
  const copy = copyOf(serviceId, change);
  value(await under.putInstance(service, copy, never));
  return copy;
}

export const endpointsOf = (seen: ObservedDriver, service: string): readonly string[] =>
  seen.changes
    .flatMap(({ instances }) => instances)
    .filter(({ serviceId }) => serviceId === `shop:${service}`)
    .flatMap(({ endpoints }) => endpoints);
