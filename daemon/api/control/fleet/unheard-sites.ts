// Only a site knows whom it lets manage it. So after a takeover, every site may be a managed one until it has reported or
// refused, and one that died earlier must not be passed over.

import type { MemberChannels } from '../../../mesh/member-channels.ts';
import type { StateStore } from '../../../store/ports.ts';
import { stateKeys } from '../../../store/state-keys.ts';

const prefix = stateKeys.heardSite;

export class UnheardSites {
  readonly #own: string;
  readonly #pool: Pick<MemberChannels, 'roster'>;
  readonly #store: StateStore;
  readonly #heard: Set<string>;

  constructor(
    own: string,
    pool: Pick<MemberChannels, 'roster'>,
    store: StateStore,
    saved: ReadonlyMap<string, string>,
  ) {
    this.#own = own;
    this.#pool = pool;
    this.#store = store;
    const keys = [...saved.keys()].filter((key) => key.startsWith(prefix));
    this.#heard = new Set(keys.map((key) => key.slice(prefix.length)));
  }

  /** Empty unless this member has taken over with a recovery file. */
  list(): string[] {
    const { roster } = this.#pool;
    const isHeir = roster.rootIds.some(
      (root) => roster.siteOf(root) === this.#own && roster.pastUses(root).length > 0,
    );
    if (!isHeir) return [];
    const others = new Set([this.#own, ...roster.workstations, ...this.#heard]);
    return roster.siteNames.filter((name) => !others.has(name)).sort();
  }

  heard(name: string): void {
    this.#heard.add(name);
    this.#store.putState(prefix + name, '');
  }
}
