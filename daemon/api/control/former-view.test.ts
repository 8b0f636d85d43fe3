import { expect, it } from 'vitest';
import { noRoutes } from '../../mesh/directory/routes.ts';
import { assess } from '../../monitor/health/assess.ts';
import { condition } from '../../monitor/health/condition.ts';
import { input, nowMs, peer } from '../../monitor/health/input.fixture.ts';
import type { HealthInput } from '../../monitor/health/input.ts';
import { formerView, viewFor } from './former-view.ts';

const formerOf = (given: HealthInput) => formerView.conditions(assess(given), given.sync);

it('leaves out the warnings of what 0.2.0 called healthy', () => {
  const codes = [
    'service-down',
    'held-there',
    'invisible-copies',
    'leader-unstable',
    'clock-skew',
  ] as const;
  const conditions = codes.map((code) => condition(code, { subject: '' }));
  expect(formerView.conditions(conditions, input({}).sync)).toMatchObject([{ code: 'clock-skew' }]);
});

it.each([
  [false, 'health.remedy.peer-left'],
  [true, 'health.route-remedy.hub-left'],
])('keeps a long stop a note (dials out: %s)', (dialsOut, key) => {
  const peers = [peer({ link: 'left', sinceMs: nowMs - 300_000 })];
  expect(formerOf(input({ peers }, { routes: { ...noRoutes, dialsOut } }))).toMatchObject([
    { code: 'peer-left', severity: 'info', remedy: { key } },
  ]);
});

it('offers no calls', () => {
  const given = input({ peers: [peer({ unreachable: 1 })] });
  expect(formerOf({ ...given, canCall: true })).toEqual(assess(given));
});

it('says that an invisible copy is here, unless the request or the setting is strict', () => {
  const views = [
    viewFor({}),
    viewFor({ isStrict: true }, false),
    viewFor({ isStrict: true }),
    viewFor({}, true),
  ];
  expect(views.map((view) => view.whyCode('invisible'))).toEqual([
    'here',
    'here',
    'invisible',
    'invisible',
  ]);
});
