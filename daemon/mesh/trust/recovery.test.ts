import { beforeEach, expect, it } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import { ClosedPool } from './closed-pool.ts';
import { newPool } from './enrolment.ts';
import { ownProof, takeProof } from './proof.ts';
import { renameStatements } from './rename.ts';
import { Roster } from './roster.ts';
import { makeSiteKey, type SiteKey } from './site-key.ts';
import { admission, consentText, signStatement } from './statement.ts';
import {
  beginTakeover,
  completeTakeover,
  makeRecoveryKey,
  readSecret,
  type Choices,
  type RecoverySecret,
} from './takeover.ts';

const founded = newPool({ site: 'ops', node: 'ops' }, { isClosed: true, neighbours: [] }, 1);
const ops = founded.key;
/** What the members know, in the order in which they have heard it. */
let roster: Roster;
let nowMs = 1_000;

beforeEach(() => void (roster = new Roster(ops.id, founded.content.statements)));

function admit(by: SiteKey, site: string, more = {}, key = makeSiteKey()): SiteKey {
  const about = { site, node: site, root: key.root, consent: key.sign(consentText(site)) };
  roster.merge([admission(by, { ...about, atMs: ++nowMs, ...more }).signed]);
  return key;
}

function expel(by: SiteKey, { id: root }: Pick<SiteKey, 'id'>, more = {}): void {
  const words = { atMs: ++nowMs, root, known: [...roster.signedBy(root)], removesCopies: false };
  roster.merge([signStatement<'expel'>(by, { kind: 'expel', ...words, ...more }).signed]);
}

function saveFile(owner: SiteKey, atMs = ++nowMs): RecoverySecret {
  const { secret, announcement } = makeRecoveryKey(roster, owner, { upgradeKey: '', atMs });
  roster.merge([announcement]);
  return readSecret(secret);
}

function prepare(file: RecoverySecret, choices: Partial<Choices> = {}, site = 'ops') {
  const key = makeSiteKey();
  const own = beginTakeover(file, roster.texts, key, { site, node: site, atMs: ++nowMs });
  const all = { readmit: [], expel: [], ...choices };
  const { statements, plan } = completeTakeover(own, key, all, nowMs);
  own.merge(statements);
  return { key, plan, own };
}

function takeOver(...args: Parameters<typeof prepare>) {
  const prepared = prepare(...args);
  roster.merge(prepared.own.texts);
  return prepared;
}

function poolOf(key: SiteKey, known: Roster): ClosedPool {
  const content = { ...founded.content, site: known.admissionOf(key.id)?.site ?? '' };
  return new ClosedPool({ content, key, roster: known, file: undefined }, systemClock);
}

const names = (of = roster): string[] => of.siteNames.toSorted();
const limited = { isLimited: true };
const atMachine = { isAtMachine: true };

function expectInCharge(heir: SiteKey, of = roster): void {
  expect(of.rootIds.filter((root) => of.lineageOf(root).has(ops.id))).toEqual([heir.id]);
  expect(of.rights.isLimited(heir.id)).toBe(false);
  expect(of.isClosed).toBe(true);
}

it('gives the heir the name, the grants and the rights of the lost member, and keeps those it has invited', () => {
  const file = saveFile(ops);
  admit(ops, 'edge', limited);
  expect(roster.rootIds).toHaveLength(2);
  const { key, plan } = takeOver(file);
  expectInCharge(key);
  expect(plan.invited).toEqual([{ name: 'edge', limited: true, stays: true }]);
  expect(roster.identities.get('ops')?.firstKey).toBe(ops.id);
  expect([roster.expelled.has(ops.id), roster.expelledSites]).toEqual([true, []]);
  admit(ops, 'late');
  admit(key, 'new');
  expect(names(new Roster(ops.id, roster.texts))).toEqual(['edge', 'new', 'ops']);
});

type Scene = Record<'hub' | 'edge', SiteKey> & { readonly file: RecoverySecret };
const thefts: Record<string, (scene: Scene) => unknown> = {
  'expels the recovery key': ({ file }) => expel(ops, file.key, atMachine),
  'expels itself, and omits all that it has signed': () =>
    expel(ops, ops, { known: [], ...atMachine }),
  'has a puppet expel it': () => expel(admit(ops, 'puppet'), ops, { known: [], ...atMachine }),
  'has a backdated puppet expel it': ({ file }) => {
    const puppet = admit(ops, 'puppet', { atMs: 0 });
    const known = roster.heard.filter(({ signed }) => signed.text !== file.announcement.text);
    expel(puppet, ops, { known: known.map(({ id }) => id), ...atMachine });
  },
  'has the older hub expel it, as its manager': ({ hub }) => expel(hub, ops),
  'takes over with a backdated key of its own': () => takeOver(saveFile(ops, 0)),
  'renames itself': () => {
    const about = { site: 'other', node: 'other', atMs: ++nowMs };
    roster.merge(renameStatements(roster, { old: ops, next: makeSiteKey() }, about));
  },
  'adds a replica': () => admit(ops, 'ops', { isByManager: true }),
  'expels the hub and the edge': ({ hub, edge }) => {
    expel(ops, edge);
    expel(ops, hub, { known: [] });
  },
  'has the hub expel the edge': ({ hub, edge }) => expel(hub, edge),
  'makes the hub look like its successor': ({ hub }) => admit(admit(ops, 'hub'), 'hub', {}, hub),
  'signs as much as the others take': () => {
    const flood = Array.from({ length: 1_000 }, (_, atMs) => ({ kind: 'close', atMs }) as const);
    roster.merge(flood.map((one) => signStatement<'close'>(ops, one).signed));
  },
};

it.each(Object.entries(thefts))('overrules a thief who %s', (_, steal) => {
  const hub = admit(ops, 'hub');
  const file = saveFile(ops);
  const edge = admit(hub, 'edge', limited);
  steal({ hub, edge, file });
  expect(roster.isClosed).toBe(true);
  const atEdge = poolOf(edge, new Roster(ops.id, roster.texts));
  const { key, own } = takeOver(file, { readmit: ['all'] });
  takeProof(atEdge, ownProof(poolOf(key, own)));
  for (const known of [roster, own, atEdge.roster]) {
    expectInCharge(key, known);
    expect([hub, edge].map(({ id }) => known.siteOf(id))).toEqual(['hub', 'edge']);
  }
});

it('keeps out whom the lost member has expelled, unless the operator says otherwise', () => {
  const file = saveFile(ops);
  expel(ops, admit(ops, 'stolen', limited));
  expect(takeOver(file).plan.expelled).toEqual([{ name: 'stolen', returns: false }]);
  expect(names()).toEqual(['ops']);
  expect(() => prepare(file, { readmit: ['stolon'] })).toThrow('stolon');
  takeOver(file, { readmit: ['stolen'] });
  takeOver(file);
  expect(names()).toEqual(['ops', 'stolen']);
});

it('lets nobody whom the thief has left behind expel the heir, or stay', () => {
  const file = saveFile(ops);
  const edge = admit(ops, 'edge', limited);
  const puppet = admit(ops, 'puppet');
  const ofPuppet = saveFile(puppet);
  const { key } = takeOver(file);
  for (const by of [ops, puppet]) expel(by, key, { known: [], ...atMachine });
  expectInCharge(key);
  expect(() => poolOf(puppet, roster).expel('ops', true, undefined, true)).toThrow('recovery file');

  expel(puppet, edge);
  admit(puppet, 'guest');
  const late = prepare(ofPuppet, {}, 'puppet');
  const { key: next } = takeOver(file, { expel: ['puppet'] });
  roster.merge(late.own.texts);
  expectInCharge(next);
  expect(names()).toEqual(['edge', 'ops']);
});

it('replaces an heir that was stolen in turn, and what that has done', () => {
  const file = saveFile(ops);
  admit(ops, 'edge', limited);
  const { key: first } = takeOver(file);
  const ofThief = saveFile(first);
  expel(first, ops, { known: [] });
  expel(first, first, { known: [] });
  const { key } = takeOver(file);
  expectInCharge(key);
  expect(names()).toEqual(['edge', 'ops']);
  expect(() => prepare(ofThief)).toThrow('no longer works');
});

it('takes a later file if the first is lost', () => {
  saveFile(ops);
  const [second, ofThief] = [saveFile(ops), saveFile(ops)];
  takeOver(ofThief);
  expectInCharge(takeOver(second).key);
});

it.each(['before', 'after'])(
  'removes for good a thief with the only recovery key, %s its use, at the machine of an older member',
  (when) => {
    const hub = admit(ops, 'hub');
    const ofThief = saveFile(ops);
    if (when === 'after') takeOver(ofThief);
    const late = prepare(ofThief);
    poolOf(hub, roster).expel('ops', true, undefined, true);
    roster.merge(late.own.texts);
    expect([names(), roster.recoveryKeys]).toEqual([['hub'], []]);
  },
);

it('takes no key from a limited or an expelled member', () => {
  const [edge, gone] = [admit(ops, 'edge', limited), admit(ops, 'gone')];
  expel(ops, gone);
  for (const owner of [edge, gone]) expect(() => prepare(saveFile(owner))).toThrow('no longer');
});

it('reaches a site that has been away since before the file was saved', () => {
  const edge = admit(ops, 'edge', limited);
  const away = poolOf(edge, new Roster(ops.id, roster.texts));
  const { key, own } = takeOver(saveFile(ops));
  takeProof(away, ownProof(poolOf(key, own)));
  expectInCharge(key, away.roster);
  expect(away.roster.recoveryKeys).toHaveLength(1);
});

it('learns the members from their proofs if it has only the file, and then expels the lost one', () => {
  const file = saveFile(ops);
  const edge = poolOf(admit(ops, 'edge', limited), roster);
  const key = makeSiteKey();
  const heir = poolOf(key, beginTakeover(file, [], key, { site: 'ops', node: 'n', atMs: 1 }));
  takeProof(edge, ownProof(heir));
  takeProof(heir, ownProof(edge));
  expect(heir.roster.isTakingOver(key.id)).toBe(true);
  expectInCharge(key);
  heir.finishTakeover();
  expect([names(heir.roster), heir.roster.expelled.has(ops.id)]).toEqual([['edge', 'ops'], true]);
});
