// Works out who belongs to the pool from all statements. A pure function of a set: the order in which they arrived
// makes no difference.

import { Rights } from './rights.ts';
import type { RootId } from './site-key.ts';
import type { Admission, Expulsion, Statement } from './statement.ts';

export interface MemberList {
  /** All that count, of roots that were not expelled. One root may have several. */
  readonly admissions: readonly Admission[];
  readonly expelled: ReadonlyMap<RootId, Expulsion>;
  /** The statements that count, also those about roots that were expelled later. */
  readonly counted: readonly Statement[];
  readonly rights: Omit<Rights, 'add'>;
  /** Whether a member has closed the pool. */
  readonly isClosed: boolean;
}

type Counting = Pick<MemberList, 'counted' | 'rights'>;

/**
 * A statement counts if its signer has the right to it, in a chain back to the founder, and if no valid expulsion of the
 * signer excludes it. An expelled root cannot void its own expulsion. If expulsions void each other in a circle, all
 * of them count: in doubt, a member is out. The `given` admissions count in any case, and without a limit.
 */
export function evaluateStatements(
  founder: RootId,
  heard: readonly Statement[],
  given: readonly Admission[] = [],
): MemberList {
  let possible = heard;
  let certain: Counting;
  for (;;) {
    certain = counting(founder, heard, given, expulsionsOf(possible));
    const next = counting(founder, heard, given, expulsionsOf(certain.counted)).counted;
    if (next.length === possible.length) break;
    possible = next;
  }
  const expelled = new Map(expulsionsOf(possible).map((one) => [one.root, one]));
  const admissions = certain.counted
    .filter((one) => one.kind === 'admit')
    .filter(({ admits }) => admits !== undefined && !expelled.has(admits.id));
  const closes = ({ counted }: Counting): boolean => counted.some(({ kind }) => kind === 'close');
  return {
    admissions,
    expelled,
    ...certain,
    // No expulsion opens the pool again.
    isClosed: closes(certain) || closes(counting(founder, heard, given, [])),
  };
}

export function expulsionsOf(heard: readonly Statement[]): readonly Expulsion[] {
  return heard.filter((one) => one.kind === 'expel');
}

/** Returns the statements that count if these expulsions do. */
function counting(
  founder: RootId,
  heard: readonly Statement[],
  given: readonly Admission[],
  expulsions: readonly Expulsion[],
): Counting {
  const heirs = given.flatMap(({ admits, isTakeover }) => (isTakeover && admits?.id) ?? []);
  const rights = new Rights(founder, ...heirs);
  const counted = new Set<Statement>(given);
  for (const one of given) rights.add(one);
  const isVoid = (statement: Statement): boolean =>
    expulsions.some(
      ({ root, known, by }) =>
        root === statement.by &&
        !known.includes(statement.id) &&
        !(statement.kind === 'expel' && statement.root === by),
    );
  for (let before = -1; counted.size > before;) {
    before = counted.size;
    for (const one of heard) {
      if (counted.has(one) || isVoid(one) || !rights.allows(one)) continue;
      counted.add(one);
      if (one.kind === 'admit') rights.add(one);
    }
  }
  return { counted: heard.filter((one) => counted.has(one)), rights };
}
