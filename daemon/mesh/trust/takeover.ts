// The statements of a recovery. They are those of a rename, twice: the lost root admits the recovery key's, which admits
// the heir's, which expels both. So version 0.5.0 follows a takeover too, unless a thief has interfered.

import * as z from 'zod';
import { SyncerError } from '../../../proto/errors.ts';
import type { TakeoverPlan } from '../../../proto/gen/syncer/control/v1/recovery.ts';
import { lineageOf } from './identities.ts';
import { expulsionsOf } from './member-list.ts';
import type { RecoveryKey } from './recovery.ts';
import { Roster } from './roster.ts';
import { makeSiteKey, readSiteKey, type RootId, type SiteKey } from './site-key.ts';
import {
  admission,
  consentText,
  maxListed,
  signStatement,
  successionText,
  type Admission,
  type Expulsion,
  type SignedText,
  type Statement,
} from './statement.ts';

const signedText = z.object({ text: z.string(), signature: z.string() });
const secretSchema = z.object({
  key: z.string().transform(readSiteKey),
  founder: z.string(),
  /** All that were known when the file was saved. */
  statements: z.array(signedText),
  announcement: signedText,
  /** Of the key's root. It is published with the first takeover, because until then the root is no member. */
  admission: signedText,
});

export type RecoverySecret = z.output<typeof secretSchema>;

/** What the operator has decided about the changes since the file was saved. */
export interface Choices {
  /** Sites whose expulsion is void, or `all`. */
  readonly readmit: readonly string[];
  /** `SITE` or `SITE/NODE`. */
  readonly expel: readonly string[];
}

/** Makes a recovery key for the member with `own`. Nothing changes until the announcement is published. */
export function makeRecoveryKey(
  roster: Roster,
  own: SiteKey,
  about: { readonly upgradeKey: string; readonly atMs: number },
): { readonly secret: string; readonly announcement: SignedText } {
  const { site = '', node = '', consent = '' } = roster.admissionOf(own.id) ?? {};
  const key = makeSiteKey();
  const common = { site, node, atMs: about.atMs, recoveryKey: key.id };
  const announcement = admission(own, { ...common, ...about, root: own.root, consent }).signed;
  const secret: z.input<typeof secretSchema> = {
    key: key.secret,
    founder: roster.founder,
    statements: [...roster.texts],
    announcement,
    admission: admission(own, { ...common, ...asSuccessor(key, own, site) }).signed,
  };
  return { secret: JSON.stringify(secret), announcement };
}

export function readSecret(text: string): RecoverySecret {
  try {
    return secretSchema.parse(JSON.parse(text));
  } catch (cause) {
    throw new SyncerError('recovery.refused', { why: 'unknown' }, cause);
  }
}

/** Returns the roster in which `heir` has taken the place of the lost member. Throws `recovery.refused`. */
export function beginTakeover(
  secret: RecoverySecret,
  learnt: readonly SignedText[],
  heir: SiteKey,
  about: Pick<Admission, 'site' | 'node' | 'atMs' | 'isWorkstation'>,
): Roster {
  const roster = new Roster(secret.founder, [...learnt, ...secret.statements, secret.announcement]);
  const key = roster.recoveryKeys.find(({ id }) => id === secret.key.id);
  if (key === undefined) throw new SyncerError('recovery.refused', { why: 'ended' });
  const takeover = admission(secret.key, {
    ...about,
    ...asSuccessor(heir, secret.key, about.site),
    // The latest takeover counts, whatever this clock shows.
    atMs: Math.max(about.atMs, (key.takeovers.at(-1)?.atMs ?? 0) + 1),
    isTakeover: true,
    knowsLimits: true,
    ...(about.site !== key.announcement.site && { isRename: true }),
  });
  roster.merge([secret.admission, takeover.signed]);
  return roster;
}

/** Returns the expulsions with which `heir` completes its takeover, and what they lead to. */
export function completeTakeover(
  roster: Roster,
  heir: SiteKey,
  choices: Choices,
  atMs: number,
): { readonly statements: readonly SignedText[]; readonly plan: Omit<TakeoverPlan, Unplanned> } {
  const key = roster.recoveryKeys.find(({ takeovers }) => takeovers.at(-1)?.admits?.id === heir.id);
  if (key === undefined) throw new SyncerError('recovery.refused', { why: 'ended' });
  const since = roster.heard.slice(roster.heard.indexOf(key.announcement) + 1);
  const siteOf = (root: RootId): string => roster.admissionOf(root)?.site ?? '';
  // A rename and a move also expel roots, but remove nobody.
  const removals = expulsionsOf(since).filter(
    ({ by, root }) => !roster.lost.has(root) && (by === root || !succeeds(roster, by, root)),
  );
  const attacks = expulsionsOf(since).filter(
    (one) => roster.ignored.has(one) || (roster.lost.has(one.root) && !isOfHeir(roster, key, one)),
  );

  const attempt = (readmitted: readonly string[], distrusted: readonly RootId[]) => {
    const voided = [
      ...attacks,
      ...removals.filter(({ root }) => readmitted.includes(siteOf(root))),
    ];
    const voids = voided.map(({ id }) => id);
    const statements = [...new Set([key.id, ...roster.lost, ...distrusted])].map((root) => {
      const doubted = distrusted.includes(root) ? since.map(({ id }) => id) : voids;
      const known = roster.signedBy(root).filter((id) => !doubted.includes(id));
      return signStatement<'expel'>(heir, {
        kind: 'expel',
        atMs,
        root,
        known: known.slice(0, maxListed),
        removesCopies: !roster.lost.has(root),
        isAtMachine: true,
        ...(root === key.id && { voids: voids.slice(0, maxListed) }),
      }).signed;
    });
    const after = new Roster(roster.founder, [...roster.texts, ...statements]);
    const removed = new Set(removals.map(({ root }) => siteOf(root)));
    return { statements, after, expelled: [...removed].filter((name) => !after.has(name)) };
  };

  const { expelled } = attempt([], []);
  const readmitted = choices.readmit.flatMap((name) => (name === 'all' ? expelled : name));
  const unknown = readmitted.find((name) => !removals.some(({ root }) => siteOf(root) === name));
  if (unknown !== undefined) throw notFound(unknown);
  const { after: before } = attempt(readmitted, []);
  const invited = invitedIn(before, new Set(since.map(({ id }) => id)));
  const distrusted = choices.expel.flatMap((name) => {
    const { roots } = invited.find((one) => one.name === name) ?? {};
    if (roots === undefined) throw notFound(name);
    return roots;
  });
  const { statements, after } = attempt(readmitted, distrusted);
  const own = siteOf(heir.id);
  if (after.siteOf(heir.id) !== own) throw new SyncerError('invite.name-taken', { site: own });
  return {
    statements,
    plan: {
      lost: key.announcement.site,
      savedMs: key.announcement.atMs,
      sites: after.siteNames.filter((name) => name !== own),
      invited: invited.map(({ name, roots }) => ({
        name,
        limited: roots.every((root) => before.rights.isLimited(root)),
        stays: roots.some((root) => after.siteOf(root) !== undefined),
      })),
      expelled: [...new Set([...expelled, ...readmitted])].map((name) => ({
        name,
        returns: readmitted.includes(name),
      })),
    },
  };
}

/** Throws `recovery.heir` if the members would ignore these expulsions. */
export function requireEffect(
  roster: Roster,
  roots: readonly RootId[],
  expulsions: readonly Statement[],
): void {
  const heir = roots.find((root) => roster.pastUses(root).length > 0);
  if (heir === undefined) return;
  const texts = [...roster.texts, ...expulsions.map(({ signed }) => signed)];
  const site = new Roster(roster.founder, texts).siteOf(heir);
  if (site !== undefined) throw new SyncerError('recovery.heir', { site });
}

type Unplanned = 'asked' | 'managers' | 'older' | 'waits';

/** Returns the sites that these statements have added, and the replicas, which a manager may have invited for itself. */
function invitedIn(roster: Roster, ids: ReadonlySet<string>) {
  const isNew = (root = ''): boolean => ids.has(roster.admissionOf(root)?.id ?? '');
  return roster.sites.flatMap(({ name, members }) => {
    const roots = members.flatMap(({ admits }) => admits?.id ?? []);
    const replicas = members.filter((one) => one.isByManager === true && ids.has(one.id));
    return [
      ...(isNew(roster.identities.get(name)?.firstKey) ? [{ name, roots }] : []),
      ...replicas.map(({ node, admits }) => ({
        name: `${name}/${node}`,
        roots: [admits?.id ?? ''],
      })),
    ];
  });
}

/** Whether an earlier takeover has made this expulsion. It stays, so that what it has voided does not return. */
function isOfHeir(roster: Roster, { takeovers }: RecoveryKey, expulsion: Expulsion): boolean {
  const { by, root } = expulsion;
  return (
    takeovers.some(({ admits }) => admits?.id === by) &&
    !succeeds(roster, root, by) &&
    expulsionsOf(roster.heard).find((one) => one.by === by && one.root === root) === expulsion
  );
}

function succeeds({ heard }: Roster, later: RootId, earlier: RootId): boolean {
  return lineageOf(heard, later).has(earlier);
}

function asSuccessor(next: SiteKey, former: SiteKey, site: string) {
  const [consent, succession] = [consentText(site), successionText(former.id)];
  return { root: next.root, consent: next.sign(consent), succession: next.sign(succession) };
}

function notFound(name: string): SyncerError {
  return new SyncerError('recovery.not-listed', { name });
}
