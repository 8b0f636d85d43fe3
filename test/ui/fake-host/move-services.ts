// The services of each scenario's move.

import type { MoveCounts, MoveService } from '../../../proto/gen/syncer/control/v1/move.ts';
import type { Scenario } from './scenario.ts';

const service = (name: string, rest: Partial<MoveService>): MoveService => ({
  id: `/default/${name}`,
  name,
  app: 'default',
  environment: '',
  state: 'moved',
  atOld: 0,
  atNew: 0,
  onlyOld: 0,
  onlyOldAddresses: [],
  notUpAtNew: 0,
  asks: 'unlikely',
  asksBasis: 'subscribes',
  callers: undefined,
  nextStep: 'none',
  ...rest,
});

const left = (name: string, atOld: number, atNew: number): MoveService =>
  service(name, {
    atOld,
    atNew,
    onlyOld: atOld,
    onlyOldAddresses: Array.from(
      { length: Math.min(3, atOld) },
      (_, at) => `10.3.1.${17 + at}:8080`,
    ),
    asks: 'probably',
    ...(atNew === 0
      ? { state: 'not-moved', asksBasis: 'only-old', nextStep: 'point' }
      : { state: 'moving', asksBasis: 'partly-old', nextStep: 'restart' }),
  });

const twice = (name: string, count: number): MoveService =>
  service(name, { state: 'twice', atOld: count, atNew: count, nextStep: 'turn-off' });

const many = (count: number, make: (number: string, at: number) => MoveService): MoveService[] =>
  Array.from({ length: count }, (_, at) => make(String(at + 1).padStart(2, '0'), at));

/** In the order of a report. */
export function moveServicesOf(scenario: Scenario): readonly MoveService[] {
  const moved = many(24, (number, at) => service(`shop-${number}`, { atNew: 3 + (at % 10) }));
  if (scenario === 'move-ready') return moved.slice(0, 3);
  if (scenario === 'crowded') {
    const long = 'com.example.settlement.reconciliation.BatchQueryService';
    return [
      ...many(1_200, (number, at) => left(`${long}${number}`, 1 + (at % 40), 0)),
      left('华东大区生产环境订单履约服务', 1_200, 340),
      ...many(3_799, (number) => service(`${long}Moved${number}`, { atNew: 2 })),
    ];
  }
  return [
    left('invoices', 4, 0),
    left('sms-gateway', 2, 0),
    left('report-batch', 1, 0),
    left('accounts', 3, 5),
    left('prices', 1, 5),
    {
      ...twice('route-planner', 5),
      asks: 'unknown',
      asksBasis: 'not-subscribed',
      nextStep: 'look-up',
    },
    twice('coupons', 6),
    twice('notify', 4),
    ...moved,
  ];
}

export function moveCountsOf(services: readonly MoveService[]): MoveCounts {
  const sum = (of: (one: MoveService) => number | boolean): number =>
    services.reduce((total, one) => total + Number(of(one)), 0);
  return {
    notMoved: sum(({ state }) => state === 'not-moved'),
    moving: sum(({ state }) => state === 'moving'),
    twice: sum(({ state }) => state === 'twice'),
    moved: sum(({ state }) => state === 'moved'),
    onlyOld: sum(({ onlyOld }) => onlyOld),
    onlyNew: sum(({ state, atNew }) => state !== 'twice' && atNew),
    asking: 0,
    probablyAsking: sum(({ asks }) => asks === 'probably'),
    maybeAsking: sum(({ asks }) => asks === 'unknown'),
    movedInstances: sum(({ state, atNew }) => state === 'moved' && atNew),
    movedUnknown: 0,
    movedAsking: 0,
    movedWithStep: 0,
  };
}
