import { expect, it } from 'vitest';
import { jsonReference } from './json.ts';

it('lists the fields of each object once, the document first', () => {
  const page = jsonReference([
    'json held list .held[].state string',
    'json held list .held[].state can be "kept"',
    'json held list .held[].ports[] number',
    'json held list .total number',
    'json held list .total null',
    'json held list .total number',
  ]);
  expect(page.split('\n')).toEqual([
    '## syncer held list',
    '',
    '- **`.`** `total: null | number`',
    '- **`.held[]`** `ports[]: number`, `state: string ("kept")`',
  ]);
});

it('refuses an output whose fields are unknown', () => {
  expect(() => jsonReference(['json status  unknown'])).toThrow('names no field');
});
