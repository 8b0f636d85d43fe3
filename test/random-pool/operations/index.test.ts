import { expect, it } from 'vitest';
import { changesSomething } from '../../../proto/control/request-spec.ts';
import { requests } from '../../../proto/control/requests.ts';
import { groups, operations } from './index.ts';

it('has an operation for every request of the control API that changes something', () => {
  const sent: readonly string[] = Object.values(operations).flatMap((one) => one.requests ?? []);
  const missing = Object.entries(requests)
    .filter(([name, spec]) => changesSomething(spec) && !sent.includes(name))
    .map(([name]) => name);
  expect(missing, 'add an operation to test/random-pool/operations').toEqual([]);
});

it('has no two operations with one name', () => {
  expect(groups.flatMap((group) => Object.keys(group))).toEqual(Object.keys(operations));
});
