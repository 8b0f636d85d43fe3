// What recovery keys change about the list of members. A thief can sign anything with a stolen key, under any date, so
// only the order of arrival tells the owner's recovery key from the thief's: an earlier key overrules a later one.

import { lineageOf } from './identities.ts';
import { evaluateStatements, expulsionsOf, type MemberList } from './member-list.ts';
import type { RootId } from './site-key.ts';
import type { Admission, Expulsion, Statement } from './statement.ts';

export interface RecoveryKey {
  readonly id: RootId;
  /** Its signer is the member that the key can replace. */
  readonly announcement: Admission;
  /** The admissions of its heirs, the present one last. */
  readonly takeovers: readonly Admission[];
}

/** What the takeovers have decided. */
interface Ruling {
  /** These count, whoever is expelled. */
  readonly given: readonly Admission[];
  readonly ignored: ReadonlySet<Statement>;
  /** The roots that were replaced. They represent no site, even before their expulsion is known. */
  readonly lost: ReadonlySet<RootId>;
}

export interface RecoveredList extends MemberList, Pick<Ruling, 'ignored' | 'lost'> {
  /** Those that work, the earliest first. */
  readonly recoveryKeys: readonly RecoveryKey[];
}

/** What came before an announcement never changes. */
const wasByFullMember = new WeakMap<Statement, boolean>();

/** `heard` is in the order of arrival. */
export function evaluatePool(founder: RootId, heard: readonly Statement[]): RecoveredList {
  const listUnder = ({ given, ignored }: Ruling): MemberList =>
    evaluateStatements(
      founder,
      heard.filter((one) => !ignored.has(one)),
      given,
    );
  let ruling: Ruling = { given: [], ignored: new Set(), lost: new Set() };
  const recoveryKeys: RecoveryKey[] = [];
  for (const key of announcedKeys(founder, heard)) {
    const owner = key.announcement.by;
    const isOverruled =
      ruling.given.length > 0 &&
      (ruling.lost.has(owner) ||
        !listUnder(ruling).counted.some(({ admits }) => admits?.id === owner));
    if (isOverruled) continue;
    const before = ruling;
    const endedBy = ({ known }: Expulsion): Ruling => {
      const takeovers = key.takeovers.filter(({ id }) => known.includes(id));
      return withTakeovers(before, heard, { ...key, takeovers });
    };
    const end = expulsionsAgainst(key, heard).find((one) =>
      listUnder(endedBy(one)).counted.includes(one),
    );
    if (end === undefined) recoveryKeys.push(key);
    ruling = end ? endedBy(end) : withSafeHeir(withTakeovers(ruling, heard, key), heard, key);
  }
  return { ...listUnder(ruling), ignored: ruling.ignored, lost: ruling.lost, recoveryKeys };
}

/** Whether a root is the member that has announced a key, or its replica, predecessor or successor. */
export function isCovered(heard: readonly Statement[], key: RecoveryKey, root: RootId): boolean {
  return descendsFrom(heard, root, lineageOf(heard, key.announcement.by));
}

/** An heir completes its takeover by expelling the recovery key's root. That first expulsion says which others are void. */
export function completionOf(
  heard: readonly Statement[],
  takeover: Admission,
): Expulsion | undefined {
  return expulsionsOf(heard).find(
    ({ by, root }) => by === takeover.admits?.id && root === takeover.by,
  );
}

function descendsFrom(heard: readonly Statement[], root: RootId, of: ReadonlySet<RootId>): boolean {
  return [...lineageOf(heard, root)].some((one) => of.has(one));
}

function announcedKeys(founder: RootId, heard: readonly Statement[]): readonly RecoveryKey[] {
  const keys = new Map<RootId, RecoveryKey>();
  const admissions = heard.filter((one) => one.kind === 'admit');
  for (const announcement of admissions) {
    const { recoveryKey: id, by, admits } = announcement;
    if (id === undefined || admits?.id !== by || keys.has(id)) continue;
    if (!wasByFullMember.has(announcement)) {
      const then = evaluatePool(founder, heard.slice(0, heard.indexOf(announcement)));
      const isMember = then.admissions.some((one) => one.admits?.id === by) && !then.lost.has(by);
      wasByFullMember.set(announcement, isMember && !then.rights.isLimited(by));
    }
    if (wasByFullMember.get(announcement) !== true) continue;
    const takeovers = admissions
      .filter((one) => one.by === id && one.isTakeover === true)
      .sort((a, b) => a.atMs - b.atMs);
    keys.set(id, { id, announcement, takeovers });
  }
  return [...keys.values()];
}

/**
 * Returns the expulsions that end a key if they count: those that somebody has ordered at the machine of a member that is
 * older than the key. Otherwise a thief who announces the pool's first key could never be removed.
 */
function expulsionsAgainst(key: RecoveryKey, heard: readonly Statement[]): readonly Expulsion[] {
  const earlier = heard.slice(0, heard.indexOf(key.announcement));
  const older = new Set(earlier.flatMap(({ admits }) => admits?.id ?? []));
  return expulsionsOf(heard).filter(
    ({ isAtMachine, by, root }) =>
      isAtMachine === true &&
      isCovered(heard, key, root) &&
      !isCovered(heard, key, by) &&
      descendsFrom(heard, by, older),
  );
}

function withTakeovers(ruling: Ruling, heard: readonly Statement[], key: RecoveryKey): Ruling {
  const { id, announcement, takeovers } = key;
  const ofKey = heard.filter((one) => one.by === id && !takeovers.some((own) => own === one));
  const latest = takeovers.at(-1);
  if (latest === undefined) return { ...ruling, ignored: new Set([...ruling.ignored, ...ofKey]) };
  const admissions = heard.filter((one) => one.kind === 'admit');
  const voids = new Set(takeovers.flatMap((one) => completionOf(heard, one)?.voids ?? []));
  const earlierHeirs = new Set(ruling.given.map(({ admits }) => admits?.id));
  const voided = expulsionsOf(heard).filter(
    (one) => voids.has(one.id) && !earlierHeirs.has(one.by),
  );
  // Until the heir has expelled them, other holders of its name would keep it out.
  const claimsName = latest.site === announcement.site && !completionOf(heard, latest);
  const lost = admissions
    .flatMap(({ admits, site }) =>
      admits && (isCovered(heard, key, admits.id) || (claimsName && site === latest.site))
        ? admits.id
        : [],
    )
    .filter((root) => !lineageOf(heard, root).has(latest.admits?.id ?? ''));
  const ofRoot = admissions.filter(({ by, admits }) => by === announcement.by && admits?.id === id);
  return {
    given: [...ruling.given, ...ofRoot, ...takeovers],
    ignored: new Set([...ruling.ignored, ...ofKey, ...voided]),
    lost: new Set([...ruling.lost, ...lost]),
  };
}

/** No member that a thief has left behind can expel the heir. Its own successors can, as in a rename. */
function withSafeHeir(ruling: Ruling, heard: readonly Statement[], key: RecoveryKey): Ruling {
  const heir = key.takeovers.at(-1)?.admits?.id;
  if (heir === undefined) return ruling;
  const isHeir = (root: RootId): boolean => lineageOf(heard, root).has(heir);
  const attacks = expulsionsOf(heard).filter(({ by, root }) => isHeir(root) && !isHeir(by));
  return { ...ruling, ignored: new Set([...ruling.ignored, ...attacks]) };
}

/**
 * Names the next use of a key. What a manager takes from the key's member is stored with this mark, and returns once the key
 * has been used.
 */
export function nextUseOf({ id, takeovers }: RecoveryKey, count = takeovers.length): string {
  return `${id}@${takeovers[count - 1]?.id ?? 0}`;
}
