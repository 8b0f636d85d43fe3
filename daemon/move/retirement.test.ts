import { expect, it } from 'vitest';
import type { Move } from '../model/move.ts';
import type { RetirementFacts } from '../sync/views/ended-moves.ts';
import { assessRetirement } from './retirement.ts';

type Peer = RetirementFacts['peers'][number];

const running: Move = { from: 'old', to: 'new' };
const finished: Move = { ...running, retired: 'old' };
const peer = (site: string, link: Peer['link'], move?: Move): Peer => ({
  cluster: site,
  link,
  move,
  isWhole: true,
  copies: 1,
  paused: false,
});

it.each<[string, Peer[], string[]]>([
  [
    'the new site says so',
    [peer('old', 'silent', running), peer('new', 'connected', finished)],
    ['old'],
  ],
  [
    'it is paused',
    [{ ...peer('old', 'silent', running), paused: true }, peer('new', 'connected', finished)],
    [],
  ],
  ['it never named the move', [peer('old', 'silent'), peer('new', 'connected', finished)], []],
  [
    'it named another move',
    [peer('old', 'silent', { from: 'old', to: 'other' }), peer('new', 'connected', finished)],
    [],
  ],
  [
    'it has no copies to lose',
    [{ ...peer('old', 'silent'), copies: 0 }, peer('new', 'connected', finished)],
    ['old'],
  ],
  ['it has left with these words', [peer('old', 'left', finished)], ['old']],
  ['it is connected', [peer('old', 'connected', running), peer('new', 'connected', finished)], []],
  ['the move goes on', [peer('old', 'left', running), peer('new', 'connected', running)], []],
  [
    'only a silent site has said so',
    [peer('old', 'silent', running), peer('new', 'silent', finished)],
    [],
  ],
  [
    'only a third site says so',
    [peer('old', 'silent', running), peer('other', 'connected', finished)],
    [],
  ],
  ['it was never known here', [peer('new', 'connected', finished)], []],
])('decides about the old site at a third one if %s', (_, peers, close) => {
  expect(assessRetirement({ cluster: 'far', peers })).toEqual({
    close,
    leaves: false,
    move: undefined,
  });
});

it('lets the retired site leave', () => {
  const peers = [peer('new', 'connected')];
  expect(assessRetirement({ cluster: 'old', move: finished, peers })).toEqual({
    close: [],
    leaves: true,
    move: finished,
  });
});

it('ends the move at the new site, and forgets it once the old name is in use again', () => {
  const at = (move: Move, old: Peer) =>
    assessRetirement({ cluster: 'new', move, peers: [old] }).move;
  expect(at(running, peer('old', 'left', finished))).toEqual(finished);
  expect(at(finished, peer('old', 'connected', finished))).toBe(finished);
  expect(at(finished, peer('old', 'connected'))).toBeUndefined();
});

it('takes the word of a successor at a site that has missed the whole move', () => {
  const peers = [peer('old', 'silent'), peer('new', 'connected', finished)];
  expect(assessRetirement({ cluster: 'far', peers }, () => ['new']).close).toEqual(['old']);
});
