// Finds what would prevent a daemon from starting, without starting one.

import { expect, it } from 'vitest';
import { createTranslator } from '../../proto/text/translate.ts';
import type { LoadedConfig } from '../config/load.ts';
import { describeProblem } from '../config/problems.ts';
import { findPage } from '../api/web/page-files.ts';
import { loadChecked } from './load-checked.ts';

function load(flags: Readonly<Record<string, string>>, yaml = ''): LoadedConfig {
  const machine = { hostname: 'alpha', stateRoot: '/state' };
  return loadChecked({ flags, environment: {}, readFile: () => yaml, machine });
}

const check = (flags: Readonly<Record<string, string>>): readonly string[] =>
  load(flags).problems.map(({ code }) => code);

it('refuses a replica that has neither an etcd program nor the address of an etcd', () => {
  const replica = { mode: 'cluster', 'etcd-bin': '/nowhere/etcd' };
  expect(check(replica)).toEqual(['etcd.missing']);
  expect(check({ ...replica, 'etcd-bin': 'no-such-etcd' })).toEqual(['etcd.missing']);
  expect(check({ ...replica, 'etcd-bin': process.execPath })).toEqual([]);
  expect(check({ ...replica, 'etcd-addr': 'http://127.0.0.1:2379' })).toEqual([]);
  expect(check({ ...replica, mode: 'single' })).toEqual([]);
});

it.each<[string, string, string, string, string]>([
  ['nacos', 'options: { namespace: 测试 }', 'options.namespace', '测试', '命名空间应写其 ID'],
  ['nacos', 'tenants: [a/生产]', 'tenants', '["a/生产"]', '命名空间应写其 ID'],
  [
    'zookeeper',
    'addresses: [http://a, https://b]',
    'addresses',
    '["http://a","https://b"]',
    '全部',
  ],
  [
    'zookeeper',
    'addresses: [http://a/x, http://b/y]',
    'addresses',
    '["http://a/x","http://b/y"]',
    '/x',
  ],
  ['zookeeper', 'options: { dubboRoot: dubbo }', 'options.dubboRoot', 'dubbo', '/services'],
  [
    'zookeeper',
    'options: { dubboRoot: /services/a }',
    'options.dubboRoot',
    '/services/a',
    'servicesRoot',
  ],
  ['zookeeper', 'options: { layouts: [dubo] }', 'options.layouts', '["dubo"]', '应为以下之一'],
  ['servicecenter', 'options: { etcd: a/x }', 'options.etcd', '["a/x"]', '2379'],
])('says in Chinese, too, why a driver refuses %s, %s', (kind, line, key, value, expected) => {
  const yaml = `registry:\n  kind: ${kind}\n  ${line}\n`;
  const { problems } = load({ config: 'a.yaml' }, yaml);
  const [text = ''] = problems.map((one) => describeProblem(one, createTranslator('zh-CN')).text);
  expect(text).toContain(`registry.${key} 不能为 ${value}（a.yaml:3）：`);
  expect(text).toContain(expected);
  expect(text).not.toMatch(/[a-z]+ [a-z]+ [a-z]+/);
});

it('names the option that is missing beside another, and the file that cannot be read', () => {
  const said = (options: string): readonly string[] =>
    load(
      { config: 'a.yaml' },
      `registry:\n  options: { etcd: "http://a", ${options} }\n`,
    ).problems.map((one) => describeProblem(one, createTranslator('en')).text);
  const [pair, file] = ['registry.options.etcdUser', 'registry.options.etcdCa'];
  expect(said('etcdUser: root')).toEqual([
    `${pair} is set (a.yaml:2), but registry.options.etcdPassword is not.`,
  ]);
  expect(said('etcdCa: /nowhere.pem')).toEqual([
    `/nowhere.pem cannot be read (${file}): there is no such file.`,
  ]);
});

it('accepts the address of the page only if the page was built', () => {
  let missing: readonly string[] = [];
  try {
    findPage();
  } catch {
    missing = ['ui.not-built'];
  }
  expect(check({ 'ui-addr': '127.0.0.1:30180' })).toEqual(missing);
});

it('reports listening addresses that this machine does not have', () => {
  const { notices, config } = load({ 'bind-addr': '192.0.2.1', 'rpc-addr': '0.0.0.0' });
  expect(config).toBeDefined();
  expect(notices.map(({ parameters }) => parameters)).toEqual([
    expect.objectContaining({ key: 'gossip.bind', value: '192.0.2.1' }),
    expect.objectContaining({ key: 'rpc.bind' }),
    { key: 'gossip.bind', address: '192.0.2.1' },
  ]);
});
