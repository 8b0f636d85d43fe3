// The syncers of one site share their tokens: one that is made or withdrawn at one syncer is so at all of them.

import { hash } from 'node:crypto';
import type { SiteTokens } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { callPool } from './call.ts';
import { credentialsFor } from './certificates.ts';
import type { ClosedPool } from './closed-pool.ts';

/** The tokens of this syncer. */
export interface TokenList {
  readonly list: string;
  learn(list: string): void;
  onChange(listener: () => void): () => void;
}

/**
 * How often we ask for missed changes. New ones are sent at once, so a higher value only delays a syncer that was
 * away.
 */
const intervalMs = 15_000;
const initialDelayMs = 2_000;
const timeoutMs = 5_000;

/** Answers another syncer of this site. */
export function answerTokens(tokens: TokenList, asked: SiteTokens): SiteTokens {
  if (asked.list !== '') tokens.learn(asked.list);
  const { list } = tokens;
  const digest = digestOf(list);
  return { list: digest === asked.digest ? '' : list, digest };
}

/** Compares the tokens with those of another syncer of this site, so that both end with the same. Never rejects. */
export async function compareTokens(
  pool: ClosedPool,
  tokens: TokenList,
  mate: { readonly address: string; readonly timeoutMs: number },
  logger: Logger,
): Promise<void> {
  try {
    const to = { ...mate, credentials: credentialsFor(pool, pool.site) };
    const digest = digestOf(tokens.list);
    const answer = await callPool('shareTokens', { list: '', digest }, to);
    if (answer.digest === digest) return;
    tokens.learn(answer.list);
    const { list } = tokens;
    if (digestOf(list) === answer.digest) return;
    await callPool('shareTokens', { list, digest: digestOf(list) }, to);
  } catch (error) {
    logger.debug({ address: mate.address, error: String(error) }, 'tokens could not be shared');
  }
}

/** Shares them with the syncers at `mates()`, `host:port` each; returns a function to stop. */
export function shareTokens(
  pool: ClosedPool,
  tokens: TokenList,
  mates: () => readonly string[],
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): () => void {
  let timer: Timer | undefined;
  const askAll = (): void => {
    for (const address of mates()) void compareTokens(pool, tokens, { address, timeoutMs }, logger);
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
