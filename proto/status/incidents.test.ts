import { expect, it } from 'vitest';
import { conditionIncident, groupIncidents } from './incidents.ts';
import { conditionOf } from './state.fixture.ts';

it('groups what three sites have for one cause, the most urgent first', () => {
  const conditions = [
    conditionOf('peer-silent', 'a'),
    ...['a', 'b'].map((site) => conditionOf('clock-skew', site)),
    ...['b', 'c'].map((site) => conditionOf('peer-connecting', site)),
    ...['d', 'e', 'f'].map((site) => conditionOf('peer-left', site)),
    ...['x', 'y', 'z'].map((service) => conditionOf('service-down', service)),
  ];
  const incidents = conditions.map((one) =>
    conditionIncident(one, one.code === 'service-down' ? '' : one.subject),
  );
  const subjects = groupIncidents(incidents).map((group) =>
    group.map(({ condition }) => condition?.subject).join(''),
  );
  expect(subjects).toEqual(['abc', 'x', 'y', 'z', 'a', 'b', 'def']);
});
