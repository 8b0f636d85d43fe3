// Who belongs to the pool: all statements, and what follows from them.

import type { SiteIdentities } from '../../model/succession.ts';
import { identitiesOf, lineageOf } from './identities.ts';
import type { MemberList } from './member-list.ts';
import {
  completionOf,
  evaluatePool,
  isCovered,
  nextUseOf,
  type RecoveredList,
  type RecoveryKey,
} from './recovery.ts';
import type { Root, RootId } from './site-key.ts';
import {
  isGenuine,
  readStatement,
  type Admission,
  type Expulsion,
  type SignedText,
  type Statement,
} from './statement.ts';

/** Statements accepted from one signer. An honest signer makes a few dozen in its lifetime; more are a flood. */
const maxStatementsPerRoot = 1_000;

export interface RosterSite {
  readonly name: string;
  readonly members: readonly Admission[];
}

export class Roster {
  readonly founder: RootId;
  readonly #heard = new Map<string, Statement>();
  readonly #roots = new Map<RootId, Root>();
  readonly #firstAdmissions = new Map<RootId, Admission>();
  #list: RecoveredList;
  /** By root: the site that it represents. */
  #sites: ReadonlyMap<RootId, string> = new Map();
  #names: ReadonlySet<string> = new Set();
  /** By root: the admission that says whether it is a workstation, if any does. */
  readonly #declarations = new Map<RootId, Admission>();
  #identities: SiteIdentities = new Map();

  /** `founder` is the root that all others go back to. */
  constructor(founder: RootId, texts: readonly SignedText[] = []) {
    this.founder = founder;
    this.#list = evaluatePool(founder, []);
    this.merge(texts);
  }

  /** In the order of their arrival. */
  get heard(): readonly Statement[] {
    return [...this.#heard.values()];
  }

  get texts(): readonly SignedText[] {
    return [...this.#heard.values()].map(({ signed }) => signed);
  }

  /** Whether taking part needs a certificate. */
  get isClosed(): boolean {
    return this.#list.isClosed;
  }

  get expelled(): ReadonlyMap<RootId, Expulsion> {
    return this.#list.expelled;
  }

  /** Sites whose roots were all expelled. */
  get expelledSites(): readonly string[] {
    const names = [...this.expelled.keys()].flatMap((root) => this.admissionOf(root)?.site ?? []);
    return [...new Set(names)].filter((name) => !this.has(name));
  }

  get rights(): MemberList['rights'] {
    return this.#list.rights;
  }

  get recoveryKeys(): readonly RecoveryKey[] {
    return this.#list.recoveryKeys;
  }

  /** The roots that a takeover has replaced. */
  get lost(): ReadonlySet<RootId> {
    return this.#list.lost;
  }

  /** The statements that a takeover has overruled. */
  get ignored(): ReadonlySet<Statement> {
    return this.#list.ignored;
  }

  /** Returns the keys that can replace a root. */
  recoveryKeysOf(root: RootId): readonly RecoveryKey[] {
    return this.recoveryKeys.filter((key) => isCovered(this.heard, key, root));
  }

  /** Returns the marks of the uses that keys have had (`nextUseOf`): all, or those that `heir` goes back to. */
  pastUses(heir?: RootId): readonly string[] {
    const lineage = heir === undefined ? undefined : this.lineageOf(heir);
    return this.recoveryKeys.flatMap((key) => {
      const at = key.takeovers.findLastIndex(
        ({ admits }) => lineage?.has(admits?.id ?? '') ?? true,
      );
      return Array.from({ length: at + 1 }, (_, count) => nextUseOf(key, count));
    });
  }

  /** Whether a root is an heir that has not yet expelled those that it replaces. */
  isTakingOver(root: RootId): boolean {
    const takeover = this.recoveryKeys
      .map(({ takeovers }) => takeovers.at(-1))
      .find((one) => one?.admits?.id === root);
    return takeover !== undefined && completionOf(this.heard, takeover) === undefined;
  }

  get limitedSites(): readonly string[] {
    const limited = [...this.#sites].filter(([root]) => this.rights.isLimited(root));
    return [...new Set(limited.map(([, site]) => site))];
  }

  get identities(): SiteIdentities {
    return this.#identities;
  }

  /** Returns the keys whose grants a root inherits, and its own. None after its expulsion. */
  lineageOf(root: RootId): ReadonlySet<RootId> {
    return this.#sites.has(root) ? lineageOf(this.#list.counted, root) : new Set();
  }

  /**
   * Returns the roots of a syncer's own site that must not give it local rights, because a manager may hold them. It trusts
   * those that it has joined through, and whom a trusted one has admitted without a manager. A manager that asks also trusts
   * the invitations that it has had made, and names them by the start of their hashes.
   */
  untrustedBy(own: RootId, invitations: readonly string[] = []): readonly RootId[] {
    const site = this.siteOf(own);
    const ofSite = this.rootIds.filter((root) => this.siteOf(root) === site);
    const isOrWasOfSite = (root: RootId): boolean =>
      ofSite.includes(root) || this.#formerReplicas(root, site ?? '').length > 0;
    const trusted = new Set([own]);
    for (const root of trusted) {
      const by = this.admissionOf(root)?.by ?? '';
      if (isOrWasOfSite(by)) trusted.add(by);
    }
    for (const root of trusted) {
      for (const one of this.#list.counted) {
        if (one.kind !== 'admit' || one.by !== root) continue;
        const isOurs = invitations.some((start) => one.invitation?.startsWith(start));
        if (one.isByManager === true && !isOurs) continue;
        const id = one.admits?.id ?? '';
        if (isOrWasOfSite(id)) trusted.add(id);
      }
    }
    return ofSite.filter((root) => !trusted.has(root));
  }

  /** Whether a site had this name before `syncer rename`. Its root counts as expelled. */
  isFormerName(name: string): boolean {
    return [...this.#identities.values()].some(({ renamedFrom }) => renamedFrom.includes(name));
  }

  /** The names that members had before a rename or a move, and that nobody has now. */
  get renames(): readonly { readonly former: string; readonly present: string }[] {
    return [...this.successions()].flatMap(([present, names]) =>
      names.filter((name) => !this.has(name)).map((former) => ({ former, present })),
    );
  }

  /** Returns every name of a key, of its predecessors and of its heirs, also after their expulsion. */
  namesOf(key: RootId): readonly string[] {
    const { counted } = this.#list;
    const earlier = lineageOf(counted, key);
    const own = [...this.#firstAdmissions].filter(
      ([root]) => earlier.has(root) || lineageOf(counted, root).has(key),
    );
    return [...new Set(own.map(([, { site }]) => site))];
  }

  /**
   * Whether a line that was written for the site `own` may mean an earlier holder of a member's name. That is not so if
   * the member has invited that site, or is a full member that had replaced a lost key before that site joined.
   */
  isNamesake(name: string, own: string): boolean {
    const [key = '', ownKey = ''] = [name, own].map((one) => this.#identities.get(one)?.firstKey);
    const isHeir = (root: RootId, of: RootId) => lineageOf(this.#list.counted, root).has(of);
    // By arrival, because a signer chooses the dates.
    const roots = [...this.#firstAdmissions.keys()];
    const named = roots.filter((root) => this.admissionOf(root)?.site === name);
    const others = named.filter((root) => !isHeir(root, key) && this.siteOf(root) !== name);
    const holders = named.filter((root) => !others.includes(root));
    if (others.length === 0 || holders.includes(this.admissionOf(ownKey)?.by ?? '')) return false;
    const [first = ''] = holders;
    return (
      roots.indexOf(first) > roots.indexOf(ownKey) ||
      this.rights.isLimited(first) ||
      others.some((other) => this.rootIds.some((root) => isHeir(root, other)))
    );
  }

  get sites(): readonly RosterSite[] {
    const byName = new Map<string, Admission[]>();
    for (const [root, name] of this.#sites) {
      const admission = this.admissionOf(root);
      if (admission !== undefined) byName.set(name, [...(byName.get(name) ?? []), admission]);
    }
    return [...byName].map(([name, members]) => ({ name, members }));
  }

  /** In the order in which we have learnt of them. */
  get siteNames(): readonly string[] {
    return [...this.#names];
  }

  /** Those of `siteNames` that have no registry. A site with several roots is what the last of them has declared. */
  get workstations(): readonly string[] {
    const oldestFirst = [...this.#declarations].sort(([, a], [, b]) => a.atMs - b.atMs);
    const bySite = new Map(oldestFirst.map(([root, one]) => [this.siteOf(root), one]));
    return this.siteNames.filter((site) => bySite.get(site)?.isWorkstation);
  }

  /** A new declaration must be later than this, whatever the clock of its signer shows. */
  lastDeclaredMs(site: string): number {
    return Math.max(
      0,
      ...[...this.#declarations.values()].map((one) => (one.site === site ? one.atMs : 0)),
    );
  }

  /** The roots that represent a site. */
  get rootIds(): readonly RootId[] {
    return [...this.#sites.keys()];
  }

  /** Whether a site of this name is a member. */
  has(site: string): boolean {
    return this.#names.has(site);
  }

  /** Whether a syncer of this name was ever admitted for a site, or for a predecessor, whose machine the site may have kept. */
  hasNode(site: string, node: string): boolean {
    return [...this.#firstAdmissions.values()].some(
      (one) =>
        one.node === node &&
        (one.site === site || this.successions().get(site)?.includes(one.site) === true),
    );
  }

  /** Whether a node name belongs to a present member that is neither `site` nor one of its predecessors. */
  isNodeOfOther(site: string, node: string): boolean {
    const own = [site, ...(this.successions().get(site) ?? [])];
    return this.sites.some(
      ({ name, members }) => !own.includes(name) && members.some((one) => one.node === node),
    );
  }

  /** Returns the site that a root represents; `undefined` if there is none. */
  siteOf(root: RootId): string | undefined {
    return this.#sites.get(root);
  }

  /** Returns the admission of a root, even after its expulsion. */
  admissionOf(root: RootId): Admission | undefined {
    return this.#firstAdmissions.get(root);
  }

  /** Also works after its expulsion. */
  rootOf(id: RootId): Root | undefined {
    return this.#roots.get(id);
  }

  /** Returns the roots that represent a site, in binary form. */
  rootsOf(site: string): readonly Uint8Array[] {
    return [...this.#sites].flatMap(([id, name]) => {
      const root = name === site ? this.#roots.get(id) : undefined;
      return root === undefined ? [] : [root.bytes];
    });
  }

  /** Returns the predecessors of each site that has any, the nearest first. */
  successions(): ReadonlyMap<string, readonly string[]> {
    const signers = new Map(
      this.#admissions().flatMap(({ admits, succession, by }) =>
        admits === undefined || succession === undefined ? [] : [[admits.id, by] as const],
      ),
    );
    const successions = new Map<string, readonly string[]>();
    for (const [root, site] of this.#sites) {
      const names: string[] = [];
      for (let by = signers.get(root); by !== undefined; by = signers.get(by)) {
        const name = this.admissionOf(by)?.site ?? site;
        // A predecessor is usually expelled, and counts until another root has its name.
        const isOfOther = this.has(name) && this.siteOf(by) !== name;
        if (isOfOther || [site, ...names].includes(name)) break;
        names.push(name);
      }
      if (names.length > 0) successions.set(site, names);
    }
    return successions;
  }

  /** Returns the ids of all known statements of a root. */
  signedBy(root: RootId): readonly string[] {
    return [...this.#heard.values()].flatMap(({ by, id }) => (by === root ? [id] : []));
  }

  /** Adds the new and genuine statements, and returns them. */
  merge(texts: readonly SignedText[]): readonly Statement[] {
    const known = new Set([...this.#heard.values()].map(({ signed }) => signed.text));
    const fresh = texts
      .filter(({ text }) => !known.has(text))
      .map(readStatement)
      .filter((one) => one !== undefined);
    const taken: Statement[] = [];
    // A statement may come before the admission of its signer.
    for (let before = -1; taken.length > before;) {
      before = taken.length;
      taken.push(...fresh.filter((statement) => this.#take(statement)));
    }
    if (taken.length === 0) return taken;
    this.#list = evaluatePool(this.founder, this.heard);
    this.#sites = this.#namesOf();
    this.#names = new Set(this.#sites.values());
    this.#identities = identitiesOf(this.#list.counted, this.#sites);
    return taken;
  }

  #take(statement: Statement): boolean {
    const { by, admits } = statement;
    const root = admits?.id === by ? admits : this.#roots.get(by);
    if (root === undefined || this.#heard.has(statement.id)) return false;
    if (!isGenuine(statement, root) || this.#isFlood(statement)) return false;
    this.#heard.set(statement.id, statement);
    if (admits === undefined) return true;
    this.#roots.set(admits.id, admits);
    if (statement.kind === 'admit') this.#noteAdmission(admits.id, statement);
    return true;
  }

  /** A thief's flood must not keep out the root of a recovery key. */
  #isFlood({ by, admits }: Statement): boolean {
    if (this.signedBy(by).length < maxStatementsPerRoot) return false;
    if (admits === undefined || this.#roots.has(admits.id)) return true;
    return !this.#admissions().some((one) => one.recoveryKey === admits.id);
  }

  #noteAdmission(root: RootId, admission: Admission): void {
    const isFirst = !this.#firstAdmissions.has(root);
    if (isFirst) this.#firstAdmissions.set(root, admission);
    // No other member may turn a site into a workstation, which nobody would miss.
    if (admission.isWorkstation === undefined || !(isFirst || admission.by === root)) return;
    if (admission.atMs > (this.#declarations.get(root)?.atMs ?? -Infinity)) {
      this.#declarations.set(root, admission);
    }
  }

  /**
   * A name belongs to the root that had it first here, and to those that this root has admitted (its replicas). A replica
   * that has left still links those that remain. Another root with a taken name represents no site.
   */
  #namesOf(): ReadonlyMap<RootId, string> {
    const sites = new Map<RootId, string>();
    const counting = new Set(this.#list.admissions);
    const claims = this.#admissions().filter((one) => counting.has(one));
    const signerOf = (root: RootId): RootId => this.admissionOf(root)?.by ?? '';
    const isLinked = (signer: RootId, site: string): boolean => {
      const first = this.#formerReplicas(signer, site).at(-1);
      if (first === undefined) return false;
      const isHolder = (root: RootId): boolean =>
        root === signerOf(first) || this.#formerReplicas(signerOf(root), site).includes(first);
      return [...sites].some(([root, name]) => name === site && isHolder(root));
    };
    for (let before = -1; sites.size > before;) {
      before = sites.size;
      for (const { admits, site, by } of claims) {
        if (admits === undefined || this.lost.has(admits.id)) continue;
        const isTaken = [...sites.values()].includes(site);
        if (sites.has(admits.id)) continue;
        if (!isTaken || sites.get(by) === site || isLinked(by, site)) sites.set(admits.id, site);
      }
    }
    return sites;
  }

  /** Returns a root and its signers, for as long as they are replicas that have left this site. */
  #formerReplicas(from: RootId, site: string): readonly RootId[] {
    const former: RootId[] = [];
    for (let root = from; !former.includes(root); root = this.admissionOf(root)?.by ?? '') {
      const hasLeft = this.expelled.get(root)?.dismissal === 'replica';
      if (!hasLeft || this.admissionOf(root)?.site !== site) break;
      former.push(root);
    }
    return former;
  }

  /** In the order of their arrival. */
  #admissions(): readonly Admission[] {
    return [...this.#heard.values()].filter((one) => one.kind === 'admit');
  }
}
