import { expect, it } from 'vitest';
import { renderText, textOf, timeOfDay } from './health.ts';
import { createTranslator } from '../text/translate.ts';

it('names the date of another day, once', () => {
  const at = (day: number, hour: number) => ({
    atSecondMs: new Date(2026, 11, day, hour, 5).getTime(),
  });
  const said = (from: object, to: object): string =>
    renderText(
      textOf('incident.silent', {
        scope: 'one',
        cluster: 'beijing',
        span: 'over',
        times: 1,
        from: from as { atSecondMs: number },
        to: to as { atSecondMs: number },
      }),
      createTranslator('en'),
      at(22, 12).atSecondMs,
    );
  expect(said(at(22, 4), at(22, 5))).toBe('beijing silent from 04:05:00 to 05:05:00');
  expect(said(at(21, 4), at(21, 5))).toBe('beijing silent from Dec 21 04:05:00 to 05:05:00');
  expect(said(at(21, 4), at(22, 5))).toBe('beijing silent from Dec 21 04:05:00 to Dec 22 05:05:00');
});

it('names the year of a date that is far from now', () => {
  const now = new Date(2026, 11, 22, 16, 30).getTime();
  const inYears = (years: number): number => new Date(2026 + years, 11, 22, 16, 30).getTime();
  const t = createTranslator('en');
  expect(timeOfDay(inYears(0), t, now)).toBe('16:30');
  expect(timeOfDay(inYears(1), t, now)).toBe('Dec 22, 2027 16:30');
  expect(timeOfDay(now + 30 * 86_400_000, t, now)).toBe('Jan 21 16:30');
});

it.each([
  textOf('health.remedy.peer-foreign-version', {}),
  textOf('health.remedy.pool-waiting', { why: 'lost', files: 'data.closed' }),
])('renders $key as version 0.2.0 sends it', (text) => {
  expect(renderText(text, createTranslator('en'), 0)).not.toContain('{');
});
