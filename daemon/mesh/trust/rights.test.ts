import fc from 'fast-check';
import { expect, it } from 'vitest';
import { renameStatements } from './rename.ts';
import { Roster } from './roster.ts';
import { makeSiteKey, type SiteKey } from './site-key.ts';
import {
  admission,
  consentText,
  replicaText,
  signStatement,
  successionText,
  type SignedText,
} from './statement.ts';

const [hub, edge, lab, labReplica, next] = [
  makeSiteKey(),
  makeSiteKey(),
  makeSiteKey(),
  makeSiteKey(),
  makeSiteKey(),
];

function admit(by: SiteKey, who: SiteKey, site: string, more: object = {}): SignedText {
  const consent = who.sign(consentText(site));
  return admission(by, { site, node: site, root: who.root, atMs: 1, consent, ...more }).signed;
}
const replica = (by: SiteKey, who: SiteKey, site: string) =>
  admit(by, who, site, { replicaConsent: who.sign(replicaText(by.id)) });
const successor = (by: SiteKey, who: SiteKey, site: string) =>
  admit(by, who, site, { succession: who.sign(successionText(by.id)) });
const expel = (by: SiteKey, { id: root }: SiteKey) =>
  signStatement<'expel'>(by, { kind: 'expel', atMs: 1, root, known: [], removesCopies: true })
    .signed;

const founding = [
  admit(hub, hub, 'hub'),
  admit(hub, edge, 'edge', { isLimited: true }),
  admit(hub, lab, 'lab', { isLimited: true }),
  replica(lab, labReplica, 'lab'),
];
const renaming = renameStatements(
  new Roster(hub.id, founding),
  { old: lab, next },
  { site: 'new', node: 'new', atMs: 2 },
);
/** One name for each root; a star marks a limited one. */
const unchanged = 'edge* hub lab* lab*';

it.each<[string, readonly SignedText[], string]>([
  ['cannot admit a site', [admit(edge, next, 'new')], unchanged],
  ['cannot call another site its replica', [replica(edge, next, 'new')], unchanged],
  ['cannot expel', [expel(edge, hub), expel(edge, lab), expel(labReplica, hub)], unchanged],
  ['cannot lift its own limit', [admit(edge, edge, 'edge'), expel(edge, hub)], unchanged],
  [
    'cannot answer its expulsion with another',
    [expel(hub, edge), expel(edge, hub)],
    'hub lab* lab*',
  ],
  [
    'gains nothing by claiming the name and the keys of another site',
    [
      successor(edge, next, 'lab'),
      admit(next, labReplica, 'lab'),
      expel(next, labReplica),
      expel(next, lab),
    ],
    unchanged,
  ],
  ['admits a limited replica', [replica(edge, next, 'edge')], `edge* ${unchanged}`],
  [
    'admits a limited successor',
    [successor(edge, next, 'new'), expel(next, hub)],
    `${unchanged} new*`,
  ],
  ['cancels a move', [successor(edge, next, 'new'), expel(edge, next)], unchanged],
  ['stays limited under a new name', renaming, 'edge* hub new*'],
])('a limited member %s, in any order of arrival', (_, statements, expected) => {
  const orders = fc.shuffledSubarray([...statements], { minLength: statements.length });
  fc.assert(
    fc.property(orders, (texts) => {
      const roster = new Roster(hub.id, [...founding, ...texts]);
      const members = roster.rootIds.map(
        (root) => `${roster.siteOf(root)}${roster.rights.isLimited(root) ? '*' : ''}`,
      );
      expect(members.sort().join(' ')).toBe(expected);
    }),
    { numRuns: 5 },
  );
});
