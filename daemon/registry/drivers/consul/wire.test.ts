import { expect, it } from 'vitest';
import { decodeInstances, decodeNames } from './wire.ts';

it('reads the same tags in another order as no change, because Consul sorts them at random', () => {
  const tags = ['traefik.enable=true', 'blue', 'v2'];
  const turned = decodeNames({ web: [...tags].reverse(), api: [] });
  expect(decodeNames({ web: tags, api: [] })).toEqual(turned);
  expect(decodeNames({ web: ['blue'], api: [] })).not.toEqual(turned);
});

it('reads the addresses for other datacenters, if this one translates them', () => {
  const wan = { Address: '203.0.113.1', Port: 8080 };
  const node = { Node: 'host', Address: '10.0.0.1', TaggedAddresses: { wan: '203.0.113.9' } };
  const web = { ID: 'web', Service: 'web', Port: 80 };
  const answer = [
    { Node: node, Service: { ...web, Address: '10.0.0.2', TaggedAddresses: { wan } } },
    { Node: node, Service: { ...web, Address: '' } },
    { Node: node, Service: { ...web, Address: '10.0.0.3', TaggedAddresses: null } },
  ];
  const placesIn = (translated: boolean) =>
    decodeInstances(answer, translated).map(({ address, port }) => `${address}:${port}`);
  expect(placesIn(false)).toEqual(['10.0.0.2:80', ':80', '10.0.0.3:80']);
  expect(placesIn(true)).toEqual(['203.0.113.1:8080', '203.0.113.9:80', '10.0.0.3:80']);
});
