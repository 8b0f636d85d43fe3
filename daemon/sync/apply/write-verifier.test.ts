import { beforeEach, expect, it, onTestFinished } from 'vitest';
import type { Instance, Service } from '../../model/service.ts';
import type { BuiltInFeatures, InstanceRef } from '../../registry/driver.ts';
import { done } from '../../registry/write-failure.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { WriteVerifier } from './write-verifier.ts';

const ref: InstanceRef = {
  domain: 'default',
  project: 'default',
  serviceId: 's',
  instanceId: 'i',
};
const copy = { ...ref, endpoints: [], properties: {} } as unknown as Instance;
const service = { serviceId: 's', name: 'orders' } as Service;

let stored: Instance | undefined;
let reported: unknown[];
let ignored: number[];
let isAlone: boolean;
let clock: VirtualClock;
let verifier: WriteVerifier;
beforeEach(() => {
  [stored, reported, isAlone, clock] = [undefined, [], false, new VirtualClock()];
  ignored = [];
  const builtIn: Partial<BuiltInFeatures> = { writeIgnored: (agoMs) => void ignored.push(agoMs) };
  verifier = new WriteVerifier({
    clock,
    driver: {
      putInstance: () => Promise.resolve(done),
      removeInstance: () => Promise.resolve(done),
      builtIn: builtIn as BuiltInFeatures,
      normalise: (instance) => instance,
      readInstance: () => Promise.resolve({ ok: true, value: stored }),
    },
    isReadable: () => true,
    isClosed: () => false,
    missing: (refs) => reported.push(['missing', refs]),
    found: (found, leftFrom) => reported.push(['found', found, leftFrom]),
    isAlone: () => isAlone,
    detected: (lagMs) => reported.push(['noticed', lagMs]),
  });
  onTestFinished(() => verifier.stop());
});

const never = new AbortController().signal;
const put = () => verifier.put({ ...service, ...ref }, copy, never);
const remove = () => verifier.remove(ref, { service, site: 'b' }, never);
const seen = () => verifier.onReading({ instances: [copy], removedInstances: [] });

it('reads nothing that a watch has shown before the answer to the write', async () => {
  const answer = put();
  seen();
  await answer;
  await clock.advanceAsync(60_000);
  expect(reported).toEqual([]);
});

it('takes no earlier state for the proof of a removal', async () => {
  const answer = remove();
  seen();
  await answer;
  expect([...verifier.unconfirmedRemovals()]).toHaveLength(1);
});

it('reports a copy that the registry accepted and does not have', async () => {
  await put();
  await clock.advanceAsync(60_000);
  expect(reported).toEqual([['missing', [ref]]]);
});

it('tells the driver once the repetition of a write has no effect either', async () => {
  await put();
  await clock.advanceAsync(60_000);
  expect(ignored).toEqual([]);
  await put();
  expect(ignored).toEqual([0]);
});

it('reports what the registry has if no reading has shown a write', async () => {
  stored = copy;
  await put();
  await clock.advanceAsync(60_000);
  expect(reported).toEqual([['found', copy, undefined]]);
});

it('reports a copy that the registry still has after accepting its removal', async () => {
  stored = copy;
  await put();
  await remove();
  await clock.advanceAsync(60_000);
  expect(reported).toEqual([['found', copy, service]]);
});

it('reads nothing again that a regular reading has shown', async () => {
  stored = copy;
  await remove();
  verifier.onReading({ instances: [], removedInstances: [{ ...ref, proof: 'tombstone' }] });
  await clock.advanceAsync(60_000);
  expect(reported).toEqual([]);
});

it('reports how long a reading took to show a write if no other one was under way', async () => {
  await put();
  seen();
  isAlone = true;
  await put();
  await clock.advanceAsync(40);
  seen();
  // The reading may show the first of two.
  await put();
  await put();
  seen();
  expect(reported).toEqual([['noticed', 40]]);
});
