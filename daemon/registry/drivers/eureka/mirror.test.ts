import { expect, it } from 'vitest';
import { Mirror } from './mirror.ts';
import { decodeListing, type Listing } from './wire.ts';

const renewedMs = 1_700_000_000_000;

/** A list with one instance. `endedMs` is the end of its lease, or 0 while it is valid. */
function listing(actionType: string, endedMs: number): Listing {
  const leaseInfo = {
    renewalIntervalInSecs: 30,
    durationInSecs: 90,
    registrationTimestamp: renewedMs,
    lastRenewalTimestamp: renewedMs,
    evictionTimestamp: endedMs,
  };
  const instance = { instanceId: 'a', app: 'ORDERS', hostName: 'h', status: 'UP' };
  const application = [{ name: 'ORDERS', instance: [{ ...instance, actionType, leaseInfo }] }];
  return decodeListing({ applications: { apps__hashcode: '', application } });
}

it.each([
  ['an application that took itself out', renewedMs + 20_000, true],
  ['one whose lease ran out', renewedMs + 91_000, undefined],
])('recognises %s by its lease', (_what, endedMs, deregistered) => {
  const mirror = new Mirror();
  mirror.applyDelta(listing('ADDED', 0).entries);
  mirror.applyDelta(listing('DELETED', endedMs).entries);
  expect(mirror.missing().map((entry) => entry.deregistered)).toEqual([deregistered]);
});

it('knows the lease with which an instance is registered', () => {
  const mirror = new Mirror();
  const [instance] = mirror.applyDelta(listing('ADDED', 0).entries).instances;
  const ref = { domain: 'default', project: 'default', ...instance! };
  expect(mirror.registeredMs(ref)).toBe(90_000);
  expect(mirror.registeredMs({ ...ref, instanceId: 'b' })).toBeUndefined();
});

it('does not bring an instance back if a delta has lost its removal, but does if it registers again', () => {
  const mirror = new Mirror();
  const { entries: added } = listing('ADDED', 0);
  mirror.applyDelta(added);
  mirror.applyDelta(listing('DELETED', renewedMs + 20_000).entries);
  for (const entry of mirror.missing()) mirror.remove(entry);
  // Twice, because the server caches its answers.
  expect(mirror.applyDelta(added).instances).toEqual([]);
  expect(mirror.applyDelta(added).instances).toEqual([]);
  expect(mirror.hash).toBe('');
  const again = added.map((entry) => ({
    ...entry,
    instance: { ...entry.instance, registeredMs: renewedMs + 30_000 },
  }));
  expect(mirror.applyDelta(again).instances).toHaveLength(1);
});

it('looks for witnesses again only if a registration has changed', () => {
  const mirror = new Mirror();
  const instance = listing('ADDED', 0).entries[0]!.instance;
  mirror.applyAll([instance]);
  const first = mirror.witnesses();
  mirror.applyAll([instance]);
  expect(mirror.witnesses()).toBe(first);
  mirror.applyAll([{ ...instance, registeredMs: 7 }]);
  expect([first, mirror.witnesses()]).toEqual([[`${renewedMs} ORDERS/a`], ['7 ORDERS/a']]);
  mirror.remove(mirror.entry('ORDERS', 'a')!);
  expect(mirror.witnesses()).toEqual([]);
});
