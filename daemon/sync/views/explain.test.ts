import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { instanceRow } from '../../api/control/samples.fixture.ts';
import { offeredToOf } from '../rules/audience.ts';
import { explain } from './explain.ts';
import type { ExplainFacts } from './provenance.ts';

it.each([
  [{}, 'offered to other sites'],
  [{ to: ['shanghai'] }, 'the rule “bank” offers it only to shanghai'],
  [{ except: ['guangzhou'] }, 'the rule “bank” offers it to all sites except guangzhou'],
])('explains an export with %j', (rule, expected) => {
  const row = instanceRow(0);
  const exported = {
    included: true,
    ruleName: 'bank',
    exportedAs: row.key,
    offeredTo: offeredToOf(rule),
    epoch: '',
    record: { revision: 1 },
  };
  const facts = {
    instances: [row],
    instanceProvenance: [{ type: 'native', row, export: exported }],
  };
  const { steps } = explain(facts as unknown as ExplainFacts);
  expect(steps.map(({ text }) => renderText(text, createTranslator('en'), 0))).toContain(expected);
});
