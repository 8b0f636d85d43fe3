import { beforeEach, expect, it, onTestFinished } from 'vitest';
import type { Instance, Service } from '../../model/service.ts';
import type { InstanceRef } from '../../registry/driver.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { Shown } from './write-verifier.ts';

const ref: InstanceRef = {
  domain: 'default',
  project: 'default',
  serviceId: 's',
  instanceId: 'i',
};
const copy = { serviceId: 's', instanceId: 'i' } as Instance;
const service = { serviceId: 's', name: 'orders' } as Service;

let there: Instance | undefined;
let told: unknown[];
let isAlone: boolean;
let clock: VirtualClock;
let shown: Shown;
beforeEach(() => {
  [there, told, isAlone, clock] = [undefined, [], false, new VirtualClock()];
  shown = new Shown({
    clock,
    driver: { readInstance: () => Promise.resolve({ ok: true, value: there }) },
    answering: () => true,
    missing: (refs) => told.push(['missing', refs]),
    found: (found, leftFrom) => told.push(['found', found, leftFrom]),
    isAlone: () => isAlone,
    noticed: (lagMs) => told.push(['noticed', lagMs]),
  });
  onTestFinished(() => shown.stop());
});

it('reports a copy that the registry accepted and does not have', async () => {
  shown.written(ref);
  await clock.advanceAsync(60_000);
  expect(told).toEqual([['missing', [ref]]]);
});

it('reports what the registry has if no reading has shown a write', async () => {
  there = copy;
  shown.written(ref);
  await clock.advanceAsync(60_000);
  expect(told).toEqual([['found', copy, undefined]]);
});

it('reports a copy that the registry still has after accepting its removal', async () => {
  there = copy;
  shown.written(ref);
  shown.removed(ref, service);
  await clock.advanceAsync(60_000);
  expect(told).toEqual([['found', copy, service]]);
});

it('reads nothing again that a regular reading has shown', async () => {
  there = copy;
  shown.removed(ref, service);
  shown.seen(ref);
  await clock.advanceAsync(60_000);
  expect(told).toEqual([]);
});

it('reports how long a reading took to show a write if no other one was under way', async () => {
  shown.written(ref);
  shown.seen(ref);
  isAlone = true;
  shown.written(ref);
  await clock.advanceAsync(40);
  shown.seen(ref);
  // The reading may show the first of two.
  shown.written(ref);
  shown.written(ref);
  shown.seen(ref);
  expect(told).toEqual([['noticed', 40]]);
});
