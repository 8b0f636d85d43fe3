// What is registered at the two sites of each scenario's move.

import { registered } from '../../../daemon/move/report/report.fixture.ts';
import type { SiteService } from '../../../daemon/model/move.ts';
import type { Scenario } from './scenario.ts';

/** The numbers of its instances: only at the old registry, at both, and only at the new one. */
type Counts = readonly [name: string, onlyOld: number, twice: number, onlyNew: number];

const many = (count: number, make: (number: string, at: number) => Counts): Counts[] =>
  Array.from({ length: count }, (_, at) => make(String(at + 1).padStart(2, '0'), at));

function countsOf(scenario: Scenario): readonly Counts[] {
  const moved = many(24, (number, at) => [`shop-${number}`, 0, 0, 3 + (at % 10)]);
  if (scenario === 'move-ready') return moved.slice(0, 3);
  if (scenario === 'crowded') {
    const long = 'com.example.settlement.reconciliation.BatchQueryService';
    return [
      ...many(1_200, (number, at) => [`${long}${number}`, 1 + (at % 4), 0, 0]),
      ['华东大区生产环境订单履约服务', 1_200, 0, 340],
      ...many(3_799, (number) => [`${long}Moved${number}`, 0, 0, 2]),
    ];
  }
  return [
    ['invoices', 4, 0, 0],
    ['sms-gateway', 2, 0, 0],
    ['report-batch', 1, 0, 0],
    ['accounts', 3, 0, 5],
    ['prices', 1, 0, 5],
    ['route-planner', 0, 5, 0],
    ['coupons', 0, 6, 0],
    ['notify', 0, 4, 0],
    ...moved,
  ];
}

export function moveServicesOf(scenario: Scenario, side: 'old' | 'new'): readonly SiteService[] {
  const at = (net: number, count: number): string[] =>
    Array.from(
      { length: count },
      (_, one) => `10.${net}.${1 + (one >> 7)}.${17 + (one % 128)}:8080`,
    );
  return countsOf(scenario)
    .map(([name, onlyOld, twice, onlyNew]) =>
      registered(name, ...at(5, twice), ...(side === 'old' ? at(3, onlyOld) : at(4, onlyNew))),
    )
    .filter(({ instances }) => instances > 0);
}
