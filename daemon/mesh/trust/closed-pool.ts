// This syncer as a member of a closed pool: its key and certificate, the other members, and its statements to them.
// Invitations are in `inviter.ts`, networking is in `pool-service.ts` and `exchange.ts`.

import { hash } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';
import { Emitter } from '../../../proto/system/emitter.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { SignReplacementRequest } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Knowledge as PoolState } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import type { Clock } from '../../support/clock.ts';
import type { StoredFile } from '../../store/data-dir/stored-file.ts';
import { appointment, declaration } from './declarations.ts';
import {
  expellableReplicas,
  expulsions,
  invitedBy,
  rootIdsOf,
  type Dismissal,
  type ExpulsionTerms,
} from './dismissal.ts';
import { Invitations } from './invitations.ts';
import { Inviter } from './inviter.ts';
import { OwnCertificate } from './own-certificate.ts';
import {
  completeRename,
  joiningKey,
  poolText,
  readPool,
  type Neighbour,
  type PoolContent,
  type PoolKey,
  type StoredPool,
} from './pool-file.ts';
import { newestOf, rotated } from './pool-keys.ts';
import { renameStatements } from './rename.ts';
import { signReplacement } from './replacement.ts';
import type { Roster } from './roster.ts';
import { RulesMarks } from './rules-marks.ts';
import { pemOf, type IssuedCertificate, type RootId, type SiteKey } from './site-key.ts';
import type { SiteService } from './site-service.ts';
import { signStatement, type Expulsion, type SignedText, type Statement } from './statement.ts';
import { completeTakeover, makeRecoveryKey, requireEffect } from './takeover.ts';

export interface PoolChange {
  /** What was just learned. */
  readonly added: readonly Statement[];
  /** Whether we made these statements ourselves, so that nobody else knows them yet. */
  readonly isOurs: boolean;
}

export class ClosedPool {
  readonly site: string;
  readonly roster: Roster;
  readonly inviter: Inviter;
  readonly rulesMarks: RulesMarks;
  /** The statements that were not yet stored when this syncer started. */
  readonly sinceStart: Statement[] = [];
  /** Missing until the daemon has started. */
  siteService: SiteService | undefined;
  /** Whether this member comes from a backup that nobody has confirmed. */
  isRestored = (): boolean => false;
  readonly #names: Pick<PoolContent, 'node' | 'asked'>;
  readonly #key: SiteKey;
  readonly #clock: Clock;
  readonly #certificate: OwnCertificate;
  readonly #invitations: Invitations;
  readonly #changes = new Emitter<[PoolChange]>();
  readonly #located = Promise.withResolvers<undefined>();
  /** Expulsions that the disk refused at first, with the sites that each had invited. */
  readonly #unreported = new Map<string, readonly string[]>();
  #file: StoredFile | undefined;
  #keys: readonly PoolKey[];
  #neighbours: readonly Neighbour[];
  #dialsOut: boolean;
  #own: Neighbour | undefined;

  /** `source` is a data directory, or a pool that was read already. Throws `pool.damaged`. */
  constructor(source: string | StoredPool, clock: Clock) {
    const { content, key, roster, file } = typeof source === 'string' ? readPool(source) : source;
    this.site = content.site;
    this.roster = roster;
    this.#file = file;
    this.#names = { node: content.node, asked: content.asked };
    this.#key = key;
    this.#clock = clock;
    this.#invitations = new Invitations(content.invitations, clock);
    this.#keys = content.keys;
    this.#neighbours = content.neighbours;
    this.#dialsOut = content.dialsOut === true;
    this.#certificate = new OwnCertificate(key, clock);
    this.rulesMarks = new RulesMarks(content.rulesMarks, () => this.#save());
    this.inviter = new Inviter(
      {
        site: this.site,
        roster,
        key,
        invitations: this.#invitations,
        rulesMarks: this.rulesMarks,
        siteService: () => this.siteService,
        welcome: () => ({
          knowledge: this.sharedState,
          founder: roster.founder,
          site: this.site,
          neighbours: this.allNeighbours,
        }),
        write: (changes) => this.#file?.write(this.#text(changes)),
        save: () => this.#save(),
        retryWrites: () => this.retryWrites(),
        adopt: (statements) => {
          if (statements.some(({ kind }) => kind === 'expel')) this.#keys = rotated(this.#keys);
          this.#sign(...statements);
        },
      },
      clock,
    );
  }

  /** Returns the name in the pool of the syncer with this configured name. Gossip would evict one of two with the same. */
  nodeName(configured: string): string {
    const { node, asked } = this.#names;
    // The new site of a move takes the node name of the old one, and a stored roster may have no succession for that.
    const isInherited = asked === `${configured}-new`;
    const isTaken = !isInherited && this.roster.isNodeOfOther(this.site, configured);
    return configured === asked || isTaken ? node : configured;
  }

  /** True for exactly one member. */
  get isFirst(): boolean {
    return this.roster.rootIds.toSorted()[0] === this.root;
  }

  get root(): RootId {
    return this.#key.id;
  }

  /** Signs the certificates and messages of this syncer's etcd member. */
  get signer(): Pick<SiteKey, 'issue' | 'sign'> {
    return this.#key;
  }

  /** The gossip keys, beginning with the one in use. */
  get keys(): readonly PoolKey[] {
    return this.#keys;
  }

  /** Where the other members were last seen. The directory keeps it up to date. */
  get neighbours(): readonly Neighbour[] {
    return this.#neighbours;
  }

  set neighbours(neighbours: readonly Neighbour[]) {
    if (JSON.stringify(neighbours) === JSON.stringify(this.#neighbours)) return;
    this.#neighbours = neighbours;
    this.#save();
  }

  /** Also this member. */
  get allNeighbours(): Neighbour[] {
    return [...(this.#own === undefined ? [] : [this.#own]), ...this.#neighbours];
  }

  /** Whether other sites could not dial this syncer when they last tried. */
  get dialsOut(): boolean {
    return this.#dialsOut;
  }

  set dialsOut(dialsOut: boolean) {
    this.#dialsOut = dialsOut;
    this.#save();
  }

  /** Resolves once this member knows its own addresses, which a syncer that joins needs. */
  get located(): Promise<void> {
    return this.#located.promise;
  }

  /** Why something that is in effect is not stored, if that is so. */
  get writeError(): string | undefined {
    return this.#file?.writeError;
  }

  /** Always a valid one: it is renewed in time. */
  get certificate(): IssuedCertificate {
    return this.#certificate.current;
  }

  /** Who expelled this syncer, and when; `undefined` if it belongs to the pool. */
  get expulsion(): Pick<Expulsion, 'by' | 'atMs' | 'dismissal'> | undefined {
    const found = this.roster.expelled.get(this.root);
    if (found === undefined) return undefined;
    const { by, atMs, dismissal } = found;
    return { by: this.#nameOf(by), atMs, ...(dismissal && { dismissal }) };
  }

  /** The TLS settings for a connection with `site`, or with any member of the pool. */
  tls(site?: string): SecureContextOptions {
    const sites = site === undefined ? this.roster.siteNames : [site];
    return { ...this.ownTls(), ca: sites.flatMap((name) => this.roster.rootsOf(name).map(pemOf)) };
  }

  ownTls(): SecureContextOptions {
    return this.#certificate.tls;
  }

  get sharedState(): PoolState {
    const { digest } = this;
    return { statements: [...this.roster.texts], keys: [...this.#keys], digest };
  }

  /** Equal for two members that know the same. */
  get digest(): string {
    const texts = this.roster.texts.map(({ text }) => text).sort();
    return hash('sha256', JSON.stringify([texts, this.#keys]), 'hex');
  }

  /** Takes in what another member knows. */
  learn({ statements, keys }: Pick<PoolState, 'statements' | 'keys'>): void {
    if (this.isRestored() && this.#hasNoWitness) return;
    const added = this.roster.merge(statements);
    const before = JSON.stringify(this.#keys);
    this.#keys = newestOf([...this.#keys, ...keys]);
    if (added.length > 0 || JSON.stringify(this.#keys) !== before) this.#changed(added, false);
  }

  /**
   * Expels all syncers of a site, and changes the gossip key. That takes effect even if the disk refuses it: see
   * `confirm`. Returns the sites that it had invited. Throws `request.not-found`, `pool.expel-itself`, `pool.limited` or
   * `recovery.heir`.
   */
  expel(
    site: string,
    removesCopies: boolean,
    dismissal?: Dismissal,
    isAtMachine = false,
  ): readonly string[] {
    if (site === this.site) throw new SyncerError('pool.expel-itself', { site });
    const roots = rootIdsOf(this.roster, site);
    // An operator repeats the command until it is stored.
    const repeated = this.#unreported.get(site);
    if (roots.length === 0 && repeated !== undefined) return repeated;
    if (roots.length === 0)
      throw new SyncerError('request.not-found', { kind: 'cluster', name: site });
    if (!roots.every((root) => this.roster.rights.mayExpel(this.root, root)))
      throw new SyncerError('pool.limited', { site: this.site });
    const invited = invitedBy(this.roster, site).filter((name) => name !== this.site);
    this.#expel(roots, { removesCopies, dismissal, ...(isAtMachine && { isAtMachine }) });
    if (this.writeError !== undefined) this.#unreported.set(site, invited);
    return invited;
  }

  /** Expels other syncers of this site, as far as that is possible. */
  dismissReplicas(isMeant: (node: string) => boolean, hasOlderMembers = false): void {
    const roots = expellableReplicas(this.roster, this.root, isMeant, hasOlderMembers);
    if (roots.length > 0) this.#expel(roots, { removesCopies: false, dismissal: 'replica' });
  }

  #expel(roots: readonly RootId[], terms: Omit<ExpulsionTerms, 'atMs'>): void {
    const signed = expulsions(this.#key, this.roster, roots, {
      ...terms,
      atMs: this.#clock.nowMs(),
    });
    requireEffect(this.roster, roots, signed);
    this.#keys = rotated(this.#keys);
    this.#sign(...signed);
  }

  /** Throws `request.not-found`. */
  signReplacement(request: SignReplacementRequest): string {
    return signReplacement(this.#key, this.roster, request);
  }

  /**
   * Closes the pool: from now on everybody needs a certificate. The gossip key is replaced, because others may have
   * seen the old key.
   */
  close(): void {
    this.#keys = rotated(this.#keys);
    this.#sign(signStatement<'close'>(this.#key, { kind: 'close', atMs: this.#clock.nowMs() }));
  }

  /** States that the member with this key takes the place of our site, unless that is known already. */
  appointSuccessor(key: SiteKey): void {
    const made = appointment(this.roster, this.#key, key, this.#clock.nowMs());
    if (made !== undefined) this.#sign(made);
  }

  /** States whether this member is a workstation, unless that is known already. Returns whether it was news. */
  declare(isWorkstation: boolean): boolean {
    const made = declaration(this.roster, this.#key, isWorkstation, this.#clock.nowMs());
    if (made !== undefined) this.#sign(made);
    return made !== undefined;
  }

  makeRecoveryKey(upgradeKey: string): ReturnType<typeof makeRecoveryKey> {
    return makeRecoveryKey(this.roster, this.#key, { upgradeKey, atMs: this.#clock.nowMs() });
  }

  /** Puts statements into effect that this member has signed earlier. */
  publish(texts: readonly SignedText[]): void {
    this.#changed(this.roster.merge(texts), true);
  }

  /** Expels the roots that this heir replaces, now that it knows whom they have admitted. */
  finishTakeover(): void {
    const choices = { readmit: [], expel: [] };
    const { statements } = completeTakeover(this.roster, this.#key, choices, this.#clock.nowMs());
    this.#keys = rotated(this.#keys);
    this.publish(statements);
  }

  /** Stores the membership under another name, for the next start. Throws `store.unwritable`, and then changes nothing. */
  rename(dataDir: string, site: string): void {
    completeRename(dataDir, this.site);
    const keys = { old: this.#key, next: joiningKey(dataDir, site) };
    const about = { site, node: this.#names.node, atMs: this.#clock.nowMs() };
    const statements = [...this.roster.texts, ...renameStatements(this.roster, keys, about)];
    const neighbours = this.#neighbours.filter((one) => one.site !== this.site);
    // An invitation names the key that has made it.
    this.#file?.write(this.#text({ site, statements, neighbours, invitations: [] }));
    this.end();
  }

  /** Takes the addresses at which the other members reach this one. */
  locate(own: Neighbour): void {
    this.#own = own;
    this.#located.resolve(undefined);
  }

  onChange(listener: (change: PoolChange) => void): () => void {
    return this.#changes.on(listener);
  }

  /** Returns the site of a root, even after its expulsion. */
  siteOfExpelled({ root }: Expulsion): string {
    return this.#nameOf(root);
  }

  /** The only other site may have been expelled since a backup, and no member would void what it signs. */
  get #hasNoWitness(): boolean {
    const { isClosed, siteNames } = this.roster;
    return isClosed && siteNames.length <= 2 && this.roster.rootsOf(this.site).length <= 1;
  }

  #nameOf(root: RootId): string {
    return this.roster.admissionOf(root)?.site ?? root;
  }

  #sign(...statements: readonly Statement[]): void {
    this.publish(statements.map(({ signed }) => signed));
  }

  #changed(added: readonly Statement[], isOurs: boolean): void {
    for (const one of added) {
      if (one.kind !== 'admit' || one.by !== this.root) continue;
      const { invitation = '', site, admits } = one;
      this.#invitations.kept = this.#invitations.usedBy(invitation, site, admits?.id ?? '');
    }
    // A thief may have made them through the lost manager.
    if (
      this.roster.recoveryKeys.some(({ takeovers }) => takeovers.some((one) => added.includes(one)))
    )
      this.#invitations.revokeOfManagers();
    this.#save();
    this.sinceStart.push(...added);
    this.#changes.emit({ added, isOurs });
  }

  /** This syncer has another membership: the files are no longer ours. */
  end(): void {
    this.#file = undefined;
  }

  /** Throws `store.not-durable` if something that is in effect is not stored. */
  confirm(): void {
    this.#file?.confirm();
  }

  /** Stores which invitations have expired, and retries writes that the disk has refused. */
  retryWrites(): void {
    if (this.#invitations.expire()) this.#save();
    else this.#file?.retry();
  }

  #save(): void {
    this.#file?.save(this.#text());
  }

  #text(changes: Partial<PoolContent> = {}): string {
    return poolText({
      ...this.#names,
      site: this.site,
      founder: this.roster.founder,
      statements: [...this.roster.texts],
      keys: [...this.#keys],
      invitations: [...this.#invitations.kept],
      neighbours: [...this.#neighbours],
      rulesMarks: this.rulesMarks.stored,
      ...(this.#dialsOut && { dialsOut: true }),
      ...changes,
    });
  }
}
