// Joins a pool with an invitation. Nothing is sent before it is certain who answers.

import { ChannelCredentials, status, type ServiceError } from '@grpc/grpc-js';
import { X509Certificate } from 'node:crypto';
import { connect, createSecureContext } from 'node:tls';
import { fromServiceError } from '../../../proto/control/error-transport.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type {
  JoinResponse,
  PreviewResponse,
  SiteSettings,
} from '../../../proto/gen/syncer/pool/v1/pool.ts';
import { readAddress } from '../../support/address.ts';
import { enterPool, type EnrolmentTarget } from './enrolment.ts';
import { callPool } from './call.ts';
import { readCode, type Invitation } from './code.ts';
import { hashOf } from './invitations.ts';
import { joiningKey } from './pool-file.ts';
import { consentText } from './statement.ts';
import { pemOf, readRoot, type Root } from './site-key.ts';

const timeoutMs = 5_000;
/** The inviter may be restarting just now. */
const retryTimeoutMs = 15_000;
/** The same while a person waits for a preview. */
const previewRetryMs = 3_000;
const retryIntervalMs = 500;

/** Applies the settings of the site. If that rejects, the same code can be tried again. */
export type AdoptSettings = (settings: SiteSettings, inviterHost: string) => Promise<void>;

/** Joins, and stores the membership. Returns the inviting site, and all sites. Throws `invite.…` or `store.unwritable`. */
export async function joinPool(
  typed: string,
  place: EnrolmentTarget & { readonly isReplica: boolean; readonly adopt?: AdoptSettings },
  nowMs: number,
): Promise<{ readonly site: string; readonly sites: readonly string[] }> {
  const invitation = readCode(typed);
  const key = joiningKey(place.dataDir, hashOf(invitation.secret));
  const { address, root } = await findInviter(invitation, nowMs, retryTimeoutMs);
  const { site, node, isReplica: replica } = place;
  const request = {
    secret: Buffer.from(invitation.secret),
    site,
    node,
    root: key.root,
    replica,
    consent: key.sign(consentText(site)),
    nowMs,
    takesSettings: place.adopt !== undefined,
  };
  const credentials = credentialsOf(root);
  let answer: JoinResponse;
  try {
    answer = await callPool('join', request, { address, credentials, timeoutMs: retryTimeoutMs });
  } catch (error) {
    throw fromServiceError(error as ServiceError, { address, timeoutMs: retryTimeoutMs });
  }
  if (answer.siteSettings !== undefined) {
    await place.adopt?.(answer.siteSettings, readAddress(address).host);
  }
  // We can reach the address that answered, whatever address the other side knows of itself.
  const reached = answer.neighbours.flatMap(({ site: name, gossip }) =>
    name === answer.site ? [{ site: name, rpc: address, gossip: otherPort(address, gossip) }] : [],
  );
  const neighbours = [...reached.slice(0, 1), ...answer.neighbours];
  const sites = enterPool(place, key, { ...answer, neighbours });
  return { site: answer.site, sites };
}

/**
 * Asks whom a code would join, without using it. An older syncer only proves that it has made the code. Throws
 * `invite.…`.
 */
export async function previewInvitation(
  typed: string,
  nowMs: number,
): Promise<{ readonly address: string } & Partial<PreviewResponse>> {
  const invitation = readCode(typed);
  const { address, root } = await findInviter(invitation, nowMs, previewRetryMs);
  const to = { address, credentials: credentialsOf(root), timeoutMs };
  try {
    return {
      address,
      ...(await callPool('preview', { secret: Buffer.from(invitation.secret) }, to)),
    };
  } catch (error) {
    if ((error as ServiceError).code === status.UNIMPLEMENTED) return { address };
    throw fromServiceError(error as ServiceError, to);
  }
}

function credentialsOf(root: Root): ChannelCredentials {
  const context = createSecureContext({ ca: pemOf(root.bytes), minVersion: 'TLSv1.3' });
  return ChannelCredentials.createFromSecureContext(context, {
    checkServerIdentity: () => undefined,
  });
}

/** Returns `address` with the port of another one. */
function otherPort(address: string, other: string): string {
  return address.slice(0, address.lastIndexOf(':')) + other.slice(other.lastIndexOf(':'));
}

/** Returns the first address of the invitation at which the expected root answers. */
async function findInviter(
  { addresses, root: wanted }: Invitation,
  nowMs: number,
  retryForMs: number,
): Promise<{ readonly address: string; readonly root: Root }> {
  const untilMs = performance.now() + retryForMs;
  for (;;) {
    const found = await Promise.allSettled(
      addresses.map((address) => fetchRoot(address, wanted, nowMs)),
    );
    for (const one of found) if (one.status === 'fulfilled') return one.value;
    const reasons = found.flatMap((one) =>
      one.status === 'rejected' ? [one.reason as unknown] : [],
    );
    const named = reasons.find((reason) => reason instanceof SyncerError);
    if (named !== undefined) throw named;
    if (performance.now() > untilMs) {
      const texts = reasons.map((reason) => (reason instanceof Error ? reason.message : ''));
      throw new SyncerError('invite.unreachable', { reasons: texts.join('; ') });
    }
    await new Promise((resolve) => setTimeout(resolve, retryIntervalMs));
  }
}

/** Reads the certificates that an address shows, and hangs up. */
function fetchRoot(
  address: string,
  wanted: string,
  nowMs: number,
): Promise<{ readonly address: string; readonly root: Root }> {
  const { host, port } = readAddress(address);
  return new Promise((resolve, reject) => {
    const socket = connect({
      host,
      port: Number(port),
      timeout: timeoutMs,
      ALPNProtocols: ['h2'],
      minVersion: 'TLSv1.3',
      // The invitation contains the expected root.
      rejectUnauthorized: false,
    });
    socket.once('error', (error: Error) => {
      socket.destroy();
      reject(error);
    });
    socket.once('timeout', () => socket.destroy(new Error(`${address} is silent`)));
    socket.once('secureConnect', () => {
      const { raw, issuerCertificate } = socket.getPeerCertificate(true);
      socket.destroy();
      // A server without a certificate does not belong to the pool either.
      const root = readRoot(
        (issuerCertificate as { raw?: Buffer } | undefined)?.raw ?? Buffer.of(),
      );
      if (root?.id.startsWith(wanted) !== true) {
        reject(new SyncerError('invite.other-site', { address }));
        return;
      }
      const { validFromDate: from, validToDate: to } = new X509Certificate(raw);
      if (nowMs >= from.getTime() && nowMs <= to.getTime()) {
        resolve({ address, root });
        return;
      }
      const here = new Date(nowMs).toISOString();
      const times = { here, from: from.toISOString(), to: to.toISOString() };
      reject(new SyncerError('invite.clock', times));
    });
  });
}
