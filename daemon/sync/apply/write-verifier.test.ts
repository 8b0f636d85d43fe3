import { beforeEach, expect, it, onTestFinished } from 'vitest';
import type { Instance, Service } from '../../model/service.ts';
import type { InstanceRef } from '../../registry/driver.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { put, removed } from './write-event.fixture.ts';
import { WriteVerifier } from './write-verifier.ts';

const ref: InstanceRef = {
  domain: 'default',
  project: 'default',
  serviceId: 's',
  instanceId: 'i',
};
const copy = { serviceId: 's', instanceId: 'i' } as Instance;
const service = { serviceId: 's', name: 'orders' } as Service;

let stored: Instance | undefined;
let reported: unknown[];
let isAlone: boolean;
let clock: VirtualClock;
let verifier: WriteVerifier;
beforeEach(() => {
  [stored, reported, isAlone, clock] = [undefined, [], false, new VirtualClock()];
  verifier = new WriteVerifier({
    clock,
    driver: { readInstance: () => Promise.resolve({ ok: true, value: stored }) },
    answering: () => true,
    missing: (refs) => reported.push(['missing', refs]),
    found: (found, leftFrom) => reported.push(['found', found, leftFrom]),
    isAlone: () => isAlone,
    detected: (lagMs) => reported.push(['noticed', lagMs]),
  });
  onTestFinished(() => verifier.stop());
});

it('reports a copy that the registry accepted and does not have', async () => {
  verifier.onWrite(put(ref));
  await clock.advanceAsync(60_000);
  expect(reported).toEqual([['missing', [ref]]]);
});

it('reports what the registry has if no reading has shown a write', async () => {
  stored = copy;
  verifier.onWrite(put(ref));
  await clock.advanceAsync(60_000);
  expect(reported).toEqual([['found', copy, undefined]]);
});

it('reports a copy that the registry still has after accepting its removal', async () => {
  stored = copy;
  verifier.onWrite(put(ref));
  verifier.onWrite(removed(ref, service));
  await clock.advanceAsync(60_000);
  expect(reported).toEqual([['found', copy, service]]);
});

it('reads nothing again that a regular reading has shown', async () => {
  stored = copy;
  verifier.onWrite(removed(ref, service));
  verifier.seen(ref);
  await clock.advanceAsync(60_000);
  expect(reported).toEqual([]);
});

it('reports how long a reading took to show a write if no other one was under way', async () => {
  verifier.onWrite(put(ref));
  verifier.seen(ref);
  isAlone = true;
  verifier.onWrite(put(ref));
  await clock.advanceAsync(40);
  verifier.seen(ref);
  // The reading may show the first of two.
  verifier.onWrite(put(ref));
  verifier.onWrite(put(ref));
  verifier.seen(ref);
  expect(reported).toEqual([['noticed', 40]]);
});
