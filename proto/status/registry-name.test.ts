import { expect, it } from 'vitest';
import { withVersion } from './registry-name.ts';

it.each([
  ['1.10.18', 'Eureka 1.10.18'],
  ['unknown', 'Eureka'],
  ['', 'Eureka'],
])('names a registry whose version is "%s"', (version, name) => {
  expect(withVersion('Eureka', version)).toBe(name);
});
