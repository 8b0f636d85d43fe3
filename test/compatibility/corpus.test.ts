// The same rules select the same instances, under the same names, for as long as a site keeps its level.

import { describe, expect, it } from 'vitest';
import { levels } from '../../proto/compatibility.ts';
import { rewriteEndpoints } from '../../daemon/sync/rules/rewrites.ts';
import { choiceFor, compileRules } from '../../daemon/sync/rules/rules.ts';
import { cases, decide, recorded } from './corpus.ts';

const code = { compileRules, choiceFor, rewriteEndpoints };

describe.each(levels)('at level %s', (level) => {
  it.each(cases)('$name', (one) => {
    expect(decide(one, level, code)).toEqual(recorded(one, level, levels));
  });
});

it.each(levels)(
  'at level %s, no spelling of an address evades a rule that excludes it',
  (level) => {
    const rules = [{ match: { address: '10.2.0.0/16' }, action: 'exclude' }] as const;
    expect(decide({ name: '', rules, of: 'disguised', crosses: {} }, level, code)).toEqual([
      'elsewhere',
    ]);
  },
);
