import { expect, it } from 'vitest';
import { fixtureBackend } from './backend.fixture.ts';
import { finish } from '../../support/steps.ts';
import { compareSites } from './difference-list.ts';
import { peerStatus, syncStatus } from './samples.fixture.ts';

it.each([
  ['is complete', { isWhole: true }, 'equal', undefined],
  ['is being read again', { isWhole: false }, 'unknown', 'reason.not-compared'],
  [
    'has grown too large',
    { isWhole: false, excess: { records: 9, room: 5 } },
    'unknown',
    'reason.peer-too-large',
  ],
])('compares a site that was equal before, and whose export %s', (_, facts, state, reason) => {
  const backend = fixtureBackend('/tmp', {
    engine: { status: () => syncStatus({ peers: [peerStatus(facts)] }), differences: () => [] },
  });
  const request = { cluster: '', except: [], limit: 10 };
  const [site] = finish(compareSites(backend, request)).sites;
  expect([site?.state, site?.reason?.key]).toEqual([state, reason]);
});
