// Remembers which key each site had when a rule first named it. Any member can expel a site and invite another key under its
// name, and that must not open what the rules here grant to the name.

import type { SiteIdentities, Succession, Successions } from '../model/succession.ts';
import { overrideKeys, type OverrideStore } from '../store/overrides.ts';
import type { SyncState } from './plan/state.ts';
import { grantedNames } from './rules/audience.ts';

export class SiteKeys {
  /** Empty in an open pool. */
  identities: SiteIdentities = new Map();
  readonly #state: Pick<SyncState, 'cluster' | 'rules' | 'leads' | 'moves' | 'peers'>;
  readonly #overrides: OverrideStore;
  readonly #accepted = new Map<string, string>();

  constructor(state: SyncState, overrides: OverrideStore) {
    this.#state = state;
    this.#overrides = overrides;
  }

  /** Returns whether the override is one of ours. */
  take(key: string, value: string | undefined): boolean {
    if (!key.startsWith(overrideKeys.siteKey)) return false;
    if (value !== undefined) this.#accepted.set(key.slice(overrideKeys.siteKey.length), value);
    return true;
  }

  /** Returns the present name of a site, and its former ones. */
  namesOf(site: string): readonly string[] {
    return [site, ...(this.identities.get(site)?.renamedFrom ?? [])];
  }

  accept(site: string): void {
    const { firstKey } = this.identities.get(site) ?? {};
    if (firstKey !== undefined) for (const name of this.namesOf(site)) this.#put(name, firstKey);
  }

  /** Notes the keys of newly named sites. A key that changes while no rule names its site needs no decision. */
  review(): void {
    const { rules, leads, moves, peers } = this.#state;
    if (!leads) return;
    const granted = grantedNames(rules.source);
    for (const [site, { firstKey, earlierKey = firstKey, replacedKey }] of this.identities) {
      // The note may be lost that the rules mean an earlier key.
      const meant = peers.pauses.unconfirmed === undefined ? firstKey : earlierKey;
      for (const name of this.namesOf(site)) {
        const isKnown = this.#accepted.has(name);
        // The two daemons of a move share these keys, but not all rules.
        const isDue = granted.has(name) ? !isKnown : isKnown && moves.active.length === 0;
        if (isDue) this.#put(name, meant);
        if (replacedKey && this.#accepted.get(name) === replacedKey) this.#put(name, firstKey);
      }
    }
  }

  /** Returns the successions of the other sites, with their renames and new keys. */
  addTo(successions: Successions): Successions {
    const { cluster, rules } = this.#state;
    const granted = grantedNames(rules.source);
    const all = new Map<string, Succession>(successions);
    for (const [site, { firstKey, replacedKey, renamedFrom }] of this.identities) {
      const hasNewKey = this.namesOf(site).some(
        (name) =>
          granted.has(name) &&
          ![firstKey, replacedKey].includes(this.#accepted.get(name) ?? firstKey),
      );
      const { predecessors = [], isProven = true } = all.get(site) ?? {};
      const unprovenName = (isProven ? [] : predecessors).find(
        (name) => granted.has(name) && !renamedFrom.includes(name) && !this.identities.has(name),
      );
      const isPlain = !hasNewKey && renamedFrom.length === 0 && unprovenName === undefined;
      if (site === cluster || isPlain) continue;
      const names = renamedFrom.filter((name) => !predecessors.includes(name));
      all.set(site, {
        predecessors: [...names, ...predecessors],
        isProven,
        renamedFrom,
        hasNewKey,
        ...(unprovenName !== undefined && { unprovenName }),
      });
    }
    return all;
  }

  #put(name: string, key: string): void {
    if (this.#accepted.get(name) === key) return;
    this.#accepted.set(name, key);
    this.#overrides.putState(overrideKeys.siteKey + name, key);
  }
}
