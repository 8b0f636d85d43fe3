// The mark that each site has last announced of its rules. The line for a new machine has a copy of those rules, and must
// not work once they have changed. The marks are stored, because the site may be dead by then.

import { SyncerError } from '../../../proto/errors.ts';
import type { PoolContent } from './pool-file.ts';
import type { Replacement } from './replacement.ts';

type Stored = NonNullable<PoolContent['rulesMarks']>;

export class RulesMarks {
  readonly #bySite: Map<string, string>;
  readonly #save: () => void;

  constructor(stored: Stored | undefined, save: () => void) {
    this.#bySite = new Map(stored);
    this.#save = save;
  }

  get stored(): Stored {
    return [...this.#bySite];
  }

  /** What a syncer has said before it stopped may be older than the known mark. */
  note(site: string, mark: string, isAlive: boolean): void {
    const known = this.#bySite.get(site);
    if (known === mark || (known !== undefined && !isAlive)) return;
    this.#bySite.set(site, mark);
    this.#save();
  }

  /** Throws `invite.rules-changed`. Who has never heard the site knows no better than the signer of the order. */
  requireCurrent({ site, rules }: Replacement): void {
    if (rules !== undefined && rules !== (this.#bySite.get(site) ?? rules))
      throw new SyncerError('invite.rules-changed', { site });
  }
}
