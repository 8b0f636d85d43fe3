import { expect, it } from 'vitest';
import type { SiteLayout, Step } from '../history.ts';
import { threeSites } from '../model/model.fixture.ts';
import { siteOf } from '../model/model.ts';
import { play } from '../operations/index.ts';
import { wrongOffers } from './offers.ts';

const probed = { hasLocalAddresses: true };
const atLima = (name: string, value?: string): Step => ({
  do: name,
  at: 'lima',
  ...(value && { value }),
});

/** Returns the kinds of findings at oslo, if its registry lacks the instances of these pairs of site and service. */
function findings(lima: Partial<SiteLayout>, steps: readonly Step[], ...lacking: string[]) {
  const model = threeSites(lima);
  for (const step of steps) expect(play(model, step)).toBeDefined();
  const found = model.instances
    .filter(
      ({ site, service, state }) => state === 'running' && !lacking.includes(`${site} ${service}`),
    )
    .map(({ service, endpoint, status }) => ({
      service: `default/${service}`,
      endpoint,
      address: endpoint,
      status,
    }));
  const offer = { site: siteOf(model, 'oslo'), registry: 'oslo', found };
  return [...new Set(wrongOffers(model, offer, () => true).map(({ kind }) => kind))];
}

it.each<[string, Partial<SiteLayout>, Step[]]>([
  ['a site without a line', probed, [atLima('cut-off')]],
  ['a silent site that may not be probed', {}, [atLima('cut-off')]],
  ['the private addresses of an edge', { ...probed, network: 'nat' }, []],
])('wants the copies of %s only where nothing is better', (_, lima, steps) => {
  expect(findings(lima, steps, 'lima pay')).toEqual([]);
  expect(findings(lima, steps)).toEqual(['offer:fallback']);
  expect(findings(lima, steps, 'lima pay', 'lima lima-api')).toEqual(['offer:hidden']);
});

it.each<[string, Partial<SiteLayout>, Step[]]>([
  ['a healthy site', {}, []],
  ['a dead syncer whose instances answer', probed, [atLima('kill')]],
  ['a site that has announced its absence', {}, [atLima('leave-for')]],
  ['a site whose line is back', probed, [atLima('cut-off'), atLima('repair')]],
])('wants all copies of %s', (_, lima, steps) => {
  expect(findings(lima, steps)).toEqual([]);
  expect(findings(lima, steps, 'lima pay')).toEqual(['offer:hidden']);
});

it('wants no copy that is down beside one that is up', () => {
  expect(findings({}, [atLima('change-status', 'pay')])).toEqual(['offer:fallback']);
});

it('reports dead addresses in the place of one that works', () => {
  const steps = [
    atLima('cut-off'),
    ...[1, 2].map(() => ({ do: 'deregister', at: 'oslo', value: 'pay' })),
  ];
  expect(findings(probed, steps, 'rome pay')).toEqual(['offer:only-dead']);
});
