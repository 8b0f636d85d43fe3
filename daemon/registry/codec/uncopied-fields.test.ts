import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { uncopiedDifferences, uncopiedProperty } from './uncopied-fields.ts';

it.each([
  ['TaggedAddresses.wan', true],
  ['secureHealthCheckUrl', true],
  ['Locality', false],
  ['Ports.admin', false],
])('names the level as the remedy for a missing %s: %s', (field, helps) => {
  const { reason } = uncopiedDifferences(uncopiedProperty({ [field]: true }), true)[0]!;
  const text = renderText(reason, createTranslator('en'), 0);
  expect(text).toContain(field);
  expect(text.includes('syncer compatibility')).toBe(helps);
});
