import { expect, it } from 'vitest';
import { withInfo } from '../../mesh/directory/members.ts';
import { writeTags } from '../../mesh/directory/tags.ts';
import { assess } from './assess.ts';
import { input, nowMs, peer } from './input.fixture.ts';
import type { HealthInput } from './input.ts';

const pool = { standing: 'closed', sites: ['shanghai'], expelled: ['stolen'], expelledBy: '' };
const found = (facts: HealthInput): readonly string[] =>
  assess(facts).map(({ code, severity, subject }) => `${severity} ${code} ${subject}`);

it('tells a renamed site that its name is refused, not that the others are silent', () => {
  const facts = input({ peers: [peer({ link: 'silent' })] }, { pool, poolSite: 'former' });
  expect(found(facts)).toEqual(['error name-refused former']);
});

it('tells the other sites too, but not of one that has just joined or was expelled', () => {
  const member = (site: string, sinceMs: number) =>
    withInfo({
      name: site,
      address: '10.0.0.1',
      port: 1,
      status: 'alive',
      roundTripMs: 1,
      sinceMs,
      tags: writeTags({
        cluster: site,
        registry: '',
        rpcPort: 2,
        tls: true,
        clusterPort: 0,
        api: 1,
        version: '0.6.0',
      }),
    });
  const members = [
    member('shanghai', 0),
    member('renamed', 0),
    member('stolen', 0),
    member('new', nowMs),
  ];
  expect(found(input({}, { pool, members }))).toEqual(['error peer-name-refused renamed']);
});
