import { expect, it } from 'vitest';
import { heavy, quickFiles, quickHistories, quickSets } from './quick.ts';
import { covers, find, suiteOf, suitesFor } from './select.ts';
import { suites } from './table.ts';

it('has a suite for every test file, and test files in every suite', () => {
  const files = find(['{daemon,proto,build,renderer,main,test}/**/*.test.ts']);
  expect(new Set(files.map((file) => suiteOf(file) ?? file))).toEqual(new Set(Object.keys(suites)));
});

it('names only paths that exist', () => {
  const globs = Object.values(suites).flatMap(({ tests, paths }) => [...tests, ...paths]);
  expect([...new Set(globs)].filter((glob) => find([glob]).length === 0)).toEqual([]);
});

it('names only files that exist for the quick sets', () => {
  const histories = quickHistories.map((name) => `test/random-pool/histories/${name}.yaml`);
  const expanded = [...quickSets, ...heavy, ...histories].flatMap((glob) => {
    const [, start, names, end] = /^(.*)\{(.*)\}(.*)$/.exec(glob) ?? [];
    return names?.split(',').map((name) => `${start}${name}${end}`) ?? [glob];
  });
  expect(expanded.filter((glob) => find([glob]).length === 0)).toEqual([]);
});

it('has every kind of registry in the quick sets', () => {
  const kinds = find(['daemon/registry/drivers/*/index.ts']).map((file) => file.split('/')[3]);
  expect(kinds).toHaveLength(6);
  expect(quickFiles()).toEqual(
    expect.arrayContaining(kinds.map((kind) => `test/interop/${kind}/contract.test.ts`)),
  );
});

it('takes a folder for all that is in it', () => {
  expect(covers('daemon/{ha,app}', 'daemon/ha/election/lease.ts')).toBe(true);
  expect(covers('daemon/ha', 'daemon/hat.ts')).toBe(false);
});

it.each([
  ['daemon/registry/drivers/consul/sink.ts', ['consul', 'kinds', 'soak', 'system', 'unit']],
  ['daemon/registry/drivers/consul/codec.test.ts', ['unit']],
  ['test/interop/nacos/fixture.ts', ['nacos']],
  ['main/index.ts', ['desktop', 'unit']],
  ['daemon/ha/README.md', []],
  ['docs/start/two-sites.md', ['manual']],
])('%s calls for %j', (file, expected) => {
  expect(suitesFor([file])).toEqual(expected);
});
