// Members exchange what they know of the pool: new statements at once, and everything from time to time, so that members that
// were away learn it within seconds. Members that cannot be dialled learn it over their links (mesh/links/statements.ts).

import { ChannelCredentials, Metadata } from '@grpc/grpc-js';
import { createSecureContext } from 'node:tls';
import type { Knowledge as PoolState } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { credentialsFor } from '../transport/certificates.ts';
import type { Paths } from '../transport/paths.ts';
import type { Endpoint } from '../transport/types.ts';
import { callPool } from './call.ts';
import type { ClosedPool } from './closed-pool.ts';
import { expulsionTrailer } from './pool-service.ts';
import { ownProof, takeProof } from './proof.ts';
import { pemOf } from './site-key.ts';
import { signedTexts, type SignedText } from './statement.ts';

export interface ExchangeOptions {
  /** Members to which these have no direct path are only asked by `broadcast`. */
  readonly paths: Pick<Paths, 'use' | 'isDirect'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface Exchange {
  /** Sends what we know to all reachable members. Returns how many there are, and how many have answered. */
  broadcast(): Promise<{ readonly told: number; readonly present: number }>;
  stop(): void;
}

/** Pause between two exchanges with a random member. A member without links that nobody can dial learns of changes this late. */
const intervalMs = 4_000;
const timeoutMs = 5_000;
/** How many members we forward new statements to, so that the number of informed members multiplies at each step. */
const fanOut = 3;

/** How many members are asked at a start, and how long one that does not answer delays it. */
const catchUpPeers = 8;
export const catchUpTimeoutMs = 5_000;

/**
 * Asks other members what has happened, before this member opens its ports: it may have been away during an expulsion, or
 * be restored from a backup. Ends when two sites have answered, because one of them may be the expelled site.
 */
export async function catchUp(pool: ClosedPool, logger: Logger): Promise<void> {
  // A workstation is often off, and would delay every start.
  const { workstations } = pool.roster;
  const members = pool.neighbours.filter(
    ({ site }) => pool.roster.has(site) && !workstations.includes(site),
  );
  // The only other member would not report its own expulsion, but it knows whether the pool has been closed since.
  if (members.length < (pool.roster.isClosed ? 2 : 1)) return;
  const answers: PoolState[] = [];
  const answered = new Set<string>();
  const enough = Promise.withResolvers<undefined>();
  const asking = members.slice(0, catchUpPeers).map(async ({ site, rpc: address }) => {
    const to = { address, credentials: credentialsFor(pool, site), timeoutMs: catchUpTimeoutMs };
    answers.push(await callPool('exchange', inquiry(pool), to));
    if (answered.add(site).size === 2) enough.resolve(undefined);
  });
  await Promise.race([enough.promise, Promise.allSettled(asking)]);
  if (answers.length === 0) {
    logger.info({}, 'no other member answers: starting with the stored list of members');
    return;
  }
  // All at once, so that no statement of an expelled site counts even for a moment.
  pool.learn({
    statements: answers.flatMap(({ statements }) => statements),
    keys: answers.flatMap(({ keys }) => keys),
  });
  pool.inviter.caughtUp();
}

/** Asks for new statements. The proof is for a member that has missed our admission. */
function inquiry(pool: ClosedPool): PoolState {
  return { statements: ownProof(pool), keys: [], digest: pool.digest };
}

/**
 * Settles who belongs to the pool with a syncer that refuses us, or that we refuse. Only one with a certificate of these
 * roots is told anything. Never rejects.
 */
export async function exchangeProofs(
  pool: ClosedPool,
  address: string,
  roots: readonly Uint8Array[],
): Promise<void> {
  const isKnown = roots.length > 0;
  const context = createSecureContext({ ...pool.tls(pool.site), ca: roots.map(pemOf) });
  const credentials = ChannelCredentials.createFromSecureContext(context, {
    rejectUnauthorized: isKnown,
    checkServerIdentity: () => undefined,
  });
  const question = isKnown ? inquiry(pool) : { statements: [], keys: [], digest: '' };
  const answer = callPool('exchange', question, { address, credentials, timeoutMs });
  takeProof(pool, await answer.then(({ statements }) => statements, expulsionIn));
}

/** Returns the statements with which a refusal tells us of our expulsion. They are signed, so they cannot be forged. */
function expulsionIn(error: unknown): SignedText[] {
  const metadata = error instanceof Error && 'metadata' in error ? error.metadata : undefined;
  return metadata instanceof Metadata
    ? metadata.get(expulsionTrailer).flatMap((one) => signedTexts(one.toString()))
    : [];
}

export function startExchange(
  pool: ClosedPool,
  acquaintances: () => readonly Endpoint[],
  { paths, clock, random, logger }: ExchangeOptions,
): Exchange {
  let timer: Timer | undefined;
  const known = (): readonly Endpoint[] =>
    acquaintances().filter(({ site }) => pool.roster.has(site));

  const isDirect = (peer: Endpoint): boolean => paths.isDirect(peer);

  /** `isPush` is true if the member does not know everything that we know. */
  const ask = async (peer: Endpoint, isPush: boolean): Promise<boolean> => {
    const { site, address } = peer;
    try {
      const call = (question: PoolState): Promise<PoolState> =>
        paths.use(peer, (path) =>
          callPool('exchange', question, {
            ...path,
            credentials: credentialsFor(pool, site),
            timeoutMs,
          }),
        );
      const answer = await call(isPush ? pool.sharedState : inquiry(pool));
      pool.learn(answer);
      pool.inviter.caughtUp();
      // It does not know yet what only we know. The credentials are made anew, in case it was just expelled.
      if (answer.digest !== pool.digest) await call(pool.sharedState);
      return true;
    } catch (error) {
      pool.learn({ statements: expulsionIn(error), keys: [] });
      logger.debug({ site, address, error: String(error) }, 'exchange with a member failed');
      return false;
    }
  };
  const randomPeers = (count: number): readonly Endpoint[] => {
    const left = [...known()];
    const chosen: Endpoint[] = [];
    while (left.length > 0 && chosen.length < count) {
      chosen.push(...left.splice(Math.floor(random.next() * left.length), 1));
    }
    return chosen.filter(isDirect);
  };
  const exchangeNow = (): void => {
    timer = clock.after(intervalMs * (0.75 + 0.5 * random.next()), exchangeNow);
    for (const one of randomPeers(1)) void ask(one, false);
  };
  const broadcast = async (): Promise<{ told: number; present: number }> => {
    const answers = await Promise.all(known().map((one) => ask(one, true)));
    return { told: answers.filter(Boolean).length, present: answers.length };
  };
  const stopListening = pool.onChange(({ isOurs }) => {
    // Our own statements go to all members, because nobody else knows them yet.
    for (const one of isOurs ? known().filter(isDirect) : randomPeers(fanOut)) void ask(one, true);
  });
  exchangeNow();
  return {
    broadcast,
    stop() {
      timer?.cancel();
      stopListening();
    },
  };
}
