import { expect, it } from 'vitest';
import { requests } from '../../../proto/control/requests.ts';
import { groups, operations } from './index.ts';

/** They need more than a viewer because of what they read. */
const readOnly = ['validateConfig', 'testWebhooks', 'listTokens', 'probeAddress'];

it('has an operation for every request of the control API that changes something', () => {
  const sent: readonly string[] = Object.values(operations).flatMap((one) => one.requests ?? []);
  const missing = Object.entries(requests)
    .filter(([name, { role }]) => role !== 'viewer' && ![...readOnly, ...sent].includes(name))
    .map(([name]) => name);
  expect(missing, 'add an operation to test/random-pool/operations').toEqual([]);
});

it('has no two operations with one name', () => {
  expect(groups.flatMap((group) => Object.keys(group))).toEqual(Object.keys(operations));
});
