import { hash } from 'node:crypto';
import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { readEtcdDirectory } from '../../store/go-syncer/data.ts';
import {
  pretendRunning,
  temporaryDirectory,
  writeGoSyncerData,
} from '../../store/go-syncer/directory.fixture.ts';
import { converted } from './convert.ts';
import { contentsOf, takeOverGoSyncer } from './record.ts';
import { goSite } from './site.fixture.ts';

const [of13, of14] = ['syncer-data/north-1', 'syncer-data'];
const md5 = (text: string): string => hash('md5', text, 'hex');

describe('the name of the site', () => {
  it.each([
    [of14, {}, 'fa697e0844f59a8a582642da15643006'],
    [of13, {}, '9d36aa3a0688c323f9437c2f5e94daba'],
    [of14, { registry: 'http://b:1/,http://a:1' }, md5('http://a:1,http://b:1/')],
    [of13, { scAddr: 'http://b:1/,a:1' }, md5('http://b:1/,a:1')],
    [of13, { clusterName: '', joinAddr: '' }, '9d36aa3a0688c323f9437c2f5e94daba'],
    [of14, { cluster: 'north' }, 'north'],
  ])('stays that of the Go syncer in %s with %j', (data, flags, name) => {
    expect(goSite(data).load(flags).config).toMatchObject({ clusterName: name, node: 'north-1' });
  });

  it('stays after a first start that has failed halfway', () => {
    const site = goSite(of14);
    const config = site.load().config!;
    mkdirSync(config.dataDir, { recursive: true });
    takeOverGoSyncer(config);
    expect(site.load().config?.clusterName).toBe(config.clusterName);
  });

  it('is ours without its data, or with `none`', () => {
    const flags = { registry: 'http://10.0.0.1:30100', bindAddr: '127.0.0.1:4000' };
    const ours = { clusterName: '10.0.0.1', node: 'north-1-127.0.0.1-4000' };
    const without = goSite(undefined).load(flags);
    expect(without.config).toMatchObject(ours);
    expect(without.notices[0]).toContain('There is no data of a Go syncer');
    expect(goSite(of14).load({ ...flags, goSyncerData: 'none' }).config).toMatchObject(ours);
  });
});

it('takes the flags of 1.4', () => {
  const flags = {
    join: 'a:1,b:2',
    plugin: 'eureka',
    registry: 'e:8761/eureka',
    peerAddr: '10.0.0.1:4002',
    mode: 'signle',
  };
  expect(goSite(of14).load(flags).config).toMatchObject({
    mode: 'single',
    gossip: { join: ['a:1', 'b:2'] },
    registry: { kind: 'eureka', addresses: ['http://e:8761/eureka'] },
    cluster: { port: 4002 },
    rules: { import: [] },
  });
});

it.each([
  [of13, '0.0.0.0'],
  [of14, '127.0.0.1'],
])('with %s, takes 127.0.0.1 for %s', (data, host) => {
  const { config } = goSite(data).load({ bindAddr: '127.0.0.1:4000', rpcAddr: '127.0.0.1' });
  expect(config).toMatchObject({
    node: 'north-1',
    gossip: { bind: { host, port: 4000 } },
    rpc: { bind: { host, port: 30_191 } },
  });
});

it('keeps the tenants, and the names of the services from a Eureka', () => {
  const { config } = goSite(of14).load();
  expect(config?.registry.tenants).toEqual([
    { domain: 'default', project: 'default' },
    { domain: 'bank', project: 'loans' },
  ]);
  expect(config?.rules.import).toEqual([
    { match: { cluster: 'west' }, action: 'include', rename: { app: 'eureka', version: '0.0.1' } },
  ]);
});

it.each(['', '::::1.2.3'])('knows a Eureka whose syncer was replaced first, by `APP%s`', (rest) => {
  const data = readEtcdDirectory(path.join(goSite(of14).home, of14));
  const mappings = data.mappings.map((mapping) => ({
    ...mapping,
    originServiceId: mapping.originServiceId.toUpperCase() + rest,
  }));
  expect(contentsOf({ ...data, mappings }).eurekaSites).toEqual(['west']);
});

it('has the same settings at later starts, from any directory and without the data', () => {
  const site = goSite(of13);
  const flags = { scAddr: 'http://a:1', bindAddr: '127.0.0.1:4000' };
  const first = site.start(flags);
  expect(site.load(flags, temporaryDirectory())).toMatchObject({ config: first, notices: [] });
  rmSync(path.join(site.home, 'syncer-data'), { recursive: true });
  expect(site.start(flags)).toEqual(first);
});

it('converts to a file with the same settings', () => {
  const site = goSite(of13);
  const { config, entries } = site.load({
    scAddr: 'a:1,b:2',
    bindAddr: '127.0.0.1:4000',
    encrypt: 'A'.repeat(22) + '==',
  });
  const { text, secrets } = converted(entries, site.home);
  expect(secrets).toEqual(['gossip.keys']);
  const again = site.load({ config: site.write('ours.yaml', text), goSyncerData: 'none' }).config;
  expect({ ...again, goSyncer: config?.goSyncer }).toEqual({
    ...config,
    gossip: { ...config?.gossip, keys: [] },
  });
});

describe('data that may be of another site', () => {
  it.each([of13, of14])('is not used for another node: %s', (data) => {
    const { config, notices } = goSite(data).load({ node: 'south-1' });
    expect(config?.goSyncer).toEqual({});
    expect(notices.join()).toContain('is not used');
  });

  it('is used after the host name of a 1.4 has changed', () => {
    const { config } = goSite(of14, 'c0ffee').load({ registry: 'http://a:1' });
    expect(config).toMatchObject({ node: 'c0ffee', clusterName: md5('http://a:1') });
  });

  it('changes nothing at a site that has run since, until the Go syncer has run again', () => {
    const site = goSite(of14);
    const touch = (seconds: number): void => {
      for (const file of Object.values(site.files ?? {})) utimesSync(file, seconds, seconds);
    };
    touch(1_000);
    const { clusterName } = site.start({ goSyncerData: 'none' });
    expect(site.load().config).toMatchObject({ clusterName, goSyncer: {} });
    touch(Date.now() / 1_000 + 60);
    expect(site.load().config?.clusterName).toBe('fa697e0844f59a8a582642da15643006');
  });
});

describe('goSyncer.dataDir', () => {
  it.each(['.', 'syncer-data', of13])('finds the data and its node in %s', (named) => {
    const site = goSite(of13, 'container');
    const { config } = site.load(
      { goSyncerData: path.join(site.home, named) },
      temporaryDirectory(),
    );
    expect(config).toMatchObject({
      node: 'north-1',
      goSyncer: { dataDir: path.join(site.home, of13), version: '1.3' },
    });
  });

  it('must name the data of exactly one Go syncer', () => {
    expect(goSite(undefined).load({ goSyncerData: '.' }).problems.join()).toContain('has no data');
    const site = goSite(of13, 'container');
    writeGoSyncerData(path.join(site.home, of14));
    expect(site.load({ goSyncerData: '.' }).problems.join()).toContain('the data of 2 Go syncers');
  });
});

it('warns if no other site can be found', () => {
  expect(goSite(of13).load().notices.join()).toContain('Add --join-addr');
  expect(goSite(of13).load({ joinAddr: 'a:1' }).notices.join()).not.toContain('Add --join-addr');
});

it('can be checked while the Go syncer runs, but does not start', () => {
  const site = goSite(of14);
  pretendRunning(path.join(site.home, of14));
  expect(site.load().notices.join()).toContain('still running');
  expect(() => site.start()).toThrow('A Go syncer is still running');
});

it('refuses damaged data, and our data directory in that of the Go syncer', () => {
  const site = goSite(of13);
  expect(site.load({ dataDir: 'syncer-data' }).problems.join()).toContain(
    'belongs to the Go syncer',
  );
  writeFileSync(site.files?.db ?? '', 'damaged');
  expect(site.load().problems.join()).toContain('is damaged');
});
