// Which services of peers go to which local service, under one set of import rules.

import { serviceKeyText, withoutVersion } from '../../model/service.ts';
import type { PeerService } from '../peers/peer-records.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { roughName } from '../rules/dubbo-names.ts';
import type { CompiledRules } from '../rules/rules.ts';
import type { Contribution } from './desired.ts';
import { KeysByName } from '../local/keys-by-name.ts';
import { ownSpelling, type Spellings } from './spellings.ts';

export class Contributions {
  readonly rules: CompiledRules;
  /** `undefined` if the registry here ignores case, and so needs no aliases. */
  readonly #spellings: Spellings | undefined;
  readonly #byKey = new Map<string, Set<Contribution>>();
  /** `withoutVersion` → the keys of all versions that peers export. */
  readonly #versions = new Map<string, Set<string>>();
  /** By `roughName`. */
  readonly #namesakes = new KeysByName();
  readonly #bySource = new Map<PeerService, Contribution>();

  constructor(rules: CompiledRules, spellings: Spellings | undefined) {
    this.rules = rules;
    this.#spellings = spellings;
  }

  /** Takes a changed service of a peer; returns the keys of the affected local services. */
  refresh(peer: PeerState, source: PeerService): readonly string[] {
    const before = this.#bySource.get(source);
    const exported = source.record?.service;
    const affected = before === undefined ? [] : this.keysAround(before);
    const needsSpelling = this.#spellings !== undefined;
    const spelling = before?.spelling ?? (needsSpelling ? ownSpelling(source) : undefined);
    if (before?.exported === exported && before?.spelling === spelling) return affected;
    if (exported === undefined) {
      this.#bySource.delete(source);
      if (before !== undefined) this.#detach(before, true);
      return before === undefined ? [] : [...affected, ...this.keysAround(before)];
    }
    const verdict = this.rules.importVerdict(exported, peer.cluster);
    const service = verdict.rename?.(exported, peer.cluster) ?? exported;
    const keyText = serviceKeyText(service);
    const contribution = { peer, source, verdict, exported, service, keyText, spelling };
    this.#attach(contribution);
    if (before !== undefined) this.#detach(before, false);
    return [...new Set([...affected, ...this.keysAround(contribution)])];
  }

  /** Returns the keys of all local services that peers contribute to, also with an alias. */
  keys(): Iterable<string> {
    const aliases = this.#spellings?.all() ?? [];
    if (aliases.length === 0) return this.#byKey.keys();
    return new Set([...this.#byKey.keys(), ...aliases.map(({ keyText }) => keyText)]);
  }
  /** Returns the keys of the local services that a contribution affects: its own, and those of other spellings. */
  keysAround({ keyText }: Contribution): readonly string[] {
    return [keyText, ...(this.#spellings?.around(keyText) ?? []).map((alias) => alias.keyText)];
  }
  contributionOf(source: PeerService): Contribution | undefined {
    return this.#bySource.get(source);
  }
  /** Whether neither the peer's service nor the rules have changed since a plan used this contribution. */
  isCurrent(contribution: Contribution): boolean {
    return this.#bySource.get(contribution.source) === (contribution.aliasOf ?? contribution);
  }
  /** Returns what peers contribute to a local service, including what a rule excludes, but no aliases. */
  contributions(keyText: string): Iterable<Contribution> {
    return this.#byKey.get(keyText) ?? [];
  }
  /** Returns `contributions`, followed by the aliases of other spellings. */
  withAliases(keyText: string): Iterable<Contribution> {
    const aliases = this.#spellings?.around(keyText) ?? [];
    if (aliases.length === 0) return this.contributions(keyText);
    return [...this.contributions(keyText), ...aliases.filter((each) => each.keyText === keyText)];
  }

  /** Returns the keys of all versions of this service that peers export. */
  versionsOf(keyText: string): Iterable<string> {
    const name = withoutVersion(keyText);
    const own = this.#versions.get(name) ?? [];
    const aliases = this.#spellings?.around(keyText) ?? [];
    if (aliases.length === 0) return own;
    const keys = aliases.map((alias) => alias.keyText);
    return new Set([...own, ...keys.filter((key) => withoutVersion(key) === name)]);
  }

  /** Returns the keys of the services with this `roughName`, also those of aliases. */
  *namesakes(name: string): Iterable<string> {
    for (const keyText of this.#namesakes.keysOf(name)) {
      yield keyText;
      for (const alias of this.#spellings?.around(keyText) ?? []) yield alias.keyText;
    }
  }

  /** Whether all services with this `roughName` are versions of `family`, and have no aliases. */
  hasOnlyFamily(name: string, family: string): boolean {
    const [first] = this.#namesakes.keysOf(name);
    const aliases = first === undefined ? undefined : this.#spellings?.around(first);
    return this.#namesakes.hasOnlyFamily(name, family) && (aliases?.length ?? 0) === 0;
  }

  #attach(contribution: Contribution): void {
    const { source, keyText } = contribution;
    const name = withoutVersion(keyText);
    this.#bySource.set(source, contribution);
    this.#byKey.set(keyText, (this.#byKey.get(keyText) ?? new Set()).add(contribution));
    this.#versions.set(name, (this.#versions.get(name) ?? new Set<string>()).add(keyText));
    this.#namesakes.set(keyText, roughName(contribution.service));
    this.#spellings?.add(contribution);
  }

  #detach(contribution: Contribution, hasLeft: boolean): void {
    this.#spellings?.delete(contribution, hasLeft);
    const set = this.#byKey.get(contribution.keyText);
    set?.delete(contribution);
    if (set?.size !== 0) return;
    this.#byKey.delete(contribution.keyText);
    this.#namesakes.set(contribution.keyText, undefined);
    const name = withoutVersion(contribution.keyText);
    const versions = this.#versions.get(name);
    versions?.delete(contribution.keyText);
    if (versions?.size === 0) this.#versions.delete(name);
  }
}
