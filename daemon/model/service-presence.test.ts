import { expect, it } from 'vitest';
import { foundHere, type OriginCounts } from './service-presence.ts';

const oneCopy = (site: string, network: string): OriginCounts => ({
  site,
  network,
  serviceIds: [],
  registered: 1,
  registeredUp: 1,
  found: 1,
  foundUp: 1,
  outdated: 0,
  unreachable: 0,
  leftOut: 0,
  rule: '',
});

it.each([
  ['well', []],
  ['differs', ['lab']],
  ['private', ['lab', 'plant']],
])('is %s if the copies of %j are in a network that this site does not reach', (health, apart) => {
  const network = '192.168.0.0/16';
  const found = foundHere([oneCopy('lab', network), oneCopy('plant', network)], {
    site: 'hub',
    current: new Set(['hub', 'lab', 'plant']),
    privateNetworks: new Map(apart.map((site) => [site, [network]])),
  });
  expect(found).toEqual({ health, instances: 2, up: 2, kept: 0 });
});
