// Which of the informer's rules apply to a source: those that it declares, and those that follow from its database.

import type { Source, SourceTraits } from './source.ts';

export interface InformerTraits extends SourceTraits {
  /** See `RegistryDatabase.perTenant`. */
  readonly perTenant?: boolean;
  /** No lease ends early, so an instance that leaves within its first lease was deregistered. */
  readonly exactLeases?: boolean;
  /**
   * Copies are tracked from the moment that we write them, and a missing one needs the same proof as a native.
   * Otherwise it is reported right after the confirmation read, and counts as no loss. One that we deleted needs neither.
   */
  readonly judgesCopies?: boolean;
}

export function deriveTraits({
  traits = {},
  database,
}: Pick<Source, 'traits' | 'database'>): InformerTraits {
  if (database === undefined) return traits;
  return { ...traits, perTenant: database.perTenant, exactLeases: true, judgesCopies: true };
}
