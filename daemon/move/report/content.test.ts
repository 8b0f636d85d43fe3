import { expect, it } from 'vitest';
import { stampKeys } from '../../model/stamp.ts';
import { thirdSiteCopies } from './content.ts';

const reason = { key: 'reason.pool-no-path', arguments: [] };
const row = { originCluster: 'lab', originServiceId: 'orders' };
const routed = (status: string) => ({ status, properties: { [stampKeys.ports]: '31000' } });
const unreachable = (status: string) => ({
  kind: 'unreachable',
  reason,
  row: { ...row, instance: routed(status), unreachable: reason },
});

it.each([
  ['that the plan does not know yet', 1, { kind: 'waiting', reason, row }],
  ['that is DOWN', 1, unreachable('DOWN')],
  ['that is still UP', 0, unreachable('UP')],
])('discounts a copy without a route %s, once', (_what, uncallable, difference) => {
  const engine = { differences: () => [difference] };
  const copied = [{ site: 'lab', serviceId: 'orders', copies: 2, uncallable }];
  expect(thirdSiteCopies(engine as never, copied as never, 'new')).toMatchObject([{ usable: 1 }]);
});
