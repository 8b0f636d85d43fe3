import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { kinds } from '../../registry/catalog/kinds.ts';
import { fieldOfKey } from '../fields.ts';
import { configKeys } from '../keys.ts';
import { createSealing } from '../sealing.ts';
import { reservedProblem } from './remote-change.ts';
import { localReasonOf } from './remote-keys.ts';
import { editsOf, managedMachine, manager } from './remote.fixture.ts';

const [addresses, password] = ['registry.addresses', 'registry.credentials.password'];
const [old, other] = ['http://old.test:30100', 'http://other.test:30100'];
const login = `registry:\n  addresses: [${old}]\n  credentials: {account: root, password: hunter22}\n`;
const kubernetes = 'registry: {kind: kubernetes, credentials: {token: abcd}}';
const sealed = createSealing(new Uint8Array(32)).seal('hunter22');

it('keeps every key and option that names a file to the machine', () => {
  const keys = configKeys.filter(({ path }) => /file|directory/.test(fieldOfKey(path)!.type));
  const options = Object.values(kinds).flatMap((kind) => Object.entries(kind.options));
  const files = options.flatMap(([name, { file }]) => (file ? `registry.options.${name}` : []));
  const all = [...keys.map(({ path }) => path), ...files];
  expect(all).toEqual(expect.arrayContaining(['dataDir', 'registry.options.kubeconfig']));
  expect(all.filter((key) => localReasonOf(key, 'nacos') === undefined)).toEqual([]);
  expect(localReasonOf('registry.options.group', './driver.js')).toBe('driver');
});

it.each<[string, object, string]>([
  ['cluster.etcdBinary', { 'cluster.etcdBinary': 'other' }, ''],
  ['cluster.etcdBinary', { cluster: { etcdBinary: 'other' } }, ''],
  ['cluster.etcdBinary', { 'x-name': 'other' }, 'x-name: &a etcd\ncluster: {etcdBinary: *a}'],
  ['registry.tls.ca', { registry: { 'tls.ca': '$PRIVATE/ca.pem' } }, ''],
  ['ui.signIn.administrators', { 'ui.signIn.administrators': ['me'] }, ''],
  ['pool.closed', { pool: undefined }, 'pool: {closed: true}'],
  ['cluster.etcd', { 'cluster.etcd': other }, ''],
  ['dataDir', { node: 'other' }, ''],
  ['registry.kind', { 'registry.kind': 'K8s' }, ''],
  ['registry.options.credentials', { 'registry.options.credentials.tokenFile': 'a' }, ''],
  ['registry.options.etcdKey', { 'registry.options': { etcdKey: 'a' } }, ''],
  ['registry.options.context', { 'registry.options.context': 'admin' }, kubernetes],
  [addresses, { 'registry.options.addresses': [other] }, 'registry: {kind: kubernetes}'],
  ['registry.credentials.token', { 'registry.credentials': undefined }, kubernetes],
  ['calls.serve', { calls: { serve: '10.0.0.0/8:80,127.0.0.2:22' } }, ''],
  ['calls.serve', { 'calls.serve': ['[::1]:1-9000'] }, 'calls: {serve: ["[::1]:8080"]}'],
  ['notify.urls', { 'notify.urls': ['http://240.0.0.1/hook'] }, ''],
  [password, { [password]: sealed }, login],
])('refuses to change %s by %j', async (key, values, text) => {
  const machine = managedMachine(text, { PRIVATE: 'hunter22' });
  const verdict = machine.access.validate(editsOf(values), {
    requester: manager,
    withValues: true,
  });
  expect(verdict.problems).toMatchObject([{ code: 'config.local-only' }]);
  expect(JSON.stringify(verdict)).not.toContain('hunter22');
  expect(await machine.set(values)).toEqual([`config.local-only ${key}`]);
  expect(machine.text()).toBe(text);
});

it('runs no driver that a manager names, not even to check it', async () => {
  const { folder, set, access } = managedMachine('');
  const [kind, marker] = [join(folder, 'driver.mjs'), join(folder, 'ran')];
  writeFileSync(kind, `(await import('node:fs')).writeFileSync(${JSON.stringify(marker)}, '');`);
  access.validate(editsOf({ registry: { kind } }), { requester: manager });
  expect(await set({ registry: { kind } })).toEqual(['config.local-only registry.kind']);
  expect(existsSync(marker)).toBe(false);
  await set({ registry: { kind } }, 'local');
  expect(existsSync(marker)).toBe(true);
});

it('lets no anchor in the rules change another key', async () => {
  const { access } = managedMachine('x-a: &a etcd\nrules: {}\ncluster: {etcdBinary: *a}\n');
  const yaml = 'export: [{name: &a other, match: {service: a}, action: exclude}]\ncluster: {}';
  for (const text of [yaml, yaml.split('\n')[0]!]) {
    const edits = [{ key: 'rules', value: undefined, yaml: text }];
    await access.apply(access.view().version, edits, { requester: manager });
    expect(access.withEdits([])?.cluster.etcdBinary).toBe('etcd');
  }
});

it.each<[string, object, string]>([
  [password, { [addresses]: [old, other] }, login],
  [password, { [addresses]: undefined }, login],
  [password, { 'registry.options.addresses': [other] }, login],
  [password, { 'registry.tls.verify': false }, login],
  [password, { [addresses]: other }, 'registry: {addresses: "http://root:hunter22@old.test:1"}'],
  [
    'registry.options.credentials',
    { [addresses]: other, 'registry.options.credentials': { tokenFile: 'a' } },
    'registry: {options: {credentials: {tokenFile: a}}}',
  ],
  [
    'registry.options.etcdPassword',
    { 'registry.options.etcd': [other] },
    `registry: {options: {etcd: [${old}], etcdUser: a, etcdPassword: b}}`,
  ],
  ['notify.secret', { 'notify.urls': other }, 'notify: {secret: abcd}'],
  [
    'notify.receivers',
    { 'notify.receivers.0.url': other },
    `notify: {receivers: [{url: ${old}, headers: {Authorization: abcd}}]}`,
  ],
])('does not send the stored %s elsewhere by %j', async (key, values, text) => {
  expect(await managedMachine(text).set(values)).toEqual([`config.secret-again ${key}`]);
});

it('does not count a password as entered if a variable overrides it', async () => {
  const { set } = managedMachine(login, { SYNCER_REGISTRY_CREDENTIALS_PASSWORD: 'of the machine' });
  const registry = { addresses: other, credentials: { account: 'root', password: 'any' } };
  expect(await set({ registry })).toEqual([`config.secret-again ${password}`]);
});

it.each([
  { [addresses]: other, [password]: 'hunter22' },
  { [addresses]: other, [password]: 1234 },
  { [addresses]: 'http://root:hunter22@other.test:30100' },
  { [addresses]: other, 'registry.credentials': undefined },
  { 'registry.kind': 'nacos', 'registry.options.group': 'A', [password]: 'another' },
  { 'notify.receivers': [{ url: other, headers: { Authorization: 'abcd' } }] },
  { 'calls.serve': ['127.0.0.1:8080', '10.0.0.0/8:80'], 'gossip.join': 'hub.test' },
])('accepts %j, and shows no password', async (values) => {
  const { set, access } = managedMachine(`${login}calls: {serve: ["127.0.0.1:8080"]}\n`);
  const plan = access.validate(editsOf(values), { requester: manager, withValues: true });
  expect(await set(values)).toEqual([]);
  expect(JSON.stringify([plan, access.view()])).not.toContain('hunter22');
});

it('rolls back an address with its password, but not what only the machine may change', async () => {
  const { set, access, text } = managedMachine(login);
  const rollBack = async () => (await access.rollBack(access.view().version, manager)).problems;
  await set({ [addresses]: other, [password]: 'another' });
  expect([await rollBack(), text()]).toEqual([[], login]);
  await set({ 'pool.closed': true }, 'local');
  expect(await rollBack()).toMatchObject([{ code: 'config.local-only', key: 'pool.closed' }]);
});

it.each(['nacos', 'no-such-driver'])('hides a password that is no option of %s', (kind) => {
  const { access } = managedMachine(`registry: {kind: ${kind}, options: {etcdPassword: hunter22}}`);
  expect(JSON.stringify(access.view())).not.toContain('hunter22');
});

it('knows a reserved address in any spelling', () => {
  const reserved = ['240.0.0.1', 'http://a:b@0xf0000001:80/', 'https://[::ffff:240.0.0.1]'];
  const usual = ['127.0.0.1:30100', 'http://[::1]:1', '10.0.0.1', old];
  expect([...reserved, ...usual].filter((one) => reservedProblem('', one))).toEqual(reserved);
});
