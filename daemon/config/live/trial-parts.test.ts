import { expect, it } from 'vitest';
import { partsOf } from './trial-parts.ts';

it('does not hold the loss of its replicas against a site that goes back to one syncer', () => {
  expect(partsOf({ keys: ['rpc.advertise'] })).toEqual(['pool', 'manager']);
  expect(partsOf({ keys: ['mode'] })).toEqual(['manager']);
  expect(partsOf({ keys: ['mode'], isLocal: true })).toEqual([]);
});
