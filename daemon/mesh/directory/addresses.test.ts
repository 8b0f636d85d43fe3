import { expect, it } from 'vitest';
import {
  updatedNeighbours,
  withOwnHost,
  withPresentNames,
  withReached,
  withSwapped,
} from './addresses.ts';

const at = (site: string, host: string) => ({ site, gossip: `${host}:1`, rpc: `${host}:2` });
const nothing = { neighbours: [], edges: [], expelled: [], own: undefined };

it('keeps a site that is away, and drops the private address of one that dials out', () => {
  const stored = [at('away', 'a'), at('edge', 'b'), at('moved', 'c')];
  const seen = { ...nothing, neighbours: [at('moved', 'd')], edges: ['edge'] };
  expect(updatedNeighbours(stored, seen)).toEqual([at('moved', 'd'), at('away', 'a')]);
});

it('keeps the address of a load balancer beside the announced one, until the site is expelled', () => {
  const stored = withReached([at('hub', 'outer')], { ...at('hub', 'outer'), gossip: 'inner:1' });
  expect(updatedNeighbours(stored, { ...nothing, neighbours: [at('hub', 'inner')] })).toEqual([
    at('hub', 'inner'),
    { ...at('hub', 'outer'), isReached: true },
  ]);
  expect(updatedNeighbours(stored, { ...nothing, expelled: ['hub'] })).toEqual([]);
});

it('keeps the address that an edge has last dialled while that replica is away', () => {
  const [first, second, third] = [at('hub', 'a'), at('hub', 'b'), at('hub', 'c')];
  const edge = { ...nothing, dialsOut: true, lastDialled: ['a:2'] };
  const all = [first, second, third];
  expect(updatedNeighbours(all, { ...edge, neighbours: all })).toEqual(all);
  expect(updatedNeighbours(all, { ...edge, neighbours: [second] })).toEqual([second, first]);
  const moved = { ...edge, neighbours: [second], lastDialled: ['b:2'] };
  expect(updatedNeighbours(all, moved)).toEqual([second]);
});

it('keeps the address of a renamed site under its present name, but not that of a site that has moved', () => {
  const renames = [
    { former: 'hub', present: 'hub-2' },
    { former: 'old', present: 'new' },
  ];
  const roster = { renames, isFormerName: (name: string) => name === 'hub' };
  const stored = withPresentNames([at('hub', 'a'), at('old', 'b')], roster);
  const seen = { ...nothing, expelled: ['hub', 'old'] };
  expect(updatedNeighbours(stored, seen)).toEqual([at('hub-2', 'a')]);
});

it('looks at our former address for the site whose address we have got, also after a start without network', () => {
  const own = ['a', '127.0.0.1', 'b', 'b'].reduce(withOwnHost, undefined);
  const missing = [at('hub', 'b'), at('away', 'c')];
  const once = withSwapped([], missing, own);
  expect(once).toEqual([at('hub', 'a')]);
  expect(withSwapped(once, missing, own)).toEqual(once);
  expect(withSwapped([], missing, { host: 'b' })).toEqual([]);
});
