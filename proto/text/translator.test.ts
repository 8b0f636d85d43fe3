import { expect, it } from 'vitest';
import { createTranslator } from './translate.ts';

it.each([
  ['en', /try later\.$/],
  ['zh-CN', /try later。$/],
] as const)('ends a quoted sentence with one full stop in %s', (locale, end) => {
  const detail = 'HTTP 503: Starting. Please try later.\n';
  expect(createTranslator(locale)('errors.registry.server-error.text', { detail })).toMatch(end);
});
