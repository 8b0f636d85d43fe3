import { expect, it } from 'vitest';
import { managedOf, missing } from '../../proto/status/fleet.fixture.ts';
import { fleetSites } from '../../proto/status/fleet.ts';
import { asAway } from '../../proto/status/site-report.ts';
import { peerOf } from '../../proto/status/state.fixture.ts';
import { hubOf, lineBetween, placesAround } from './reported-map.ts';

it('puts the relay in the middle, and ignores relays that lead nowhere', () => {
  const peers = [peerOf('hub'), peerOf('x', { relay: 'hub' }), peerOf('y', { relay: 'hub' })];
  const through = (relay: string) => ({ peers: [peerOf(relay), peerOf('hub', { relay })] });
  const sites = fleetSites([
    managedOf('a', { peers }),
    managedOf('b', through('a')),
    managedOf('c', through('made-up')),
    asAway(managedOf('hub')),
  ]);
  expect(placesAround(hubOf(sites)!, sites)).toEqual([
    { name: 'a' },
    { name: 'b', relay: 'a' },
    { name: 'c' },
  ]);
});

const hub = managedOf('hub', { peers: [peerOf('a')] });

it.each([
  [
    [hub, managedOf('a')],
    [undefined, true, true],
  ],
  [
    [hub, managedOf('a', missing('hub'))],
    ['silent', true, false],
  ],
  [
    [hub, asAway(managedOf('a'))],
    [undefined, true, true],
  ],
  [
    [asAway(hub), asAway(managedOf('a'))],
    [undefined, false, false],
  ],
])('draws a line only from present reports (case %#)', (managed, expected) => {
  const [middle, ...others] = fleetSites(managed).toSorted((a, b) => b.name.localeCompare(a.name));
  const { tone, arrivesHere, arrivesThere } = lineBetween(middle!, others);
  expect([tone, arrivesHere, arrivesThere]).toEqual(expected);
});
