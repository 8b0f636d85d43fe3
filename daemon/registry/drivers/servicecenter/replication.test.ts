// A 2.2.0 that replicates by itself, and checks the rights of every token.

import { expect, it, onTestFinished } from 'vitest';
import {
  sampleInstance,
  sampleService,
} from '../../../driver-kit/conformance/native-application.ts';
import { stampInstance } from '../../../model/stamp.ts';
import type { Answer } from '../../http/answer.ts';
import { driverWith, ok, refused } from './driver.fixture.ts';

const { signal } = new AbortController();
const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
const copy = {
  ...sampleInstance({ instanceId: 'copy', serviceId: 's' }),
  properties: stampInstance({}, stamp, undefined),
};

async function serverWith(health: Answer) {
  const state = { hasCopy: false };
  const { driver, clock } = driverWith(({ method, path, anonymous }) => {
    if (path === '/v1/syncer/health') return health;
    if (path.endsWith('/version')) {
      return anonymous === true ? ok({ version: '2.2.0' }) : refused(403, '403205');
    }
    if (path.endsWith('/heartbeats')) return ok({ instances: [] });
    if (path.endsWith('/microservices?noCache=1')) return ok({ services: [] });
    if (!path.includes('/microservices/s/instances')) return refused(403, '403205');
    if (method === 'GET') return state.hasCopy ? ok({ instance: copy }) : refused(400, '400017');
    state.hasCopy = method !== 'DELETE';
    return ok();
  });
  driver.start({ changed: () => undefined, condition: () => undefined }, { known: 0 });
  onTestFinished(() => driver.stop());
  await clock.advanceAsync(1_000);
  await driver.putInstance(sampleService(), copy, signal);
  expect(state.hasCopy).toBe(true);
  const ref = { domain: 'default', project: 'default', serviceId: 's', instanceId: 'copy' };
  void driver.removeInstance(ref, 'south', signal);
  await clock.advanceAsync(3_000);
  return { driver, clock, state };
}

it('tells its version without a token, and loses a new copy at once while it has no peers', async () => {
  const { driver, state } = await serverWith(refused(500, '500003'));
  expect(driver.facts().version).toBe('2.2.0');
  expect(driver.builtIn?.replication?.()).toBeUndefined();
  expect(state.hasCopy).toBe(false);
});

it('gets the removal of a new copy only after its peer has the registration', async () => {
  const { driver, clock, state } = await serverWith(ok({ peers: [{ endpoints: ['b:30105'] }] }));
  expect(driver.facts().findings['replicates-to']).toBe('b:30105');
  expect(state.hasCopy).toBe(true);
  await clock.advanceAsync(1_100);
  expect(state.hasCopy).toBe(false);
});
