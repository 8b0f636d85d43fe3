import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { importedCalls, requestFor, traffic } from '../../../monitor/health/calls.fixture.ts';
import { createMetrics } from '../../../monitor/observability/metrics.ts';
import { fixtureBackend } from '../backend.fixture.ts';
import { syncStatus } from '../samples.fixture.ts';
import { callFacts, siteCalls, viewCalls } from './state.ts';

it('counts the connections of all replicas at a follower, and names those that do not answer', async () => {
  const backend = fixtureBackend(tmpdir(), {
    engine: { callRequests: () => [requestFor(undefined, true)] },
  });
  const leading = viewCalls({
    imported: importedCalls(),
    requests: [requestFor()],
    traffic: [traffic({ direction: 'in', open: 4 })],
  });
  Object.assign(backend, {
    status: syncStatus({ role: 'follower' }),
    gateway: { traffic: [traffic({ direction: 'in' })] },
    replicas: {
      view: () => ({
        replicas: [
          { node: 'bj-2', status: 'alive' },
          { node: 'bj-3', status: 'failed' },
        ],
      }),
    },
    replicaCalls: { otherLeader: () => 'bj-2', call: async () => leading },
  });
  expect(await siteCalls(backend)).toMatchObject({
    address: '10.0.0.5',
    openHere: 1,
    missingReplicas: ['bj-3'],
    sites: [{ incoming: { waiting: ['orders'], counts: { open: 5, connected: 10 } } }],
  });
});

it('shows no request of an expelled site', () => {
  const request = requestFor();
  const backend = fixtureBackend(tmpdir(), { engine: { callRequests: () => [request] } });
  expect(callFacts(backend)?.requests).toEqual([request]);
  backend.sites.admissions = () => new Map([[request.site, { state: 'expelled', sinceMs: 0 }]]);
  expect(callFacts(backend)).toBeUndefined();
});

it('has metrics only once there are calls, and none for an untried path', async () => {
  const backend = fixtureBackend(tmpdir());
  const registry = createMetrics({
    version: '',
    status: syncStatus,
    members: () => [],
    conditions: () => [],
    calls: () => callFacts(backend),
  });
  expect(await registry.metrics()).not.toContain('syncer_calls');
  Object.assign(backend.engine, { importedCalls });
  Object.assign(backend, {
    gateway: { traffic: [traffic()], pathTo: () => ({ state: 'unknown' }) },
  });
  await registry.metrics();
  const text = await registry.metrics();
  expect(text).toContain(
    'syncer_calls_connections_total{peer="shanghai",direction="out",result="connected"} 5\n',
  );
  expect(text).toContain('syncer_calls_free_ports 999\n');
  expect(text).not.toContain('syncer_calls_path_up{');
});
