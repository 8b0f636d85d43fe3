import { expect, it } from 'vitest';
import { createTranslator } from '../../proto/text/translate.ts';
import { levelHint } from './level-hint.ts';

function hint(compatibility: string, kind: string, isStrict = compatibility > '0.2.0') {
  const values: Record<string, unknown> = {
    compatibility,
    'registry.kind': kind,
    'notify.strict': isStrict,
  };
  return levelHint({ t: createTranslator('en') }, (key) => values[key]);
}

it('names what this site lacks', () => {
  expect(hint('0.2.0', 'consul')).toMatch(
    /0\.2\.0.*dead services.*addresses.*syncer compatibility/,
  );
  expect(hint('0.2.0', 'nacos', true)).not.toMatch(/dead services|addresses/);
  expect(hint('0.3.0', 'servicecenter')).toContain('statuses');
});

it('says nothing at the newest level, or at a workstation', () => {
  expect([hint('0.4.0', 'consul'), hint('0.2.0', 'none')]).toEqual([undefined, undefined]);
});
