// Tells the operator which tokens and grants are valid after a restore, in the log and in the status.

import { createTranslator } from '../../proto/text/translate.ts';
import type { Tokens } from '../api/auth/tokens.ts';
import type { RestoreReport } from '../monitor/health/storage-conditions.ts';
import type { Logger } from '../support/logger.ts';

/** `syncer token list` shows the others. */
const maxNames = 20;

/** Logs the report, and returns a function for the current one. Call it once the replicas have compared their tokens. */
export function reportRestore(atMs: number, tokens: Tokens, logger: Logger): () => RestoreReport {
  const report = () => {
    const valid = tokens.all.filter((token) => tokens.counts(token));
    const named = valid.slice(0, maxNames).map(({ name, role }) => `${name} (${role})`);
    const names = named.join(', ') + (valid.length > maxNames ? ', …' : '');
    const managers =
      tokens.grants.map(({ name, role }) => `${name} (${role})`).join(', ') || 'none';
    return { atMs, count: valid.length, names, managers };
  };
  const english = createTranslator('en');
  const text = english('health.text.state-restored', report());
  logger.warn({}, `${text} ${english('health.remedy.state-restored')}`);
  return report;
}
