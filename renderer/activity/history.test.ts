import { expect, it } from 'vitest';
import { Incident } from '../../proto/gen/syncer/control/v1/control.ts';
import { groupHistory } from '../../proto/status/incidents.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { countRecent, describeGroup } from './incident-words.ts';

const past = (kind: string, cluster: string, second: number) =>
  Incident.fromPartial({ kind, cluster, fromMs: second * 1_000, toMs: 1e6, lastMs: 1e6 });
const t = createTranslator('en');

it('makes one incident of sites that stop together, but not of one that stops later', () => {
  const stops = [1, 2, 30, 500].map((second) => past('away', `lab-${second}`, second));
  expect(describeGroup(groupHistory(stops)[0]!, t, 1e6)).toMatchObject({
    title: '3 sites were stopped',
    detail: 'lab-1, lab-2, lab-30.',
  });
  expect(countRecent(stops, 1e6)).toBe(2);
});

it('makes one warning of a run of changes of leader', () => {
  const groups = groupHistory([0, 100, 200, 300].map((second) => past('leader', '', second)));
  expect(groups.map((group) => describeGroup(group, t, 1e6))).toMatchObject([
    { tone: 'warn', title: 'The leader changed 4 times' },
  ]);
});

it('makes one incident of a hub and the sites that fell silent behind it', () => {
  const incidents = [past('silent', 'lab-1', 9), past('away', 'hub', 10), past('silent', 'b', 9)];
  const sites = ['lab-1', 'hub', 'b'].map((name) => ({
    name,
    relay: name === 'lab-1' ? 'hub' : undefined,
  }));
  const groups = groupHistory(incidents, sites);
  expect(groups.map((group) => group.map(({ cluster }) => cluster))).toEqual([
    ['hub', 'lab-1'],
    ['b'],
  ]);
  expect(describeGroup(groups[0]!, t, 1e6).detail).toBe('Cut off with it: lab-1.');
});
