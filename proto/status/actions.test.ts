import { expect, it } from 'vitest';
import english from '../locales/en.json' with { type: 'json' };
import { chooseAction, remedyActions } from './actions.ts';
import type { HealthCode } from './condition-table.ts';
import { textOf } from './health.ts';
import { conditionOf } from './state.fixture.ts';

type Code = HealthCode & keyof typeof english.health.remedy;

function buttonsOf(code: Code, site: string): string {
  const condition = conditionOf(code, site);
  const others = remedyActions(condition, site).map((action) => action.do);
  return [chooseAction(condition)?.do ?? [], others.sort()].flat().join(' ');
}

it.each<[Code, string, string]>([
  ['service-down', '', 'service dismiss'],
  ['peer-stopped', 'shanghai', 'site retire'],
  ['peer-left', 'shanghai', 'retire'],
  ['withdrawn', '', 'reopen'],
  ['config-doubted', '', 'settings confirm-rules rules'],
  ['name-taken', '', 'diagnose accept'],
  ['name-shared', 'shanghai', 'diagnose'],
  ['name-refused', '', 'diagnose sites'],
])('%s has its commands as buttons', (code, site, buttons) => {
  expect(buttonsOf(code, site)).toBe(buttons);
});

it('leaves no command without a button, unless it is for another site', () => {
  const codes = Object.keys(english.health.remedy) as Code[];
  const named = codes.filter((code) => english.health.remedy[code].includes('“syncer '));
  expect(named.filter((code) => buttonsOf(code, 'shanghai') === '')).toEqual(['paused-there']);
});

it('follows a remedy that replaces the usual one', () => {
  const silent = {
    ...conditionOf('peer-silent', 'shop'),
    remedy: textOf('health.route-remedy.edge'),
  };
  expect(remedyActions(silent, 'shop')).toEqual([
    { do: 'sites', site: '' },
    { do: 'expel', site: 'shop' },
  ]);
});
