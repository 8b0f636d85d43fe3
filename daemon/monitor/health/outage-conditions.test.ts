import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import type { Outage } from '../../model/outage.ts';
import { parseServiceKey } from '../../model/service.ts';
import { assess } from './assess.ts';
import { english, input, nowMs, peer } from './input.fixture.ts';
import type { HealthInput } from './input.ts';

function outage(name: string, instances = 0): Outage {
  const id = `default|default||shop|${name}`;
  return { id, key: parseServiceKey(id), instances, site: 'beijing', sinceMs: nowMs };
}

const codesOf = (given: HealthInput) => assess(given).map(({ code }) => code);
const stopped = { link: 'left', sinceMs: nowMs - 300_000 } as const;

it('warns of a long stop, and of a service with no healthy instance', () => {
  const given = input({ peers: [peer(stopped)] }, { outages: [outage('orders')] });
  expect(codesOf(given)).toEqual(['peer-stopped', 'service-down']);
});

it.each([
  [{ sinceMs: nowMs - 60_000 }, 'peer-left'],
  [{ awayUntilMs: nowMs + 60_000 }, 'peer-away'],
  [{ move: { from: 'shanghai', to: 'new', retired: 'shanghai' } }, 'peer-left'],
])('does not warn of a stop that is short, announced or the end of a move: %o', (more, code) => {
  expect(codesOf(input({ peers: [peer({ ...stopped, ...more })] }))).toEqual([code]);
});

it('names services with their time, and counts those beyond twenty', () => {
  const many = Array.from({ length: 30 }, (_, at) => outage(`job-${at}`));
  const outages = [outage('refunds', 3), outage('a¦!b'), ...many];
  const texts = assess(input({}, { outages })).map(({ text }) =>
    renderText(text, english, nowMs).replace(/\d\d:\d\d/, 'T'),
  );
  expect(texts).toHaveLength(21);
  expect(texts).toContain('shop/refunds: 0 of 3 up since T.');
  expect(texts).toContain('shop/a|b: no instance since T.');
  expect(texts).toContain(
    '12 more services have no healthy instance, most recently job-29 since T.',
  );
});
