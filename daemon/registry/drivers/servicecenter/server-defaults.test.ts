import { expect, it } from 'vitest';
import { leaseSecondsOf, type Instance } from '../../../model/service.ts';
import { stampInstance } from '../../../model/stamp.ts';
import type { Capabilities } from './capabilities.ts';
import { createServerDefaults } from './server-defaults.ts';

const native: Instance = {
  serviceId: 's',
  instanceId: 'i',
  endpoints: ['rest://10.0.0.1:80'],
  hostName: 'host',
  status: 'UP',
  properties: { weight: '5' },
  version: '1.0',
  dataCenterInfo: undefined,
  healthCheck: { mode: 'push', port: 0, interval: 50, times: 3, url: '' },
};
const stamp = { originCluster: 'west', originService: 's', originInstance: 'i', epoch: 1 };
const copy = { ...native, properties: stampInstance(native.properties, stamp, undefined) };

it('renews copies within the lease that the registry gives to all, and does not change natives', () => {
  const capabilities = { ttlSeconds: 15 } as Capabilities;
  const defaults = createServerDefaults(
    () => capabilities,
    () => 0,
  );
  expect(leaseSecondsOf(defaults.normalise(copy))).toBe(15);
  expect(defaults.reported(copy)).toEqual(defaults.normalise(copy));
  expect(defaults.reported(native)).toBe(native);
});

it('detects such a lease if the registry does not report it', () => {
  let nowMs = 0;
  const defaults = createServerDefaults(
    () => undefined,
    () => nowMs,
  );
  const leaseAfter = (lostAfterMs: number): number => {
    defaults.renewed('i');
    nowMs += lostAfterMs;
    defaults.lost('i');
    return leaseSecondsOf(defaults.normalise(copy));
  };
  // A person may have caused a single loss.
  expect(leaseAfter(60_000)).toBe(200);
  expect(leaseAfter(15_900)).toBe(200);
  expect(leaseAfter(15_400)).toBe(15);
});

it('does not mistake regular deletions by somebody for a lease', () => {
  let nowMs = 0;
  const defaults = createServerDefaults(
    () => undefined,
    () => nowMs,
  );
  defaults.renewed('that stays');
  nowMs += 60_000;
  for (const lostAfterMs of [100, 100, 15_100, 15_000]) {
    defaults.renewed('i');
    nowMs += lostAfterMs;
    defaults.lost('i');
  }
  expect(leaseSecondsOf(defaults.normalise(copy))).toBe(200);
});

it('ignores what the registry adds to every instance', () => {
  const defaults = createServerDefaults(
    () => undefined,
    () => 0,
  );
  defaults.adds(['engineID']);
  const given = { ...copy, properties: { ...copy.properties, engineID: 'e1' } };
  expect(defaults.reported(given)).toEqual(defaults.normalise(copy));
});
