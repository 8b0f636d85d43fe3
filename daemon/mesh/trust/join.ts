// Joins a pool with an invitation. Nothing is sent before it is certain who answers.

import { ChannelCredentials, status, type ServiceError } from '@grpc/grpc-js';
import { createSecureContext } from 'node:tls';
import { fromServiceError } from '../../../proto/control/error-transport.ts';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type {
  JoinResponse,
  PreviewResponse,
  SiteSettings,
} from '../../../proto/gen/syncer/pool/v1/pool.ts';
import { readAddress } from '../../support/address.ts';
import type { ClosedPool } from './closed-pool.ts';
import { enterPool, type EnrolmentTarget } from './enrolment.ts';
import { callPool } from './call.ts';
import { readCode } from './code.ts';
import { exchangeProofs } from './exchange.ts';
import { findInviter } from './find-inviter.ts';
import { hashOf } from './invitations.ts';
import { joiningKey, type Neighbour } from './pool-file.ts';
import { consentText, replicaText, successionText } from './statement.ts';
import { pemOf, type Root } from './site-key.ts';
import { faultBehindOpenPort, stalledAt } from '../../support/dial.ts';
import { grpcReason } from '../../support/grpc-reason.ts';

const timeoutMs = 5_000;
/** The inviter may be restarting just now. */
const retryTimeoutMs = 15_000;
/** The same while a person waits for a preview. */
const previewRetryMs = 3_000;

/** Applies the settings of the site. If that rejects, the same code can be tried again. */
export type AdoptSettings = (settings: SiteSettings, inviterHost: string) => Promise<void>;

/** Joins, and stores the membership. Returns the inviting site, and all sites. Throws `invite.…` or `store.unwritable`. */
export async function joinPool(
  typed: string,
  place: EnrolmentTarget & {
    readonly isReplica: boolean;
    readonly isWorkstation?: boolean;
    readonly isSuccessor?: boolean;
    readonly adopt?: AdoptSettings;
  },
  nowMs: number,
): Promise<{ readonly site: string; readonly sites: readonly string[] }> {
  const invitation = readCode(typed);
  const key = joiningKey(place.dataDir, hashOf(invitation.secret));
  const { address, root, proxy } = await findInviter(invitation, nowMs, retryTimeoutMs);
  const { site, node, isReplica: replica } = place;
  const request = {
    secret: Buffer.from(invitation.secret),
    site,
    node,
    root: key.root,
    replica,
    workstation: place.isWorkstation,
    consent: key.sign(consentText(site)),
    nowMs,
    knowsLimits: true,
    ...(replica && { replicaConsent: key.sign(replicaText(root.id)) }),
    ...(place.isSuccessor === true && { succession: key.sign(successionText(root.id)) }),
    takesSettings: place.adopt !== undefined,
  };
  const to = {
    address,
    credentials: credentialsOf(root),
    timeoutMs: retryTimeoutMs,
    preferProxy: proxy !== undefined,
  };
  let answer: JoinResponse;
  try {
    answer = await callPool('join', request, to);
  } catch (error) {
    throw callError(error as ServiceError, to);
  }
  if (answer.siteSettings !== undefined) {
    await place.adopt?.(answer.siteSettings, readAddress(address).host);
  }
  const neighbours = withReachedAddress(answer.neighbours, answer.site, address);
  const sites = enterPool(place, key, { ...answer, neighbours });
  return { site: answer.site, sites };
}

/** We can reach the address at which a site has answered, whatever address it knows of itself. */
export function withReachedAddress(
  neighbours: readonly Neighbour[],
  site: string,
  address: string,
): Neighbour[] {
  const isOuter = neighbours.every(({ rpc }) => rpc !== address);
  const { gossip } = neighbours.find((one) => one.site === site) ?? {};
  if (gossip === undefined) return [...neighbours];
  const reached = { site, rpc: address, gossip: otherPort(address, gossip) };
  return [{ ...reached, ...(isOuter && { isReached: true }) }, ...neighbours];
}

/** Neither is set if the inviter is in another pool. */
export interface Location {
  readonly inviter?: Neighbour;
  /** Why an unknown inviter could not be asked. It may be a member under a new name. */
  readonly failure?: string;
}

/**
 * For a member: returns where the inviter is. The invitation stays unused, because the inviter's certificate proves all that a
 * member needs. Throws `invite.…`.
 */
export async function locateInviter(
  pool: ClosedPool,
  typed: string,
  nowMs: number,
): Promise<Location> {
  const invitation = readCode(typed);
  const isKnown = pool.roster.sites.some(({ members }) =>
    members.some(({ admits }) => admits?.id.startsWith(invitation.root)),
  );
  const found = findInviter(invitation, nowMs, isKnown ? retryTimeoutMs : 0);
  const inviter = await (isKnown ? found : found.catch(errorMessage));
  if (typeof inviter === 'string') return { failure: inviter };
  const { address, root } = inviter;
  const exchange = (): Promise<void> => exchangeProofs(pool, address, [root.bytes]);
  await exchange();
  // If each had missed the admission of the other, it has only now learnt ours.
  if (pool.roster.siteOf(root.id) === undefined) await exchange();
  const site = pool.roster.siteOf(root.id);
  if (site === undefined) return {};
  // The port of gossip is a guess until the site announces it.
  const { gossip = address } =
    pool.neighbours.find((one) => one.site === site) ?? pool.neighbours[0] ?? {};
  return { inviter: { site, rpc: address, gossip: otherPort(address, gossip) } };
}

/** Asks whom a code would join, without using it. Throws `invite.…`. */
export async function previewInvitation(
  typed: string,
  nowMs: number,
): Promise<{ readonly address: string } & PreviewResponse> {
  const invitation = readCode(typed);
  const { address, root, proxy } = await findInviter(invitation, nowMs, previewRetryMs);
  const to = {
    address,
    credentials: credentialsOf(root),
    timeoutMs,
    preferProxy: proxy !== undefined,
  };
  try {
    return {
      address,
      ...(await callPool('preview', { secret: Buffer.from(invitation.secret) }, to)),
    };
  } catch (error) {
    throw callError(error as ServiceError, to);
  }
}

/** The inviter has just shown its certificate, so its port is open, and a call without an answer has stalled. */
export function callError(
  error: ServiceError,
  to: { address: string; timeoutMs: number },
): SyncerError {
  const reasons =
    error.code === status.DEADLINE_EXCEEDED
      ? stalledAt(to.address)
      : `${to.address}: ${grpcReason(error)}`;
  const cause = faultBehindOpenPort([reasons]);
  return cause === undefined
    ? fromServiceError(error, to)
    : new SyncerError('invite.unreachable', { reasons, cause }, error);
}

export function credentialsOf(root: Root): ChannelCredentials {
  const context = createSecureContext({ ca: pemOf(root.bytes), minVersion: 'TLSv1.3' });
  return ChannelCredentials.createFromSecureContext(context, {
    checkServerIdentity: () => undefined,
  });
}

/** Returns `address` with the port of another one. */
function otherPort(address: string, other: string): string {
  return address.slice(0, address.lastIndexOf(':')) + other.slice(other.lastIndexOf(':'));
}
