import { expect, it } from 'vitest';
import { setupWith } from './security-mode.fixture.ts';

it.each([
  ['nothing but its registry', 'local', {}, undefined],
  [
    'a name and a page of its own',
    'local',
    { 'cluster-name': 'a', 'ui-addr': '127.0.0.1:1' },
    undefined,
  ],
  ['an address to listen at', 'open', { 'bind-addr': '10.0.0.10:30190' }, undefined],
  ['somebody to join', 'open', { 'join-addr': '10.0.0.11:30190' }, undefined],
  ['a key', 'open', { encrypt: 'AAAAAAAAAAAAAAAAAAAAAA==' }, undefined],
  ['replicas', 'open', { mode: 'cluster' }, undefined],
  ['a key of a closed pool, and no list of members', 'waiting', {}, 'pool.key'],
  ['a data directory that has been in a pool', 'open', {}, 'gossip.snapshot'],
  [
    'membership of a closed pool, and addresses',
    'closed',
    { 'bind-addr': '10.0.0.10:1' },
    'pool.json',
  ],
])('a syncer with %s is %s', async (_, mode, flags, found) => {
  const setup = await setupWith(flags, found);
  expect(setup.mode).toBe(mode);
  const { host } = setup.listen({ host: '0.0.0.0', port: 30_190 });
  expect(host).toBe(mode === 'local' ? '127.0.0.1' : '0.0.0.0');
});
