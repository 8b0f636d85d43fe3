import { globSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { layerOf, layers, zoneViolation } from './import-zones.ts';

const root = path.join(import.meta.dirname, '..', '..');
const sources = globSync('{daemon,main,proto,renderer}/**/*.{ts,svelte}', { cwd: root })
  .map((file) => file.replaceAll(path.sep, '/'))
  .filter((file) => !/\.(test|fixture)\.ts$|\/dist\//.test(file));

it.each([
  ['sync/apply/writer.ts', 'sync/plan/plan.ts', true],
  ['sync/plan/plan.ts', 'sync/apply/writer.ts', false],
  ['registry/drivers/consul/index.ts', 'registry/assemble.ts', true],
  ['registry/drivers/consul/source.ts', 'registry/informer/informer.ts', false],
  ['registry/drivers/consul/sink.ts', 'registry/writer/instances.ts', false],
  ['registry/drivers/consul/codec.ts', 'registry/drivers/nacos/codec.ts', false],
  ['driver-kit/template/driver.ts', 'support/clock.ts', false],
  ['cli/commands/lab.ts', 'lab/lab.ts', true],
  ['app/syncer.ts', 'lab/lab.ts', false],
  ['monitor/health/assess.ts', 'mesh/directory/types.ts', true],
  ['monitor/health/assess.ts', 'mesh/directory/tags.ts', false],
  ['app/syncer.ts', 'mesh/gossip/pool.ts', false],
  ['ha/cluster.ts', 'mesh/gossip/pool.ts', true],
  ['new-folder/file.ts', 'support/clock.ts', false],
])('%s may import %s: %s', (importer, imported, isAllowed) => {
  expect(zoneViolation(`daemon/${importer}`, `daemon/${imported}`) === undefined).toBe(isAllowed);
});

it.each([
  ['daemon/app/syncer.ts', 'proto/errors.ts', true],
  ['proto/errors.ts', 'daemon/app/syncer.ts', false],
  ['main/index.ts', 'daemon/index.ts', false],
  ['renderer/App.svelte', 'main/index.ts', false],
  ['daemon/app/syncer.test.ts', 'test/support/poll.ts', false],
  ['daemon/app/syncer.ts', 'build/daemon.ts', false],
  ['daemon/sync/plan/plan.test.ts', 'daemon/sync/apply/writer.ts', true],
  ['test/support/poll.ts', 'daemon/app/syncer.ts', true],
])('%s may import %s: %s', (importer, imported, isAllowed) => {
  expect(zoneViolation(importer, imported) === undefined).toBe(isAllowed);
});

it('has a layer for every folder of the daemon, and files in every layer', () => {
  const inFolders = sources.filter((file) => /^daemon\/.+\//.test(file));
  const used = new Set(inFolders.map((file) => layerOf(file.slice('daemon/'.length)) ?? file));
  expect(used).toEqual(new Set(layers));
});

it('has no folder with more than 40 source files', () => {
  const folders = Map.groupBy(sources, (file) => path.posix.dirname(file));
  expect([...folders].filter(([, files]) => files.length > 40).map(([folder]) => folder)).toEqual(
    [],
  );
});
