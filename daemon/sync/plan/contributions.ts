// Which services of peers go to which local service, under one set of import rules.

import { serviceKeyText, withoutVersion } from '../../model/service.ts';
import type { PeerService } from '../peers/peer-records.ts';
import type { PeerState } from '../peers/peer-state.ts';
import type { CompiledRules } from '../rules/rules.ts';
import type { Contribution } from './desired.ts';

export class Contributions {
  readonly rules: CompiledRules;
  readonly #byKey = new Map<string, Set<Contribution>>();
  /** `withoutVersion` → the keys of all versions that peers export. */
  readonly #versions = new Map<string, Set<string>>();
  readonly #bySource = new Map<PeerService, Contribution>();

  constructor(rules: CompiledRules) {
    this.rules = rules;
  }

  /** Takes a changed service of a peer; returns the keys of the affected local services. */
  refresh(peer: PeerState, source: PeerService): readonly string[] {
    const before = this.#bySource.get(source);
    const record = source.record;
    if (record === undefined) {
      if (before !== undefined) this.#detach(before);
      return before === undefined ? [] : [before.keyText];
    }
    const { service: exported } = record;
    if (before?.exported === exported) return [before.keyText];
    const verdict = this.rules.importVerdict(exported, peer.cluster);
    const service = verdict.rename?.(exported, peer.cluster) ?? exported;
    const keyText = serviceKeyText(service);
    if (before !== undefined) this.#detach(before);
    if (before?.verdict !== verdict || verdict.choose !== undefined) {
      // Tags and properties of the service may have changed what rules do to its instances.
      for (const instance of source.instances.values()) instance.derived = undefined;
    }
    const contribution = { peer, source, verdict, exported, service, keyText };
    this.#bySource.set(source, contribution);
    const set = this.#byKey.get(keyText);
    if (set === undefined) this.#addKey(keyText, contribution);
    else set.add(contribution);
    return before === undefined || before.keyText === keyText
      ? [keyText]
      : [before.keyText, keyText];
  }

  keys(): Iterable<string> {
    return this.#byKey.keys();
  }
  contributionOf(source: PeerService): Contribution | undefined {
    return this.#bySource.get(source);
  }
  /** Returns what peers contribute to a local service, including what a rule excludes. */
  contributions(keyText: string): Iterable<Contribution> {
    return this.#byKey.get(keyText) ?? [];
  }

  /** Returns the keys of all versions of this service that peers export. */
  versionsOf(keyText: string): Iterable<string> {
    return this.#versions.get(withoutVersion(keyText)) ?? [];
  }

  #detach(contribution: Contribution): void {
    this.#bySource.delete(contribution.source);
    const set = this.#byKey.get(contribution.keyText);
    set?.delete(contribution);
    if (set?.size !== 0) return;
    this.#byKey.delete(contribution.keyText);
    const name = withoutVersion(contribution.keyText);
    const versions = this.#versions.get(name);
    versions?.delete(contribution.keyText);
    if (versions?.size === 0) this.#versions.delete(name);
  }

  #addKey(keyText: string, contribution: Contribution): void {
    this.#byKey.set(keyText, new Set([contribution]));
    const name = withoutVersion(keyText);
    const versions = this.#versions.get(name);
    if (versions === undefined) this.#versions.set(name, new Set([keyText]));
    else versions.add(keyText);
  }
}
