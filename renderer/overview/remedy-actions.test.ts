import { expect, it } from 'vitest';
import english from '../../proto/locales/en.json' with { type: 'json' };
import chinese from '../../proto/locales/zh-CN.json' with { type: 'json' };
import { chooseAction } from '../../proto/status/actions.ts';
import type { HealthCode } from '../../proto/status/condition-table.ts';
import { conditionOf } from '../../proto/status/state.fixture.ts';
import { remedyActions } from './remedy-actions.ts';

type Code = HealthCode & keyof typeof english.health.remedy;

function buttonsOf(code: Code, site: string, { health } = english): string {
  const condition = conditionOf(code, site);
  const others = remedyActions(condition, health.remedy[code], site).map((action) => action.do);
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
  for (const code of named) {
    expect(buttonsOf(code, 'shanghai', chinese), code).toBe(buttonsOf(code, 'shanghai'));
  }
});
