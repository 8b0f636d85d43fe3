import { expect, it } from 'vitest';
import { setupLine } from './setup-line.ts';

it('keeps each answer one argument, and takes only a code from the inviting site', () => {
  expect(setupLine({ code: 'AB-12\n; date', name: '-x', registry: 'nacos://a?b=1&c=2' })).toBe(
    "sudo syncer setup --cluster-name=-x --registry-addr 'nacos://a?b=1&c=2' --invitation AB-12 --compatibility 0.5.0",
  );
});

it('chooses no level for another syncer of a site', () => {
  expect(setupLine({ code: 'AB-12' })).toBe('sudo syncer setup --invitation AB-12');
});
