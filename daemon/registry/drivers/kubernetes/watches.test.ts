// Tests what the driver concludes from its watches.

import { afterEach, beforeEach, expect, it } from 'vitest';
import { observe, type ObservedDriver } from '../../../driver-kit/conformance/observed-driver.ts';
import { sleep, systemClock } from '../../../support/clock.ts';
import { silentLogger } from '../../../support/logger.ts';
import { systemRandom } from '../../../support/random.ts';
import { createDriver } from '../../catalog/drivers.ts';
import { FakeApiServer } from './fake-api-server.fixture.ts';

let server: FakeApiServer;
let seen: ObservedDriver;

beforeEach(async () => {
  server = new FakeApiServer();
  await server.open();
  server.put('services', {
    metadata: { name: 'web', namespace: 'shop' },
    spec: { selector: { app: 'web' }, ports: [{ name: 'http', port: 80 }] },
  });
  putPods(10);
  const registry = {
    addresses: [`http://127.0.0.1:${server.port}`],
    credentials: { token: server.token },
    cluster: 'north',
    pollMinMs: 50,
  };
  const options = { address: 'pod', everyMs: 50, requestTimeoutMs: 1_000, ownersWaitMs: 1 };
  const parts = { clock: systemClock, random: systemRandom, logger: silentLogger };
  seen = observe(createDriver('kubernetes', { registry, options }, parts), { known: 0 });
  await seen.untilCondition('answering');
});
afterEach(async () => {
  await seen.stop();
  await server.shut();
});

/** Writes a slice like the controller of Kubernetes. */
function putPods(count: number): void {
  server.put('endpointslices', {
    metadata: {
      name: 'web-x7k2p',
      namespace: 'shop',
      labels: { 'kubernetes.io/service-name': 'web' },
    },
    addressType: 'IPv4',
    ports: [{ name: 'http', port: 80 }],
    endpoints: Array.from({ length: count }, (_, index) => ({
      addresses: [`10.1.0.${index + 1}`],
      targetRef: { kind: 'Pod', name: `web-${index}` },
    })),
  });
}

it('continues watches that a load balancer has cut, without any doubt about the cluster', async () => {
  const reported = seen.conditions.length;
  const lists = server.asked.filter((each) => each.includes('limit=500')).length;
  for (let count = 9; count > 6; count -= 1) {
    await sleep(systemClock, 1_050);
    server.cutWatches();
    putPods(count);
    const gone = { domain: 'default', project: 'default', serviceId: 'shop:web' };
    const removal = await seen.until(() => seen.removal({ ...gone, instanceId: `web-${count}` }));
    expect(removal.proof).toBe('tombstone');
  }
  expect(seen.conditions).toHaveLength(reported);
  expect(server.asked.filter((each) => each.includes('limit=500'))).toHaveLength(lists);
});

it('repeats what an overloaded server rejects, without any doubt about the cluster', async () => {
  const reported = seen.conditions.length;
  const lists = server.asked.filter((each) => each.includes('limit=500')).length;
  server.busy = 8;
  server.endWatches();
  putPods(9);
  await seen.until(() => (seen.removed.length === 1 ? true : undefined));
  expect(server.busy).toBe(0);
  expect(seen.conditions).toHaveLength(reported);
  expect(server.asked.filter((each) => each.includes('limit=500'))).toHaveLength(lists);
});

it('reports at once that most pods have left, because the server has reported each change', async () => {
  putPods(1);
  await seen.until(() => (seen.removed.length === 9 ? true : undefined));
  expect(new Set(seen.removed.map(({ proof }) => proof))).toEqual(new Set(['tombstone']));
  expect(seen.condition).toBe('answering');
});
