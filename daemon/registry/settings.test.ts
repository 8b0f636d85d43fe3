import { expect, it } from 'vitest';
import { shapeOfOptions } from './settings.ts';

it('accepts other items than the words of a list, unless the option forbids them', () => {
  const zones = { type: 'list', words: ['east'], about: { en: 'Zones' } } as const;
  const given = { zones: ['west'] };
  expect(shapeOfOptions({ zones }).parse(given)).toEqual(given);
  const strict = shapeOfOptions({ zones: { ...zones, onlyWords: true } });
  expect(strict.safeParse(given).success).toBe(false);
});
