import { expect, it } from 'vitest';
import type { SyncerAddress } from './addresses.ts';
import { sitePlaces } from './site-places.ts';
import type { Syncer } from './types.ts';

function places(hosts: readonly string[], dialsOut?: boolean, stored: SyncerAddress[] = []) {
  const syncers =
    dialsOut === undefined
      ? []
      : [{ address: '127.0.0.1', info: { cluster: 'b', dialsOut } } as Syncer];
  const directory = {
    hostsOf: () => hosts,
    syncers: () => syncers,
    onEvent: () => () => undefined,
  };
  return sitePlaces(directory, new Map([['b', stored]]));
}

it('takes a site for this machine only by an address that certainly leads to it', () => {
  expect(places(['127.0.0.1'], false).placeOf('b')).toBe('this-machine');
  expect(places(['192.0.2.7'], false).placeOf('b')).toBeUndefined();
  expect(places([], true).placeOf('b')).toBe('edge');
});

it('knows a site that is away by its stored addresses', () => {
  const stored = { node: 'b-1', rpc: '192.168.7.1:30191', tls: false };
  expect(places([], undefined, [stored]).hostsOf('b')).toEqual(['192.168.7.1']);
  const edge = places([], undefined, [{ ...stored, dialsOut: 'there' }]);
  expect([edge.hostsOf('b'), edge.placeOf('b')]).toEqual([[], 'edge']);
});
