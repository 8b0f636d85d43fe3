import { expect, it } from 'vitest';
import { groupByCause } from './causes.ts';
import { conditionOf, peerOf } from './state.fixture.ts';

it('groups what three sites have for one cause, and keeps the order', () => {
  const conditions = [
    conditionOf('peer-silent', 'a'),
    ...['a', 'b'].map((site) => conditionOf('clock-skew', site)),
    ...['b', 'c'].map((site) => conditionOf('peer-connecting', site)),
    ...['d', 'e', 'f'].map((site) => conditionOf('peer-left', site)),
    ...['x', 'y', 'z'].map((service) => conditionOf('service-down', service)),
  ];
  const peers = ['a', 'b', 'c', 'd', 'e', 'f'].map((site) => peerOf(site));
  const subjects = groupByCause(conditions, peers).map((group) =>
    group.map(({ subject }) => subject).join(''),
  );
  expect(subjects).toEqual(['abc', 'a', 'b', 'def', 'x', 'y', 'z']);
});
