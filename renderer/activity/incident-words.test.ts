import { expect, it } from 'vitest';
import type { Incident } from '../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../proto/status/health.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { belongsTo } from './entries.ts';
import { isOpen } from '../../proto/status/incidents.ts';
import { countRecent, describeIncident } from './incident-words.ts';

const english = createTranslator('en');
/** Local time, so that the texts are the same in every time zone. */
const fromMs = new Date(2026, 4, 6, 23, 50).getTime();
const toMs = fromMs + 220_000;
const hourMs = 3_600_000;

function silence(times: number): Incident {
  const span = { from: { atSecondMs: fromMs }, to: { atSecondMs: toMs }, span: 'over' };
  const text = [textOf('incident.silent', { ...span, cluster: 'wuhan', scope: 'one', times })];
  return { id: 1, kind: 'silent', cluster: 'wuhan', fromMs, toMs, lastMs: toMs, text };
}

it('does not add up several silences to one long one', () => {
  expect(describeIncident(silence(1), english, toMs)).toEqual({
    tone: 'silent',
    title: 'wuhan was silent for 3 min 40 s',
    detail: 'Its copies were kept.',
    when: 'Today 23:50',
  });
  expect(describeIncident(silence(3), english, toMs + hourMs)).toMatchObject({
    title: 'wuhan was silent 3 times in 3 min 40 s',
    when: 'Yesterday 23:50',
  });
});

it('counts neither a retired site as open, nor a new site as a problem', () => {
  const open = { ...silence(1), toMs: undefined };
  expect([open, { ...open, kind: 'closed' }].map(isOpen)).toEqual([true, false]);
  const all = [open, silence(1), { ...silence(1), kind: 'joined' }];
  expect([1, 25].map((hours) => countRecent(all, toMs + hours * hourMs))).toEqual([1, 0]);
});

it('lists under a silence only the removals that it has caused', () => {
  const about = {
    timeMs: toMs,
    action: 'removed',
    cluster: 'wuhan',
    service: 'a',
    instance: 'i',
    by: undefined,
  };
  const reasons = [textOf('reason.policy-over'), textOf('reason.person-approved')];
  expect(reasons.map((reason) => belongsTo(silence(1), { ...about, reason }))).toEqual([
    true,
    false,
  ]);
});
