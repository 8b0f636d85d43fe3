import fc from 'fast-check';
import { expect, it } from 'vitest';
import { renameStatements } from './rename.ts';
import { Roster } from './roster.ts';
import { makeSiteKey, type SiteKey } from './site-key.ts';
import {
  admission,
  consentText,
  signStatement,
  successionText,
  type SignedText,
  type Statement,
} from './statement.ts';

const keys = Array.from({ length: 6 }, makeSiteKey);
const [a, b, c, d, e] = keys as [SiteKey, SiteKey, SiteKey, SiteKey, SiteKey];
let nowMs = 0;

function admit(by: SiteKey, who: SiteKey, site: string, succession?: string): Statement {
  const root = who.root.toString('base64');
  const consent = who.sign(consentText(site));
  return signStatement<'admit'>(by, {
    kind: 'admit',
    atMs: ++nowMs,
    site,
    node: site,
    root,
    consent,
    succession,
  });
}

/** `known` has the statements of the expelled root that the speaker knows. */
function expel(by: SiteKey, who: SiteKey, known: readonly Statement[] = []): Statement {
  const ids = known.filter((one) => one.by === who.id).map(({ id }) => id);
  const words = { kind: 'expel', atMs: ++nowMs, root: who.id, known: ids, removesCopies: false };
  return signStatement<'expel'>(by, words as Parameters<typeof signStatement<'expel'>>[1]);
}

const texts = (statements: readonly Statement[]): SignedText[] =>
  statements.map(({ signed }) => signed);
const names = (statements: readonly Statement[]): string[] =>
  new Roster(a.id, texts(statements)).sites.map(({ name }) => name).sort();

const founding = [admit(a, a, 'a'), admit(a, b, 'b'), admit(b, c, 'c')];

it('admits roots that members have admitted, back to the founder', () => {
  expect(names(founding)).toEqual(['a', 'b', 'c']);
  expect(names([admit(a, a, 'a'), admit(d, c, 'c'), admit(e, e, 'e')])).toEqual(['a']);
});

it('trusts a replica that a manager has invited only for who names its invitation', () => {
  const invited = (by: SiteKey, who: SiteKey, invitation: string) =>
    admission(by, {
      site: 'b',
      node: invitation,
      root: who.root,
      atMs: ++nowMs,
      consent: who.sign(consentText('b')),
      invitation,
      isByManager: true,
    });
  const replicas = [invited(b, d, 'aaaaaaaa00'), invited(d, e, 'bbbbbbbb00')];
  const roster = new Roster(a.id, texts([...founding, ...replicas]));
  const untrusted = (...ids: string[]) => new Set(roster.untrustedBy(b.id, ids));
  expect(untrusted()).toEqual(new Set([d.id, e.id]));
  expect(untrusted('aaaaaaaa')).toEqual(new Set([e.id]));
  // A replica of another manager could give any machine our invitation.
  expect(untrusted('bbbbbbbb')).toEqual(new Set([d.id, e.id]));
  expect(untrusted('aaaaaaaa', 'bbbbbbbb')).toEqual(new Set());
});

it('passes a grant on to replicas and successors, but not to guests, namesakes or expelled keys', () => {
  const heirs = (statements: Statement[]) => {
    const roster = new Roster(a.id, texts(statements));
    return keys.filter(({ id }) => roster.lineageOf(id).has(b.id)).map(({ id }) => id);
  };
  const successor = admit(b, d, 'd', d.sign(successionText(b.id)));
  const expelled = [...founding, expel(a, b, founding)];
  expect(heirs([...founding, admit(b, d, 'b'), admit(a, e, 'b')])).toEqual([b.id, d.id]);
  expect(heirs([...founding, successor, expel(a, b, [successor])])).toEqual([d.id]);
  expect(heirs([...expelled, admit(a, d, 'b')])).toEqual([]);
  // The stolen key appoints a member after its expulsion.
  expect(heirs([...expelled, admit(a, d, 'd'), successor])).toEqual([]);
});

it('knows a successor by the signatures of both sites, also after the expulsion of the old one', () => {
  const appoint = (by: SiteKey, who: SiteKey, site: string) =>
    admit(by, who, site, who.sign(successionText(by.id)));
  const known = (statements: Statement[]) =>
    Object.fromEntries(new Roster(a.id, texts(statements)).successions());
  const moved = [...founding, appoint(b, c, 'c'), appoint(c, d, 'd')];
  expect(known(founding)).toEqual({});
  expect(known([...moved, expel(a, b, moved), expel(a, c, moved)])).toEqual({ d: ['c', 'b'] });
  expect(() => admit(a, c, 'c', c.sign(successionText(b.id)))).toThrow('no statement');
  // The signer only calls itself `a`.
  expect(known([...founding, admit(b, e, 'a'), appoint(e, b, 'b')])).toEqual({});
});

it('a site keeps its identity through replicas and renames, and another key under its name has its own', () => {
  const roster = new Roster(a.id, texts([admit(a, a, 'a'), admit(a, b, 'b'), admit(b, c, 'b')]));
  const identity = { firstKey: b.id, firstName: 'b', renamedFrom: [] };
  expect(roster.identities.get('b')).toEqual(identity);

  roster.merge(renameStatements(roster, { old: c, next: d }, { site: 'd', node: 'b', atMs: 1 }));
  expect(roster.siteNames).toEqual(['a', 'd']);
  expect(roster.identities.get('d')).toEqual({ ...identity, renamedFrom: ['b'] });
  expect(roster.identities.has('b')).toBe(false);

  // The first of these is signed by an expelled key.
  roster.merge(texts([admit(b, e, 'b'), admit(a, e, 'b')]));
  expect(roster.identities.get('b')?.firstKey).toBe(e.id);
  expect(roster.identities.get('d')).toEqual(identity);
});

it('a renamed site keeps its former names when it joins again with a new key', () => {
  const roster = new Roster(a.id, texts([admit(a, a, 'a'), admit(a, b, 'b')]));
  const renamed = renameStatements(roster, { old: b, next: d }, { site: 'd', node: 'b', atMs: 1 });
  roster.merge(renamed);
  const known = [...roster.signedBy(d.id)];
  const expulsion = signStatement<'expel'>(a, {
    kind: 'expel',
    atMs: 2,
    root: d.id,
    removesCopies: false,
    known,
  });
  roster.merge(texts([expulsion, admit(a, e, 'd')]));
  expect(roster.identities.get('d')).toEqual({
    firstKey: e.id,
    earlierKey: b.id,
    firstName: 'b',
    renamedFrom: ['b'],
  });
});

it('a site does not escape its expulsion by a rename', () => {
  const about = { site: 'd', node: 'b', atMs: 1 };
  const roster = new Roster(a.id, texts(founding));
  const renamed = renameStatements(roster, { old: b, next: d }, about);
  roster.merge([...renamed, expel(a, b, founding).signed]);
  expect(roster.siteNames).toEqual(['a', 'c']);
});

it('an expulsion wins, and later statements of the expelled root do not count', () => {
  const out = expel(a, b, founding);
  const afterwards = [admit(b, d, 'd'), expel(b, c), admit(b, b, 'b')];
  // Even with an earlier date.
  nowMs = -1_000;
  const backdated = [admit(b, e, 'e'), expel(b, c)];
  expect(names([...founding, out, ...afterwards, ...backdated])).toEqual(['a', 'c']);
  expect(names([...founding, out, admit(a, b, 'b')])).toEqual(['a', 'c']);
});

it('two that expel each other are both out, and expel nobody else', () => {
  const before = [...founding, admit(a, d, 'd')];
  const all = [...before, expel(a, b, before), expel(b, a, before), expel(b, d)];
  expect(names(all)).toEqual(['c', 'd']);
  // After an expulsion by another member, the statements of `b` no longer count.
  expect(names([...all, expel(d, b, before)])).toEqual(['a', 'c', 'd']);
});

it('a name belongs to the root that had it first, and to those that this root admits', () => {
  const roster = new Roster(a.id, texts([...founding, admit(b, d, 'c'), admit(c, e, 'c')]));
  expect([c, d, e].map(({ id }) => roster.siteOf(id))).toEqual(['c', undefined, 'c']);
  expect(roster.rootsOf('c')).toHaveLength(2);
  // It is free for another machine when the old ones are out.
  roster.merge(texts([expel(a, c, founding), expel(a, e)]));
  expect(roster.siteOf(d.id)).toBe('c');
});

it('nobody can give a root another name, or take its name away', () => {
  const root = c.root.toString('base64');
  const consent = b.sign(consentText('mine'));
  const words = { kind: 'admit', atMs: 1, site: 'mine', node: 'x', root, consent } as const;
  expect(() => signStatement<'admit'>(b, words)).toThrow(/no statement/);
  // A second admission by another member does not change the site of a replica.
  const roster = new Roster(a.id, texts([...founding, admit(c, d, 'c'), admit(b, d, 'c')]));
  expect(roster.siteOf(d.id)).toBe('c');
});

it('accepts nothing that its signer has not signed', () => {
  const [text] = texts([admit(a, d, 'd')]);
  const signed = { text: text?.text ?? '', signature: admit(b, d, 'd').signed.signature };
  expect(names(founding)).toEqual(['a', 'b', 'c']);
  const roster = new Roster(a.id, texts(founding));
  expect(roster.merge([signed, { text: '{}', signature: '' }])).toEqual([]);
});

it('has the same result for statements in any order and any portions', () => {
  const pick = fc.nat(keys.length - 1);
  const act = fc.record({ by: pick, who: pick, isOut: fc.boolean(), knows: fc.boolean() });
  fc.assert(
    fc.property(fc.array(act, { maxLength: 12 }), fc.infiniteStream(fc.nat(999)), (acts, dice) => {
      const said: Statement[] = [admit(a, a, '0')];
      for (const { by, who, isOut, knows } of acts) {
        const [speaker, target] = [keys[by] ?? a, keys[who] ?? a];
        said.push(
          isOut ? expel(speaker, target, knows ? said : []) : admit(speaker, target, String(who)),
        );
      }
      const view = (roster: Roster): unknown => [
        roster.sites.map(({ name }) => name).sort(),
        [...roster.expelled.keys()].sort(),
      ];
      const whole = new Roster(a.id, texts(said));
      const shuffled = said
        .map((one) => ({ one, at: dice.next().value as number }))
        .sort((left, right) => left.at - right.at)
        .map(({ one }) => one);
      const other = new Roster(a.id);
      // Statements are refused until their speaker is known, so all are merged again at the end.
      for (let from = 0; from < shuffled.length; from += 3) {
        other.merge(texts(shuffled.slice(from, from + 3)));
      }
      other.merge(texts(shuffled));
      expect(view(other)).toEqual(view(whole));
      for (const out of whole.expelled.keys()) expect(whole.siteOf(out)).toBeUndefined();
    }),
    { numRuns: 40 },
  );
});

it('lets only a member itself change whether it is a workstation, and its latest word counts', () => {
  const declare = (by: SiteKey, isWorkstation: boolean): Statement =>
    admission(by, {
      site: 'c',
      node: 'c',
      root: c.root,
      consent: c.sign(consentText('c')),
      atMs: ++nowMs,
      isWorkstation,
    });
  const after = (...more: Statement[]) =>
    new Roster(a.id, texts([...founding, ...more])).workstations;
  const [on, off] = [declare(c, true), declare(c, false)];
  expect(after(on)).toEqual(['c']);
  expect(after(on, off)).toEqual([]);
  expect(after(off, on)).toEqual([]);
  expect(after(declare(b, true))).toEqual([]);
  expect(after(on, expel(a, c, [on]))).toEqual([]);
  expect(new Roster(a.id, texts([admit(a, a, 'a'), declare(a, true)])).workstations).toEqual(['c']);
});
