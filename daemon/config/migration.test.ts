import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { loadConfig } from './load.ts';
import { migrate, sharesNamespace } from './migration.ts';

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'syncer-'));
  return () => rmSync(dataDir, { recursive: true });
});

function load(settings: object, environment: Record<string, string> = {}) {
  const loaded = loadConfig({
    flags: { config: 'syncer.yaml', dataDir },
    environment,
    readFile: () => JSON.stringify(settings),
    machine: { hostname: 'host', stateRoot: dataDir, sharesNamespace },
  });
  expect(loaded.problems).toEqual([]);
  return loaded;
}

function start(settings: object) {
  const { config, retired } = load(settings);
  const { review } = migrate(config!, retired ?? {});
  writeFileSync(join(dataDir, 'state.db'), '');
  return { review, options: config!.registry.options };
}

function hasRunAt(compatibility: string): void {
  const values = { compatibility };
  const settings = { values, file: '', modifiedMs: 0, outline: [] };
  const record = { values, settings, levelOfData: compatibility };
  writeFileSync(join(dataDir, 'rules-in-force.json'), JSON.stringify(record));
}

const registry = (kind: string, options = {}) => ({
  registry: { kind, addresses: [kind === 'zookeeper' ? 'host:2181' : 'http://host:1'], options },
});
const onVersion = { rules: { export: [{ match: { version: '1.*' }, action: 'exclude' }] } };

it.each([
  ['compatibility', { compatibility: '0.2.0' }, {}],
  ['compatibility', {}, { SYNCER_COMPATIBILITY: '0.3.0' }],
  ['initialCompatibility', {}, { SYNCER_INITIAL_COMPATIBILITY: '0.4.0' }],
  ['notify.strict', { notify: { strict: false } }, {}],
])('ignores the retired %s, with a notice (%#)', (key, settings, environment) => {
  const { config, notices } = load(settings, environment);
  expect(config).toEqual(load({}).config);
  expect(notices).toMatchObject([{ key: 'notices.config.retired', parameters: { key } }]);
});

it.each([
  ['0.1.0', {}, 'rules'],
  ['0.2.0', {}, undefined],
  ['0.2.0', onVersion, undefined],
  ['0.3.0', { ...registry('nacos'), ...onVersion }, 'version'],
  ['0.4.0', { ...registry('nacos'), ...onVersion }, undefined],
  ['0.5.0', registry('zookeeper', { dubboDefaults: false }), 'dubbo'],
  ['0.5.0', registry('zookeeper', { dubboDefaults: true }), undefined],
])('a site at level %s with %j needs the review: %s', (level, settings, review) => {
  hasRunAt(level);
  expect(start(settings).review).toBe(review);
  // Deleting the retired settings does not skip it.
  expect(start({}).review).toBe(review);
});

it('goes by the settings if the data directory is lost', () => {
  expect(start({ compatibility: '0.1.0' }).review).toBe('rules');
});

it('asks a new site for no review, also when its rules change', () => {
  expect(start(registry('nacos')).review).toBeUndefined();
  expect(start({ ...registry('nacos'), ...onVersion }).review).toBeUndefined();
});

it.each([
  ['a new site', undefined, {}, undefined],
  ['an existing site', '0.2.0', {}, false],
  ['an existing site with isolate', '0.5.0', { isolate: true }, true],
])('%s at Kubernetes keeps its namespace over restarts', (_, level, options, isolate) => {
  if (level !== undefined) hasRunAt(level);
  const settings = registry('kubernetes', options);
  expect([start(settings).options.isolate, start(settings).options.isolate]).toEqual([
    isolate,
    isolate,
  ]);
});
