// Tests a ServiceCenter that is replaced while a proxy in front of it keeps our connections.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../support/clock.ts';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import type { RegistryChange, RegistryCondition } from '../../driver.ts';
import { runInProcess } from '../../plugin/in-process.ts';
import { driver as servicecenter } from './index.ts';

const service = { serviceId: 's', serviceName: 'orders', appId: 'shop', version: '1.0.0' };
const instance = { serviceId: 's', instanceId: 'i', hostName: 'h', status: 'UP', timestamp: '1' };
const gone = { errorCode: '400012' };

/** Starts a registry with one instance. `state` changes it. */
async function registry(state: { isOut: boolean; isEmpty: boolean; version: string }) {
  const answerTo = (path: string): object => {
    if (path.endsWith('/registry/version')) return { version: state.version };
    if (path.endsWith('/registry/microservices'))
      return state.isEmpty ? {} : { services: [service] };
    if (path.endsWith('/instances/action')) {
      const updated = [{ index: 0, rev: 'r', instances: [instance] }];
      const failed = [{ indexes: [0], error: gone }];
      return { services: state.isEmpty ? { failed } : { updated } };
    }
    if (path.endsWith('/govern/microservices')) return { statistics: {} };
    return state.isEmpty ? gone : { service, instances: [instance] };
  };
  const server = createServer((request, response) => {
    request.resume();
    const answer = answerTo((request.url ?? '').split('?', 1)[0] ?? '');
    response.writeHead(state.isOut ? 502 : 'errorCode' in answer ? 400 : 200, {
      'content-type': 'application/json',
    });
    response.end(JSON.stringify(answer));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => {
    server.close().closeAllConnections();
  });
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it('removes nothing if another registry without data answers after a 502, and learns its version', async () => {
  const state = { isOut: false, isEmpty: false, version: '1.4.8' };
  const changes: RegistryChange[] = [];
  const conditions: RegistryCondition[] = [];
  const driver = runInProcess(servicecenter)(
    { addresses: [await registry(state)], pollMinMs: 20 },
    { clock: systemClock, random: seededRandom(1), logger: silentLogger },
  );
  onTestFinished(() => driver.stop());
  driver.start(
    {
      changed: (change) => changes.push(change),
      condition: (condition) => conditions.push(condition),
    },
    { known: 0 },
  );
  const becomes = (wanted: object) => expect.poll(() => conditions.at(-1)).toMatchObject(wanted);
  await becomes({ state: 'answering' });
  expect(changes.flatMap(({ instances }) => instances)).toHaveLength(1);
  state.isOut = true;
  await becomes({ reason: 'server-error' });
  Object.assign(state, { isOut: false, isEmpty: true, version: '2.1.0' });
  await becomes({ reason: 'suspicious-loss' });
  expect(changes.flatMap(({ removedInstances }) => removedInstances)).toEqual([]);
  expect(driver.facts().version).toBe('2.1.0');
});
