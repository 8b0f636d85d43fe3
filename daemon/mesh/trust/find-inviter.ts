// Finds the address of an invitation at which the inviter answers, directly or through a proxy.

import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { connect, type DetailedPeerCertificate } from 'node:tls';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import {
  dial,
  DialError,
  faultBehindOpenPort,
  stalledAt,
  type Dialled,
} from '../../support/dial.ts';
import { handshakeFailure } from '../../support/handshake.ts';
import { hasProxyVariable } from '../../support/proxy/environment-proxy.ts';
import type { Invitation } from './code.ts';
import { readRoot, type Root } from './site-key.ts';

/** For the direct attempt's head start, the proxy and TLS, over a slow line. */
const timeoutMs = 7_000;
const retryIntervalMs = 500;
/** Once an address has answered, a better one gets this long to answer too. */
const graceMs = 300;

type Wanted = Pick<Invitation, 'addresses' | 'root'>;

export interface Inviter {
  readonly address: string;
  readonly root: Root;
  /** `undefined` if it answered directly. */
  readonly proxy: string | undefined;
}

/** Returns the best address at which the expected root answers. Throws `invite.…`. */
export async function findInviter(
  invitation: Wanted,
  nowMs: number,
  retryForMs: number,
): Promise<Inviter> {
  const untilMs = performance.now() + retryForMs;
  for (;;) {
    try {
      return await tryAddresses(invitation, nowMs);
    } catch (error) {
      const reasons = (error as AggregateError).errors as readonly unknown[];
      const named = reasons.find((reason) => reason instanceof SyncerError);
      if (named !== undefined) throw named;
      if (performance.now() > untilMs) throw unreachable(reasons);
    }
    await wait(retryIntervalMs);
  }
}

/** Prefers a direct answer, then the order of the invitation. Rejects with an `AggregateError`. */
async function tryAddresses({ addresses, root }: Wanted, nowMs: number): Promise<Inviter> {
  const decided = new AbortController();
  const { signal } = decided;
  const limit = setTimeout(() => decided.abort(), timeoutMs);
  const attempts = addresses.map((address) => fetchRoot(address, root, nowMs, signal));
  try {
    const first = await Promise.any(attempts);
    if (first.address === addresses[0] && first.proxy === undefined) return first;
    const grace = setTimeout(() => decided.abort(), graceMs);
    const settled = await Promise.allSettled(attempts);
    clearTimeout(grace);
    const found = settled.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
    return found.find(({ proxy }) => proxy === undefined) ?? found[0] ?? first;
  } finally {
    decided.abort();
    clearTimeout(limit);
  }
}

async function fetchRoot(
  address: string,
  wanted: string,
  nowMs: number,
  signal: AbortSignal,
): Promise<Inviter> {
  const dialled = await dial(address, { signal });
  const { proxy } = dialled;
  const { raw, issuerCertificate } = await fetchCertificate(address, dialled, signal);
  // A server without a certificate does not belong to the pool either.
  const root = readRoot((issuerCertificate as { raw?: Buffer } | undefined)?.raw ?? Buffer.of());
  if (root?.id.startsWith(wanted) !== true) {
    throw new SyncerError('invite.other-site', { address, proxy: proxy ?? 'none' });
  }
  const { validFromDate: from, validToDate: to } = new X509Certificate(raw);
  const here = new Date(nowMs).toISOString();
  if (nowMs < from.getTime() || nowMs > to.getTime())
    throw new SyncerError('invite.clock', { here, from: from.toISOString(), to: to.toISOString() });
  // Some stored roots only begin in 2020.
  const { validFromDate: rootFrom } = new X509Certificate(root.bytes);
  if (nowMs < rootFrom.getTime())
    throw new SyncerError('invite.before-root', { here, from: rootFrom.toISOString() });
  return { address, root, proxy };
}

/** Reads the certificates that the other end shows, and hangs up. */
async function fetchCertificate(
  address: string,
  { socket, proxy }: Dialled,
  signal: AbortSignal,
): Promise<DetailedPeerCertificate> {
  const tls = connect({
    socket,
    ALPNProtocols: ['h2'],
    minVersion: 'TLSv1.3',
    // The invitation contains the expected root.
    rejectUnauthorized: false,
  }).on('error', () => undefined);
  try {
    await once(tls, 'secureConnect', { signal });
    return tls.getPeerCertificate(true);
  } catch (error) {
    const reason = signal.aborted ? stalledAt(address) : `${address}: ${handshakeFailure(error)}`;
    throw proxy === undefined
      ? new DialError(reason, undefined)
      : new DialError(`${reason}, through the proxy ${proxy}`, 'failed');
  } finally {
    tls.destroy();
  }
}

/** If the proxy forbids one address and fails to reach another, the other one is closer to working. */
const problemOrder = ['invalid', 'login', 'scheme', 'failed', 'forbidden'] as const;

function unreachable(errors: readonly unknown[]): SyncerError {
  const failures = errors.filter((error) => error instanceof DialError);
  const problem = problemOrder.find((one) => failures.some((each) => each.proxyProblem === one));
  const reasons = errors.map((error) =>
    error instanceof DialError ? error.reasons : errorMessage(error),
  );
  const isRefused =
    !hasProxyVariable(process.env) &&
    problem === undefined &&
    reasons.every((one) => one.includes('ECONNREFUSED'));
  return new SyncerError('invite.unreachable', {
    reasons: reasons.join('; '),
    cause: faultBehindOpenPort(reasons) ?? (isRefused ? 'refused' : 'other'),
    proxy: problem ?? (hasProxyVariable(process.env) ? 'exempt' : 'none'),
  });
}

/** Returns the error of a daemon's join, with another remedy if only the caller's shell has a proxy. */
export function withShellProxy(error: unknown, shell: NodeJS.ProcessEnv): unknown {
  const isUnreachable = error instanceof SyncerError && error.code === 'invite.unreachable';
  return isUnreachable &&
    error.parameters.proxy === 'none' &&
    faultBehindOpenPort([String(error.parameters.reasons)]) === undefined &&
    hasProxyVariable(shell)
    ? new SyncerError(error.code, { ...error.parameters, proxy: 'shell', cause: 'other' }, error)
    : error;
}
