// Invites syncers to a closed pool, and admits those that bring an invitation.

import { SyncerError } from '../../../proto/errors.ts';
import type {
  OpenInvitation,
  UsedInvitation,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { OfferInstallerRequest } from '../../../proto/gen/syncer/control/v1/upgrade.ts';
import type {
  JoinRequest,
  JoinResponse,
  PreviewResponse,
  SiteSettings,
} from '../../../proto/gen/syncer/pool/v1/pool.ts';
import type { Clock } from '../../support/clock.ts';
import { writeCode } from './code.ts';
import { expulsions, rootIdsOf } from './dismissal.ts';
import { hashOf, shortId, type InvitationKind, type Invitations } from './invitations.ts';
import type { PoolContent, StoredInvitation } from './pool-file.ts';
import { readReplacement, requireOpenReplacement, type Replacement } from './replacement.ts';
import type { Roster } from './roster.ts';
import type { RulesMarks } from './rules-marks.ts';
import { clockToleranceMs, hasSigned, readRoot, type Root, type SiteKey } from './site-key.ts';
import type { SiteService } from './site-service.ts';
import {
  admission,
  consentText,
  maxNameLength,
  replicaText,
  successionText,
  type Admission,
  type Statement,
} from './statement.ts';

/** Leaves room for a number within the longest name that gossip accepts. */
const maxNodeNameLength = 120;

export interface Invited {
  readonly code: string;
  /** As in `usedInvitations`. */
  readonly id: string;
  readonly expiresMs: number;
}

/** What an inviter needs of its `ClosedPool`. */
export interface InvitingPool {
  readonly site: string;
  readonly roster: Roster;
  readonly key: SiteKey;
  readonly invitations: Invitations;
  readonly rulesMarks: RulesMarks;
  siteService(): SiteService | undefined;
  /** What a syncer that was admitted is told of the pool. */
  welcome(): Omit<JoinResponse, 'siteSettings'>;
  /** Stores changes before they take effect. Throws `store.unwritable`. */
  write(changes: Partial<PoolContent>): void;
  /** Stores what is in effect already, now or as soon as the disk allows. */
  save(): void;
  retryWrites(): void;
  /** Puts statements of ours into effect. */
  adopt(statements: readonly Statement[]): void;
}

export class Inviter {
  readonly #pool: InvitingPool;
  readonly #site: string;
  readonly #roster: Roster;
  readonly #invitations: Invitations;
  readonly #clock: Clock;
  /** Stored invitations that may have been used since, if the machine has returned to a snapshot. */
  readonly #unconfirmed: Set<string>;

  constructor(pool: InvitingPool, clock: Clock) {
    const { site, roster, invitations } = pool;
    this.#pool = pool;
    this.#site = site;
    this.#roster = roster;
    this.#invitations = invitations;
    this.#clock = clock;
    const hasOtherMembers = roster.sites.flatMap(({ members }) => members).length > 1;
    this.#unconfirmed = new Set(hasOtherMembers ? invitations.kept.map((one) => one.hash) : []);
  }

  /** Records that we know everything that another member knows. */
  caughtUp(): void {
    this.#unconfirmed.clear();
  }

  /** Throws `invite.…`, `pool.limited` or `store.unwritable`. */
  invite(addresses: readonly string[], forMs: number, asked: InvitationKind = {}): Invited {
    if (addresses.length === 0) throw new SyncerError('invite.no-address');
    this.#requirePossible(asked);
    const kind = { ...asked, ...this.#beginReplacement(asked) };
    const expiresMs = this.#clock.nowMs() + forMs;
    const { secret, kept } = this.#invitations.make(expiresMs, kind);
    this.#pool.write({ invitations: [...kept] });
    this.#invitations.kept = kept;
    this.#pool.retryWrites();
    const code = writeCode({ addresses, root: this.#pool.key.id, secret });
    return { code, id: shortId(hashOf(secret, kind)), expiresMs };
  }

  /** Ends the earlier invitations for the same replacement. The new machine gets the limit of the former one. */
  #beginReplacement({ replacement }: InvitationKind): InvitationKind {
    if (replacement === undefined) return {};
    const { site, key } = this.#openOrder(replacement, Infinity);
    for (const one of this.#invitations.kept) {
      if (readReplacement(this.#roster, one.replacement)?.site === site)
        this.#invitations.revoke(shortId(one.hash), '');
    }
    return { isLimited: this.#roster.rights.isLimited(key), uses: 1 };
  }

  /** Throws `invite.outdated` or `invite.rules-changed`. */
  #openOrder(json: string, madeMs: number | undefined): Replacement {
    const order = requireOpenReplacement(this.#roster, json, madeMs);
    this.#pool.rulesMarks.requireCurrent(order);
    return order;
  }

  get installers(): ReturnType<Invitations['installers']> {
    return this.#invitations.installers();
  }

  /** Throws `invite.not-found` or `store.unwritable`. */
  offerInstaller(request: OfferInstallerRequest): void {
    const kept = this.#invitations.withInstaller(request);
    this.#pool.write({ invitations: [...kept] });
    this.#invitations.kept = kept;
  }

  /** `node` is the name of this syncer. */
  openInvitations(node: string): OpenInvitation[] {
    return this.#invitations.open(node);
  }

  /** Returns the invitations with this id. They end even if the disk refuses: see `ClosedPool.confirm`. */
  revoke(id: string, node: string): OpenInvitation[] {
    const revoked = this.#invitations.revoke(id, node);
    if (revoked.length > 0) this.#pool.save();
    return revoked;
  }

  /** Says whom the holder of a secret would join. Throws `invite.…`, and counts a wrong secret, as `admit` does. */
  preview(secret: Uint8Array, address: string): PreviewResponse {
    const { endsMs, madeMs, isForReplica, replacement } = this.#invitations.find(
      secret,
      '',
      address,
    );
    return {
      site: this.#site,
      validMs: endsMs - this.#clock.nowMs(),
      replica: isForReplica === true,
      ...(replacement && {
        replaces: this.#openOrder(replacement, madeMs).site,
      }),
    };
  }

  /** Who has joined with an invitation of this syncer, until that invitation would have expired. */
  get usedInvitations(): readonly UsedInvitation[] {
    return this.#invitations.used(this.#roster);
  }

  /** The ids of the invitations for replicas that can still be used, and the nodes that have used the others. */
  get replicaInvitations(): { readonly open: string[]; readonly used: readonly string[] } {
    return this.#invitations.forReplicas(this.#roster);
  }

  /** Forgets invitations for replicas, so that their codes no longer work. That takes effect even if the disk refuses. */
  withdrawReplicaInvitations(which: 'open' | 'all'): void {
    this.#invitations.withdrawForReplicas(which);
    this.#pool.save();
  }

  /** Admits a syncer that presents the secret of an invitation. Throws `invite.…`. */
  admit(request: JoinRequest, address: string): JoinResponse {
    const nowMs = this.#clock.nowMs();
    const { site, node, replica } = request;
    const root = readRoot(request.root);
    const isNamed = [site, node].every((name) => name !== '' && name.length <= maxNameLength);
    if (root === undefined || !isNamed || !hasSigned(root, consentText(site), request.consent)) {
      throw new SyncerError('invite.unknown');
    }
    const invitation = this.#invitations.find(request.secret, root.id, address);
    if (this.#roster.expelled.has(root.id)) throw new SyncerError('invite.used', { site });
    requireSimilarClock(request.nowMs ?? nowMs, nowMs);
    const { isForReplica = false, isByManager = false, isLimited = false } = invitation;
    if (invitation.isForOwnSite === true && !(replica && site === this.#site))
      throw new SyncerError('invite.own-site-only', { site: this.#site });
    // A member would get the settings without using up the invitation.
    if (
      isForReplica &&
      invitation.usedBy === undefined &&
      this.#roster.siteOf(root.id) !== undefined
    ) {
      throw new SyncerError('invite.name-taken', { site });
    }
    const siteSettings = isForReplica ? this.#settingsFor(request, isByManager) : undefined;
    // Cloned machines have the same name.
    const names = this.#roster.sites.flatMap(({ members }) => members.map((one) => one.node));
    const free = names.includes(node) ? freeName(`${node}-${site}`, names) : node;
    const statement = admission(this.#pool.key, {
      site,
      node: free,
      root: root.bytes,
      atMs: nowMs,
      consent: request.consent,
      invitation: invitation.hash,
      // An ordinary invitation admits a replica, too.
      ...(isByManager && site === this.#site && { isByManager }),
      ...(request.workstation === true && !replica && { isWorkstation: true }),
      ...(isLimited && { isLimited }),
      // Version 0.5.0 invites no limited member while an absent site lacks this.
      ...(request.knowsLimits === true && { knowsLimits: true }),
      ...this.#relationTo(root, request, invitation),
      ...(invitation.replacement && { replacement: invitation.replacement }),
    });
    if (this.#roster.siteOf(root.id) === undefined) {
      const added = [...this.#clearName(request, invitation, statement), statement];
      if (this.#unconfirmed.has(invitation.hash)) throw new SyncerError('invite.unconfirmed');
      this.#requirePossible(invitation);
      const invitations = [...this.#invitations.usedBy(invitation.hash, site, root.id)];
      const statements = [...this.#roster.texts, ...added.map(({ signed }) => signed)];
      try {
        this.#pool.write({ invitations, statements });
      } catch (error) {
        // The caller is not authenticated, so it learns no path.
        throw new SyncerError('invite.not-stored', {}, error);
      }
      this.#pool.adopt(added);
    }
    return { ...this.#pool.welcome(), siteSettings };
  }

  /** Throws unless the joiner may have its name. Returns the expulsions of the syncers that it replaces. */
  #clearName(
    { site, replica }: JoinRequest,
    { replacement, madeMs, isLimited }: StoredInvitation,
    admitted: Statement,
  ): readonly Statement[] {
    const holders = rootIdsOf(this.#roster, site);
    if (replacement !== undefined) {
      const meant = this.#openOrder(replacement, madeMs).site;
      if (site !== meant) throw new SyncerError('invite.for-successor', { site: meant });
      const terms = { atMs: admitted.atMs, removesCopies: false, dismissal: 'replaced' } as const;
      return expulsions(this.#pool.key, this.#roster, holders, terms, [admitted]);
    }
    // A replica would share the tokens of this site, and so escape its limit.
    if (site === this.#site ? isLimited === true : holders.length > 0)
      throw new SyncerError('invite.name-taken', { site });
    if (site === this.#site && !replica) throw new SyncerError('invite.own-name', { site });
    return [];
  }

  get #isLimited(): boolean {
    return this.#roster.rights.isLimited(this.#pool.key.id);
  }

  #requirePossible({
    isForReplica,
    isForOwnSite,
    isForSuccessor,
    isLimited,
  }: InvitationKind): void {
    if (this.#isLimited && ![isForReplica, isForOwnSite, isForSuccessor].includes(true))
      throw new SyncerError('pool.limited', { site: this.#site });
    if (isLimited === true && !this.#roster.isClosed) throw new SyncerError('invite.still-open');
  }

  /** Returns the joiner's signature, without which the others would ignore an admission by a limited member. */
  #relationTo(
    root: Root,
    { succession = '', replicaConsent = '' }: JoinRequest,
    { isForSuccessor }: InvitationKind,
  ): Pick<Admission, 'succession' | 'replicaConsent'> {
    if (!this.#isLimited) return {};
    const { id } = this.#pool.key;
    if (isForSuccessor === true) {
      if (hasSigned(root, successionText(id), succession)) return { succession };
    } else if (hasSigned(root, replicaText(id), replicaConsent)) return { replicaConsent };
    throw new SyncerError('pool.limited', { site: this.#site });
  }

  /** The joiner signs the name of its site, so it first has to learn that name from this error. */
  #settingsFor({ site, takesSettings }: JoinRequest, isByManager: boolean): SiteSettings {
    const service = this.#pool.siteService();
    if (service === undefined) throw new SyncerError('invite.unconfirmed');
    if (takesSettings === true && site === this.#site) return service.settings(isByManager);
    const etcd = service.needsEtcd ? 'own' : 'existing';
    throw new SyncerError('invite.for-replica', { site: this.#site, etcd });
  }
}

/** Otherwise the invitation would be used up by a site whose certificates nobody accepts. */
function requireSimilarClock(joinerMs: number, ownMs: number): void {
  if (Math.abs(joinerMs - ownMs) <= clockToleranceMs) return;
  // It is worded for the site that joins.
  const [here = '', there = ''] = [joinerMs, ownMs].map((ms) => new Date(ms).toJSON());
  throw new SyncerError('invite.clocks-apart', { here, there });
}

/** Returns `wanted`, followed by a number if it is taken. */
export function freeName(wanted: string, taken: readonly string[]): string {
  const short = wanted.slice(0, maxNodeNameLength);
  const others = taken.map((_, at) => `${short}-${at + 2}`);
  return [short, ...others].find((name) => !taken.includes(name)) ?? short;
}
