import { expect, it } from 'vitest';
import type { ConfigView } from './types.ts';
import { isPortable, portableSettings } from './portable.ts';

it.each([
  ['rules.export', 'servicecenter', true],
  ['registry.kind', 'nacos', true],
  ['registry.options.namespace', 'nacos', true],
  ['registry.kind', './driver.js', false],
  ['registry.options', 'kubernetes', false],
  ['registry.options.kubeconfig', 'kubernetes', false],
  ['registry.credentials.account', 'servicecenter', false],
  ['registry.tls.ca', 'servicecenter', false],
  ['cluster.etcdBinary', 'servicecenter', false],
  ['notify.urls', 'servicecenter', false],
  ['rpc.advertise', 'servicecenter', false],
])('says of %s at a registry of the kind %s: %s', (key, kind, expected) => {
  expect(isPortable(key, kind)).toBe(expected);
});

it('sends the values that may travel, and only the names of the others', () => {
  const values = [
    { key: 'node', value: 'one', source: 'file' },
    { key: 'guard.share', value: 0.5, source: 'default' },
    { key: 'registry.kind', value: 'kubernetes', source: 'flag' },
    { key: 'registry.options', value: { kubeconfig: '/etc/config' }, source: 'file' },
    { key: 'registry.credentials.token', value: '(hidden)', source: 'file' },
  ];
  expect(portableSettings(values as unknown as ConfigView['values'])).toEqual([
    { key: 'registry.kind', valueJson: '"kubernetes"' },
    { key: 'registry.options.kubeconfig' },
    { key: 'registry.credentials.token' },
  ]);
});
