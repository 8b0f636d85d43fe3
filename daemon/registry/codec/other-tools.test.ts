import { expect, it } from 'vitest';
import {
  isOfNacosSync,
  markedForPolarisSync,
  toolOf,
  markForNacosSync,
  tagsForNacosSync,
} from './other-tools.ts';

const stamps = { syncSource: 'NACOS', sourceClusterId: 'c1', destClusterId: 'c2' };

it('an instance with both stamps is of nacos-sync', () => {
  expect(isOfNacosSync({ team: 'blue', ...stamps })).toBe(true);
  expect(isOfNacosSync({ syncSource: 'an application may say so' })).toBe(false);
  expect(isOfNacosSync({})).toBe(false);
});

it('in a Consul the stamps are tags', () => {
  const tags = Object.entries(stamps).map(([key, value]) => `${key}=${value}`);
  expect(toolOf({}, ['primary', ...tags])).toBe('nacos-sync');
  expect(toolOf({}, ['syncSource', 'sourceClusterId=c1'])).toBeUndefined();
});

it('nacos-sync neither owns our copies nor passes them on', () => {
  expect(isOfNacosSync(markForNacosSync)).toBe(false);
  expect(toolOf({}, ['primary', ...tagsForNacosSync])).toBeUndefined();
  // It passes on what has no such key, or an empty one.
  expect(markForNacosSync.sourceClusterId).toMatch(/./);
  expect(tagsForNacosSync).toEqual(['sourceClusterId=syncer']);
});

it('polaris-sync marks its copies with the name of their source, which our mark never replaces', () => {
  expect(toolOf({ __sync__: 'north' })).toBe('polaris-sync');
  const marked = markedForPolarisSync({ team: 'blue' }, () => true);
  expect(marked).toEqual({ team: 'blue', __sync__: 'syncer-copy' });
  expect(toolOf(marked)).toBeUndefined();
  expect(markedForPolarisSync({ team: 'blue' }, () => false)).toEqual({ team: 'blue' });
  expect(markedForPolarisSync({ __sync__: 'north' }, () => true)).toEqual({ __sync__: 'north' });
});

it('the tag of consul-k8s alone does not make a copy, because applications use it too', () => {
  const source = { 'external-source': 'kubernetes' };
  expect(toolOf({ ...source, 'external-k8s-ns': '' }, ['custom'])).toBe('consul-k8s');
  expect(toolOf(source, ['k8s'])).toBe('consul-k8s');
  expect(toolOf(source)).toBeUndefined();
  expect(toolOf({ 'k8s-namespace': 'shop' }, ['k8s'])).toBeUndefined();
});
