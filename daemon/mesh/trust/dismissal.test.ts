import { expect, it } from 'vitest';
import { expellableReplicas, expulsions } from './dismissal.ts';
import { newPool } from './enrolment.ts';
import { makeSiteKey, type SiteKey } from './site-key.ts';
import { admission, consentText } from './statement.ts';

function createSite() {
  const start = { isClosed: true, neighbours: [] };
  const { key: ops, roster } = newPool({ site: 'ops', node: 'ops' }, start, 1);
  const admit = (by: SiteKey, node: string, more = {}): SiteKey => {
    const key = makeSiteKey();
    const about = { site: 'hub', node, root: key.root, consent: key.sign(consentText('hub')) };
    roster.merge([admission(by, { ...about, atMs: 2, ...more }).signed]);
    return key;
  };
  const expel = (by: SiteKey, keys: SiteKey[], dismissal: 'replica' | 'replaced' = 'replica') => {
    const terms = { atMs: 3, removesCopies: false, dismissal };
    const roots = keys.map(({ id }) => id);
    roster.merge(expulsions(by, roster, roots, terms).map(({ signed }) => signed));
  };
  const nodes = () =>
    roster.sites
      .at(-1)
      ?.members.map(({ node }) => node)
      .sort();
  const a = admit(ops, 'a');
  return { roster, ops, a, b: admit(a, 'b'), c: admit(a, 'c'), admit, expel, nodes };
}

it('keeps the replicas whose signers have left, and their trust in each other', () => {
  const { roster, a, b, c, admit, expel, nodes } = createSite();
  expel(b, [a]);
  const d = admit(b, 'd');
  expect(nodes()).toEqual(['b', 'c', 'd']);
  expel(c, [b]);
  const e = admit(c, 'e', { isByManager: true });
  expect(nodes()).toEqual(['c', 'd', 'e']);
  for (const { id } of [c, d]) expect(roster.untrustedBy(id)).toEqual([e.id]);
  expect(roster.identities.get('hub')?.firstKey).toBe(a.id);
});

it('lets a replica that has left admit nobody', () => {
  const { a, b, admit, expel, nodes } = createSite();
  expel(b, [a]);
  admit(a, 'thief');
  expect(nodes()).toEqual(['b', 'c']);
});

it('gives the name to nobody else through a replica that has left', () => {
  const { ops, a, b, admit, expel, nodes } = createSite();
  expel(b, [a]);
  const fake = admit(ops, 'fake');
  admit(fake, 'thief');
  expel(ops, [fake]);
  expect(nodes()).toEqual(['b', 'c']);
});

it('frees the name when the remaining replicas go', () => {
  const { ops, a, b, c, admit, expel, nodes } = createSite();
  expel(b, [a]);
  expel(ops, [b, c], 'replaced');
  admit(ops, 'new');
  expect(nodes()).toEqual(['new']);
});

it('keeps the first replica only for version 0.5.0', () => {
  const { roster, a, b } = createSite();
  const expellable = (hasOlder: boolean) =>
    expellableReplicas(roster, b.id, (node) => node === 'a', hasOlder);
  expect([expellable(false), expellable(true)]).toEqual([[a.id], []]);
});
