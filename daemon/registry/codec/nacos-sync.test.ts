import { expect, it } from 'vitest';
import {
  isOfNacosSync,
  isTaggedByNacosSync,
  markForNacosSync,
  tagsForNacosSync,
} from './nacos-sync.ts';

const stamps = { syncSource: 'NACOS', sourceClusterId: 'c1', destClusterId: 'c2' };

it('an instance with both stamps is of nacos-sync', () => {
  expect(isOfNacosSync({ team: 'blue', ...stamps })).toBe(true);
  expect(isOfNacosSync({ syncSource: 'an application may say so' })).toBe(false);
  expect(isOfNacosSync({})).toBe(false);
});

it('in a Consul the stamps are tags', () => {
  const tags = Object.entries(stamps).map(([key, value]) => `${key}=${value}`);
  expect(isTaggedByNacosSync(['primary', ...tags])).toBe(true);
  expect(isTaggedByNacosSync(['syncSource', 'sourceClusterId=c1'])).toBe(false);
});

it('nacos-sync neither owns our copies nor passes them on', () => {
  expect(isOfNacosSync(markForNacosSync)).toBe(false);
  expect(isTaggedByNacosSync(tagsForNacosSync)).toBe(false);
  // It passes on what has no such key, or an empty one.
  expect(markForNacosSync.sourceClusterId).toMatch(/./);
  expect(tagsForNacosSync).toEqual(['sourceClusterId=syncer']);
});
