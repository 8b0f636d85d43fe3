// Which statements a root may make. Further admissions only add rights, so their order makes no difference.

import type { RootId } from './site-key.ts';
import type { Admission, Statement } from './statement.ts';

export class Rights {
  readonly #admissions: Admission[] = [];
  readonly #related = new Map<RootId, ReadonlySet<RootId>>();
  readonly #unlimited: Set<RootId>;

  /** Takes the founder, and the heirs of recovery keys. */
  constructor(...unlimited: readonly RootId[]) {
    this.#unlimited = new Set(unlimited);
  }

  /** Takes an admission that counts. */
  add(admission: Admission): void {
    this.#admissions.push(admission);
    this.#passOn(admission);
    const { by, admits, succession, replicaConsent } = admission;
    if (admits === undefined || (succession ?? replicaConsent) === undefined) return;
    const related = new Set([...this.relatedTo(by), ...this.relatedTo(admits.id)]);
    for (const root of related) this.#related.set(root, related);
  }

  /** False only for the founder, and for a root that an unlimited one has admitted without a limit. */
  isLimited(root: RootId): boolean {
    return !this.#unlimited.has(root);
  }

  allows(statement: Statement): boolean {
    const { by } = statement;
    if (!this.isLimited(by)) return true;
    const own = this.#admissions.filter(({ admits }) => admits?.id === by);
    if (own.length === 0 || statement.kind === 'close') return false;
    if (statement.kind === 'expel') return this.mayExpel(by, statement.root);
    const { site, admits, succession, replicaConsent } = statement;
    const isOwnKey = admits?.id === by || replicaConsent !== undefined;
    return succession !== undefined || (isOwnKey && own.some((one) => one.site === site));
  }

  /** A rename and a cancelled move expel related roots. */
  mayExpel(by: RootId, root: RootId): boolean {
    return !this.isLimited(by) || this.relatedTo(by).has(root);
  }

  /**
   * Returns a limited root with its replicas, successors and predecessors. Anybody can claim a name, so only admissions that
   * both keys have signed connect them.
   */
  relatedTo(root: RootId): ReadonlySet<RootId> {
    return this.#related.get(root) ?? new Set([root]);
  }

  #passOn({ by, admits, isLimited }: Admission): void {
    if (admits === undefined || isLimited === true) return;
    if (this.isLimited(by) || !this.isLimited(admits.id)) return;
    this.#unlimited.add(admits.id);
    for (const one of this.#admissions) if (one.by === admits.id) this.#passOn(one);
  }
}
