// Tells the operator which tokens and grants are valid after a restore.

import type { Tokens } from '../api/auth/tokens.ts';
import type { RestoreReport } from '../monitor/health/storage-conditions.ts';

/** `syncer token list` shows the others. */
const maxNames = 20;

/** Returns a function for the current report. */
export function reportRestore(atMs: number, tokens: Tokens): () => RestoreReport {
  return () => {
    const valid = tokens.all.filter((token) => tokens.counts(token));
    const named = valid.slice(0, maxNames).map(({ name, role }) => `${name} (${role})`);
    const names = named.join(', ') + (valid.length > maxNames ? ', …' : '');
    const managers =
      tokens.grants.map(({ name, role }) => `${name} (${role})`).join(', ') || 'none';
    return { atMs, count: valid.length, names, managers };
  };
}
