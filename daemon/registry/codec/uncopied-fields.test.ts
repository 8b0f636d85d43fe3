import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { uncopiedDifferences, uncopiedProperty } from './uncopied-fields.ts';

it.each(['Locality', 'Ports.admin'])('names a missing %s', (field) => {
  const { reason } = uncopiedDifferences(uncopiedProperty({ [field]: true }), true)[0]!;
  const text = renderText(reason, createTranslator('en'), 0);
  expect(text).toContain(field);
});
