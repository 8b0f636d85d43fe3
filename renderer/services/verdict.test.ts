import { expect, it } from 'vitest';
import { createTranslator } from '../../proto/text/translate.ts';
import { judgeServices } from './verdict.ts';

const of = (health: string, count: number, names: string[] = [], sites: string[] = []) => ({
  health,
  count,
  names,
  sites,
});
const said = (...healths: ReturnType<typeof of>[]): readonly string[] =>
  Object.values(
    judgeServices(
      healths,
      (site) => (site === 'frankfurt' ? 120_000 : undefined),
      createTranslator('en'),
    ),
  );

it('names the worst in the headline, and a silent site as the cause of the rest', () => {
  expect(
    said(
      of('down', 1, ['refunds']),
      of('unknown', 3, ['a', 'b', 'c'], ['frankfurt']),
      of('well', 159),
    ),
  ).toEqual([
    '1 service has no healthy instance: refunds',
    '3 services run only at frankfurt, which has been silent for 2 min. 159 of 163 services are healthy.',
  ]);
});

it('blames no silence if the site is not silent, or not the only one', () => {
  for (const sites of [['shanghai'], ['frankfurt', 'shanghai']]) {
    expect(said(of('unknown', 5, ['a', 'b', 'c'], sites))).toEqual([
      '5 services have no confirmed instance: a, b, c …',
      '',
    ]);
  }
});

it('mentions services without instances, but not as a problem', () => {
  expect(said(of('empty', 1, ['old']), of('well', 9))).toEqual([
    '9 services are healthy',
    '1 service has no instances: old.',
  ]);
  expect(said(of('well', 9))).toEqual(['All 9 services are healthy', '']);
  expect(said()).toEqual(['No services yet', '']);
});
