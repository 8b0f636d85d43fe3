import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { systemRandom } from '../../support/random.ts';
import type { RegistryChange } from '../driver.ts';
import type { DriverDescription } from './definition.ts';
import { createPluginDriver } from './plugin-driver.ts';

const description: DriverDescription = {
  api: 1,
  kind: 'keeps',
  title: { en: 'Keeps' },
  version: '1',
  options: {},
  errors: {},
  content: {},
  renewBatchSize: 1,
};
const module = `
const registry = { kind: 'x', address: 'x', version: '1', findings: {} };
const nothing = { services: [], instances: [], removedInstances: [], removedServices: [] };
export const driver = {
  ...${JSON.stringify(description)},
  create: () => ({
    facts: () => registry,
    witnesses: () => ['7 s/i'],
    start(observer, memory) {
      const kept = memory.witnesses.includes('7 s/i');
      observer.changed({ ...nothing, seenAtMs: 1, kept, doubted: ['s/j'] });
    },
    stop: async () => undefined,
    wake: () => undefined,
  }),
};`;

it('passes on how a driver proves that its registry has kept its content', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'driver-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'driver.mjs');
  await writeFile(file, module);
  const location = { wanted: file, url: pathToFileURL(file).href };
  const driver = createPluginDriver(
    // A busy machine takes its time to start a thread.
    { location, description, options: {}, limits: { silentPings: 100 } },
    { clock: systemClock, random: systemRandom, logger: silentLogger },
  );
  onTestFinished(() => driver.stop());
  const first = await new Promise<RegistryChange>((changed) => {
    driver.start({ changed, condition: () => undefined }, { known: 1, witnesses: ['7 s/i'] });
  });
  expect(first).toMatchObject({ kept: true, doubted: ['s/j'] });
  await expect.poll(() => driver.witnesses?.()).toEqual(['7 s/i']);
});
