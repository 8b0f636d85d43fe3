// Open invitations. Only a hash of each secret is kept, and uses and failed attempts are counted.

import { hash, randomBytes } from 'node:crypto';
import { SyncerError } from '../../../proto/errors.ts';
import type {
  OpenInvitation,
  UsedInvitation,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { OfferInstallerRequest } from '../../../proto/gen/syncer/control/v1/upgrade.ts';
import type { Clock } from '../../support/clock.ts';
import { Expiry, type Lifetime } from '../../support/expiry.ts';
import { boundedMap } from '../../support/expiring-map.ts';
import { secretBytes } from './code.ts';
import type { StoredInvitation } from './pool-file.ts';
import type { Roster } from './roster.ts';
import type { RootId } from './site-key.ts';

/** For this long after an invitation has expired, we can still say why it does not work. */
const rememberedMs = 7 * 86_400_000;
const maxInvitations = 1_000;
/** Sites in an error, which has to fit into a trailer. */
const maxNamed = 10;
/** Failed attempts per address and minute; after that its invitations are no longer checked. */
const maxFailedAttempts = 10;
const attemptWindowMs = 60_000;
/** Addresses whose failed attempts are counted. */
const maxAddresses = 1_000;
/** A clock may be corrected by this much without suspending the invitations. */
const clockToleranceMs = 600_000;

export type InvitationKind = Pick<
  StoredInvitation,
  | 'isForReplica'
  | 'isForOwnSite'
  | 'isForSuccessor'
  | 'isByManager'
  | 'isLimited'
  | 'uses'
  | 'replacement'
>;

export class Invitations {
  /** As they are stored. */
  kept: readonly StoredInvitation[];
  readonly #clock: Clock;
  readonly #expiry: Expiry;
  readonly #attempts = boundedMap<string, { count: number; readonly untilMs: number }>(
    maxAddresses,
  );

  constructor(kept: readonly StoredInvitation[], clock: Clock) {
    this.kept = kept;
    this.#clock = clock;
    this.#expiry = new Expiry(clock, clockToleranceMs);
  }

  /** Returns a secret, which is not stored, and the list with its invitation. It works once that list is `kept`. */
  make(
    endsMs: number,
    kind: InvitationKind,
  ): {
    readonly secret: Uint8Array;
    readonly kept: readonly StoredInvitation[];
  } {
    const madeMs = this.#clock.nowMs();
    const secret = randomBytes(secretBytes);
    const known = this.kept.filter((one) => one.endsMs + rememberedMs > madeMs);
    const made = { hash: hashOf(secret, kind), madeMs, endsMs, ...kind };
    return { secret, kept: [...known.slice(1 - maxInvitations), made] };
  }

  /**
   * Returns the invitation of a secret that `root` brings from `address`. The same root may come again: the answer
   * may have been lost. Throws `invite.…`.
   */
  find(secret: Uint8Array, root: RootId, address: string): StoredInvitation {
    const nowMs = this.#clock.monotonicMs();
    const attempts = this.#attempts.peek(address);
    const isRecent = attempts !== undefined && attempts.untilMs > nowMs;
    if (isRecent && attempts.count >= maxFailedAttempts)
      throw new SyncerError('invite.too-many-tries');
    const found = this.kept.find((one) => one.hash === hashOf(secret, one));
    if (found === undefined) {
      if (isRecent) attempts.count += 1;
      else this.#attempts.set(address, { count: 1, untilMs: nowMs + attemptWindowMs });
      throw new SyncerError('invite.unknown');
    }
    if (isUsedUp(found) && !isUsedBy(found, root)) {
      const sites = joinersOf(found).map(({ site }) => site);
      const named = sites.length > maxNamed ? [...sites.slice(0, maxNamed), '…'] : sites;
      throw new SyncerError('invite.used', { site: named.join(', ') });
    }
    if (this.#isExpired(found)) {
      const code = found.isRevoked === true ? 'invite.revoked' : 'invite.ended';
      throw new SyncerError(code, { at: new Date(found.endsMs).toISOString() });
    }
    if (this.#expiry.isEarly(lifetimeOf(found))) throw new SyncerError('invite.unconfirmed');
    return found;
  }

  /** Returns who has joined with an invitation, until that invitation would have expired. */
  used(roster: Roster): readonly UsedInvitation[] {
    return this.kept.flatMap((one) =>
      (one.isOver === true ? [] : joinersOf(one))
        .flatMap(({ root }) => roster.admissionOf(root) ?? [])
        .map(({ site, node, atMs }) => ({ id: shortId(one.hash), site, node, usedMs: atMs })),
    );
  }

  /** `node` is the name of this syncer. */
  open(node: string): OpenInvitation[] {
    return this.kept.filter((one) => this.#isOpen(one)).map((one) => viewOf(one, node));
  }

  /** Returns the installers of the open invitations. */
  installers(): (OfferInstallerRequest & { readonly uses: number })[] {
    return this.kept.flatMap((one) =>
      one.installer !== undefined && this.#isOpen(one)
        ? { ...one.installer, invitation: shortId(one.hash), uses: one.uses ?? 1 }
        : [],
    );
  }

  /** Returns the list in which an open invitation has this installer. Throws `invite.not-found`. */
  withInstaller({
    invitation: id,
    ...installer
  }: OfferInstallerRequest): readonly StoredInvitation[] {
    const meant = this.kept.find((one) => shortId(one.hash) === id && this.#isOpen(one));
    if (meant === undefined) throw new SyncerError('invite.not-found', { id: id.slice(0, 8) });
    return this.kept.map((one) => (one === meant ? { ...one, installer } : one));
  }

  /** Returns those with this id, also if they had ended before. */
  revoke(id: string, node: string): OpenInvitation[] {
    const isMeant = (one: StoredInvitation): boolean => shortId(one.hash) === id;
    this.#end(isMeant);
    return this.kept.filter(isMeant).map((one) => viewOf(one, node));
  }

  revokeOfManagers(): void {
    this.#end(({ isByManager }) => isByManager === true);
  }

  /** Returns the ids of the invitations for replicas that can still be used, and the nodes that have used the others. */
  forReplicas(roster: Roster): { readonly open: string[]; readonly used: readonly string[] } {
    const all = this.kept.filter(({ isForReplica }) => isForReplica === true);
    const open = all.filter((one) => this.#isOpen(one));
    const used = all.flatMap(
      ({ usedBy }) => (usedBy && roster.admissionOf(usedBy.root)?.node) ?? [],
    );
    return { open: open.map((one) => shortId(one.hash)), used };
  }

  withdrawForReplicas(which: 'open' | 'all'): void {
    this.kept = this.kept.filter(
      (one) => one.isForReplica !== true || (which === 'open' && one.usedBy !== undefined),
    );
  }

  /** Returns the list in which an invitation is used. */
  usedBy(invitation: string, site: string, root: RootId): readonly StoredInvitation[] {
    return this.kept.map((one) => {
      if (one.hash !== invitation || isUsedBy(one, root)) return one;
      if (one.usedBy === undefined) return { ...one, usedBy: { site, root } };
      return { ...one, alsoUsedBy: [...(one.alsoUsedBy ?? []), { site, root }] };
    });
  }

  /** Marks those that have expired, so that no clock revives them. Returns whether there were any. */
  expire(): boolean {
    const due = this.kept.filter((one) => one.isOver !== true && this.#isExpired(one));
    this.kept = this.kept.map((one) => (due.includes(one) ? { ...one, isOver: true } : one));
    return due.length > 0;
  }

  #end(isMeant: (one: StoredInvitation) => boolean): void {
    const ended = { endsMs: this.#clock.nowMs(), isOver: true, isRevoked: true };
    this.kept = this.kept.map((one) =>
      isMeant(one) && this.#isOpen(one) ? { ...one, ...ended } : one,
    );
  }

  #isOpen(invitation: StoredInvitation): boolean {
    return !isUsedUp(invitation) && !this.#isExpired(invitation);
  }

  #isExpired(invitation: StoredInvitation): boolean {
    return (
      invitation.isOver === true || this.#expiry.isOver(invitation.hash, lifetimeOf(invitation))
    );
  }
}

function joinersOf({ usedBy, alsoUsedBy = [] }: StoredInvitation) {
  return usedBy === undefined ? [] : [usedBy, ...alsoUsedBy];
}

function isUsedBy(invitation: StoredInvitation, root: RootId): boolean {
  return joinersOf(invitation).some((one) => one.root === root);
}

function isUsedUp(invitation: StoredInvitation): boolean {
  return joinersOf(invitation).length >= (invitation.uses ?? 1);
}

function viewOf(invitation: StoredInvitation, node: string): OpenInvitation {
  return {
    id: shortId(invitation.hash),
    node,
    createdMs: invitation.madeMs,
    expiresMs: invitation.endsMs,
    uses: invitation.uses ?? 1,
    usedBy: joinersOf(invitation).map(({ site }) => site),
    limited: invitation.isLimited === true,
    replica: invitation.isForReplica === true || invitation.isForOwnSite === true,
  };
}

function lifetimeOf({ madeMs, endsMs }: StoredInvitation): Lifetime {
  return { fromMs: madeMs, untilMs: endsMs };
}

/** A limited invitation has another hash, so that it admits nobody if its limit is lost. */
export function hashOf(secret: Uint8Array, { isLimited }: InvitationKind = {}): string {
  const plain = hash('sha256', secret, 'hex');
  return isLimited === true ? hash('sha256', `limited ${plain}`, 'hex') : plain;
}

/** Names an invitation to people who may not know its secret. */
export function shortId(secretHash: string): string {
  return secretHash.slice(0, 8);
}
