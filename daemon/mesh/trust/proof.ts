// How a member proves its admission to one that has missed it, because that one was away or is restored from a backup.
// Statements are signed, so it does not matter who brings them.

import type { ClosedPool } from './closed-pool.ts';
import type { Roster } from './roster.ts';
import type { Root, RootId } from './site-key.ts';
import {
  isGenuine,
  readStatement,
  type Expulsion,
  type SignedText,
  type Statement,
} from './statement.ts';

/** Of the new statements from one unproven source. Each costs three checks of a signature. The rest comes next time. */
const maxStatements = 32;
/** The headers of an answer have little room. */
const maxInTrailer = 4;

/** Returns our admission, which comes first, and what it rests on. */
export function ownProof({ roster, root }: ClosedPool): SignedText[] {
  const proof = new Set<Statement>();
  const add = (statement: Statement | undefined): void => {
    if (statement === undefined || proof.has(statement)) return;
    proof.add(statement);
    if (statement.by !== roster.founder) add(roster.admissionOf(statement.by));
    if (statement.kind !== 'admit') return;
    add(roster.recoveryKeys.find(({ id }) => id === statement.by)?.announcement);
    // A name is only free once its earlier owner is known to be expelled, and a rename ends the signer's name.
    const names = [statement.site, statement.isRename && roster.admissionOf(statement.by)?.site];
    for (const [earlier, expulsion] of roster.expelled) {
      if (names.includes(roster.admissionOf(earlier)?.site ?? '')) add(expulsion);
    }
  };
  add(roster.admissionOf(root));
  return [...proof].slice(0, maxStatements).map(({ signed }) => signed);
}

/**
 * Returns an expulsion, which comes first, and the admissions that lead to its signer. The expelled member hears no news,
 * and so may not know that signer: a lost workstation has never seen its heir.
 */
export function expulsionProof(roster: Roster, expulsion: Expulsion): SignedText[] {
  const proof = new Set<Statement>([expulsion]);
  for (const { by } of proof) {
    const admitted = roster.admissionOf(by);
    if (admitted !== undefined && by !== expulsion.root && proof.size < maxInTrailer)
      proof.add(admitted);
  }
  return [...proof].map(({ signed }) => signed);
}

/**
 * Takes in the statements that go back to a present member, who could have told us itself, or to a recovery key. An expelled
 * member could not.
 */
export function takeProof(pool: ClosedPool, texts: readonly SignedText[]): void {
  const { roster } = pool;
  const known = new Set(roster.texts.map(({ text }) => text));
  const { recoveryKeys } = roster;
  // A takeover comes first, because the rest may only count with it.
  const rank = ({ text }: SignedText) => (recoveryKeys.some(({ id }) => text.includes(id)) ? 0 : 1);
  const fresh = texts
    .filter(({ text }) => !known.has(text))
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, maxStatements)
    .flatMap((text) => readStatement(text) ?? []);
  const bySigner = Map.groupBy(fresh, ({ by }) => by);
  const signers = new Map<RootId, Root>();
  for (const { admits } of roster.sites.flatMap(({ members }) => members)) {
    if (admits !== undefined) signers.set(admits.id, admits);
  }
  const statements: SignedText[] = [];
  for (const { id, announcement } of recoveryKeys) {
    const admission = bySigner.get(announcement.by)?.find(({ admits }) => admits?.id === id);
    const root = roster.rootOf(id) ?? admission?.admits;
    if (admission !== undefined) statements.push(admission.signed);
    if (root !== undefined) signers.set(id, root);
  }
  // An heir that has only its file learns from the others whom the lost member has admitted.
  for (const id of roster.isTakingOver(pool.root) ? roster.lost : []) {
    const root = roster.rootOf(id);
    if (root !== undefined) signers.set(id, root);
  }
  // The loop also visits the signers that it adds.
  for (const signer of signers.values()) {
    for (const statement of bySigner.get(signer.id) ?? []) {
      if (!isGenuine(statement, signer)) continue;
      const { admits, signed } = statement;
      statements.push(signed);
      if (admits !== undefined && !roster.expelled.has(admits.id)) signers.set(admits.id, admits);
    }
  }
  // All at once, so that no statement counts for a moment which another one voids.
  pool.learn({ statements, keys: [] });
}
