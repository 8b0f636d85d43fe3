import { expect, it } from 'vitest';
import { createTranslator } from '../../proto/text/translate.ts';
import { withRuleNumber } from './rule-number.ts';

it.each([
  ['rules.import[1]', 'import no. 2'],
  ['rules.export[0]', 'export no. 1'],
  ['bank', 'bank'],
])('calls the rule %s “%s”', (rule, said) => {
  expect(withRuleNumber({ rule }, createTranslator('en'))).toEqual({ rule: said });
});
