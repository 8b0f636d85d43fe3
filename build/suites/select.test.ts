import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { heavy, quickFiles, quickHistories, quickSets } from './quick.ts';
import { covers, filesFor, find, fitting, suiteOf, suitesFor, testFiles } from './select.ts';
import { suites } from './table.ts';
import { secondsOf, slowAmong, slowFiles } from './times.ts';

it('has a suite for every test file, and test files in every suite', () => {
  const files = testFiles();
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
  ['daemon/registry/drivers/consul/sink.ts', ['consul', 'kinds', 'system', 'unit']],
  ['daemon/registry/drivers/consul/codec.test.ts', ['unit']],
  ['test/interop/nacos/fixture.ts', ['nacos']],
  ['main/index.ts', ['desktop', 'unit']],
  ['daemon/ha/README.md', []],
  ['docs/start/two-sites.md', ['manual']],
])('%s calls for %j', (file, expected) => {
  expect(suitesFor([file])).toEqual(expected);
});

it('has times only for files that exist', () => {
  const files = new Set(testFiles());
  expect(slowFiles.filter((file) => !files.has(file))).toEqual([]);
});

it('orders test files by their distance from the change', () => {
  const files = filesFor(['daemon/registry/drivers/consul/codec.ts', 'test/ui/move.test.ts']);
  const order = [
    'test/ui/move.test.ts',
    'daemon/registry/drivers/consul/codec.test.ts',
    'test/interop/consul/contract.test.ts',
    'test/e2e/journey.test.ts',
  ];
  expect(files.filter((file) => order.includes(file))).toEqual(order);
  expect(files).not.toContain('test/ui/pages.test.ts');
});

it('checks the references after a change of a message', () => {
  expect(filesFor(['proto/locales/en.json'])).toContain('build/references/pages.test.ts');
});

it('leaves no folder without a test in npm test', () => {
  const units = find(['{daemon,proto,build,renderer,main}/**/*.test.ts']);
  const slow = slowAmong(units);
  const foldersOf = (files: readonly string[]) => new Set(files.map((file) => dirname(file)));
  expect(slow.length).toBeGreaterThan(0);
  expect(foldersOf(units.filter((file) => !slow.includes(file)))).toEqual(foldersOf(units));
});

it('fills a time budget from the front, without files that are longer than it', () => {
  const long = 'test/interop/consul/contract.test.ts';
  const quick = Array.from({ length: 100 }, (_, index) => `${index}.test.ts`);
  expect(fitting([long, ...quick], 5.1 * secondsOf('0.test.ts'))).toEqual(quick.slice(0, 10));
});
