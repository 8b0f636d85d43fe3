// The syncers of one site share their tokens: one that is made or withdrawn at one syncer is so at all of them.

import { hash } from 'node:crypto';
import type { SiteTokens } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { credentialsFor } from '../transport/certificates.ts';
import { callPool } from './call.ts';
import type { ClosedPool } from './closed-pool.ts';

/** The tokens of this syncer. */
export interface TokenList {
  readonly list: string;
  learn(list: string, isTrusted: boolean): void;
  onChange(listener: () => void): () => void;
}

/**
 * How often we ask for missed changes. New changes are sent at once, so this only delays a syncer that was down.
 */
const intervalMs = 15_000;
const initialDelayMs = 2_000;
const timeoutMs = 5_000;

/** Answers another syncer of this site. */
export function answerTokens(tokens: TokenList, asked: SiteTokens, isTrusted: boolean): SiteTokens {
  if (asked.list !== '') tokens.learn(asked.list, isTrusted);
  const { list } = tokens;
  const digest = digestOf(list);
  return { list: digest === asked.digest ? '' : list, digest };
}

/** Compares the tokens with those of another syncer of this site, so that both end with the same. Never rejects. */
export async function compareTokens(
  pool: ClosedPool,
  tokens: TokenList,
  replica: { readonly address: string; readonly timeoutMs: number },
  logger: Logger,
): Promise<void> {
  try {
    const to = { ...replica, credentials: credentialsFor(pool, pool.site) };
    const digest = digestOf(tokens.list);
    const answer = await callPool('shareTokens', { list: '', digest }, to);
    if (answer.digest === digest) return;
    // Any syncer of the site may have answered. A trusted one also sends its tokens by itself.
    tokens.learn(answer.list, pool.roster.untrustedBy(pool.root).length === 0);
    const { list } = tokens;
    if (digestOf(list) === answer.digest) return;
    await callPool('shareTokens', { list, digest: digestOf(list) }, to);
  } catch (error) {
    logger.debug({ address: replica.address, error: String(error) }, 'tokens could not be shared');
  }
}

/** Shares the tokens with the syncers at `replicas()`, `host:port` each. Returns the function that stops sharing. */
export function shareTokens(
  pool: ClosedPool,
  tokens: TokenList,
  replicas: () => readonly string[],
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): () => void {
  let timer: Timer | undefined;
  const askAll = (): void => {
    for (const address of replicas())
      void compareTokens(pool, tokens, { address, timeoutMs }, logger);
  };
  const keepAsking = (): void => {
    timer = clock.after(intervalMs, keepAsking);
    askAll();
  };
  timer = clock.after(initialDelayMs, keepAsking);
  const stopListening = tokens.onChange(askAll);
  return () => {
    timer?.cancel();
    stopListening();
  };
}

function digestOf(list: string): string {
  return hash('sha256', list, 'hex');
}
