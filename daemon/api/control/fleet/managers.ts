// Which members of the pool may manage this site, and with which role.

import type { Caller } from '../../../../proto/control/caller.ts';
import { isRole, lowerRole, roles, type Role } from '../../../../proto/control/roles.ts';
import { SyncerError, wrongArgument } from '../../../../proto/errors.ts';
import type {
  AllowManagerRequest,
  Manager,
  Person,
} from '../../../../proto/gen/syncer/control/v1/control.ts';
import { namesakeError } from '../../../../proto/setup/earlier-manager.ts';
import { harmless } from '../../../../proto/text/harmless.ts';
import type { MemberChannels } from '../../../mesh/member-channels.ts';
import { nextUseOf } from '../../../mesh/trust/recovery.ts';
import { isManager } from '../../../model/person.ts';
import type { Clock } from '../../../support/clock.ts';
import type { Access } from '../../auth/auth.ts';
import type { Grant, Tokens } from '../../auth/tokens.ts';

const maxNameLength = 128;

export class Managers {
  /** A request by a person of such a name removes the name, which proves that it has arrived here (reach.ts). */
  readonly awaitedCallers = new Set<string>();
  readonly #site: string;
  readonly #tokens: Tokens;
  readonly #pool: Pick<MemberChannels, 'roster'>;
  readonly #clock: Clock;

  constructor(site: string, tokens: Tokens, pool: Pick<MemberChannels, 'roster'>, clock: Clock) {
    this.#site = site;
    this.#tokens = tokens;
    this.#pool = pool;
    this.#clock = clock;
  }

  /** A manager that is moving to another registry is listed under both of its names. */
  list(): Manager[] {
    return this.#inEffect(this.#tokens.grants).flatMap(({ name, ...grant }): Manager[] => {
      const holders = this.#holdersOf(grant.key);
      const present = holders.length === 0 ? [name] : holders;
      const formerNames = this.#pool.roster
        .namesOf(grant.key)
        .filter((one) => !present.includes(one));
      return present.map((site) => ({ ...grant, site, formerNames, inPool: holders.length > 0 }));
    });
  }

  /** Returns the role of each manager in the pool. */
  roles(): ReadonlyMap<string, Role> {
    const found = new Map<string, Role>();
    for (const { key, role } of this.#valid) {
      // Two replicas may have granted different roles at the same time.
      for (const site of this.#holdersOf(key)) {
        found.set(site, lowerRole(role, found.get(site) ?? role));
      }
    }
    return found;
  }

  allow({ site, role, dryRun, key: shownKey }: AllowManagerRequest, by: Person): Manager {
    const { roster } = this.#pool;
    if (!isRole(role)) throw wrongArgument('role', role, roles.join(', '));
    if (site === this.#site) throw new SyncerError('manage.own-site', { site });
    const key = roster.has(site) ? roster.identities.get(site)?.firstKey : undefined;
    if (key === undefined) throw new SyncerError('manage.unknown-site', { site });
    if (shownKey !== '' && shownKey !== key) throw new SyncerError('manage.other-key', { site });
    const grant = { key, role, createdMs: this.#clock.nowMs(), by };
    const formerNames = roster.namesOf(key).filter((name) => !this.#holdersOf(key).includes(name));
    const manager = { ...grant, site, formerNames, inPool: true };
    if (dryRun) return { ...manager, isNamesake: roster.isNamesake(site, this.#site) };
    const refusal = shownKey === '' ? namesakeError(this.list(), manager) : undefined;
    if (refusal !== undefined) throw refusal;
    const lowered = roles.slice(roles.indexOf(role) + 1);
    this.#tokens.grant({ ...grant, name: site }, this.#takeAway(site, by, lowered));
    return manager;
  }

  revoke(site: string, by?: Person): void {
    this.#tokens.revoke(site, this.#takeAway(site, by, roles));
  }

  /** Only `root` is proven. The person and their role are what that member claims. Throws `manage.refused`. */
  accessOf(root: string, caller: Caller | undefined): Access {
    const manager = this.#pool.roster.siteOf(root) ?? '';
    const refusal = () => new SyncerError('manage.refused', { site: this.#site, name: manager });
    const granted = this.#roleOf(root);
    const claimed = caller !== undefined && 'person' in caller ? caller.person : undefined;
    if (granted === undefined || claimed === undefined || !isRole(claimed.role)) throw refusal();
    this.awaitedCallers.delete(claimed.name);
    const name = `${harmless(claimed.name.slice(0, maxNameLength))}@${manager}`;
    return {
      person: { name, via: 'manager', role: lowerRole(claimed.role, granted) },
      // Every stream is open to viewers, so another role does not end it.
      isLive: () => this.#roleOf(root) !== undefined,
      refusal,
    };
  }

  get #valid(): readonly Grant[] {
    return this.#inEffect(this.#tokens.grants.filter((grant) => this.#tokens.counts(grant)));
  }

  #roleOf(root: string): Role | undefined {
    const lineage = this.#pool.roster.lineageOf(root);
    const granted = this.#valid.filter(({ key }) => lineage.has(key));
    return roles.find((role) => granted.some((grant) => grant.role === role));
  }

  /**
   * Returns the grants of a site, for their withdrawal. A manager may be a thief, so if it takes one of `kept` from a member
   * with a recovery file, that role is stored for the next heir. At the machine, that ends too.
   */
  #takeAway(site: string, by: Person | undefined, kept: readonly Role[]): readonly Grant[] {
    const { roster } = this.#pool;
    const root = roster.rootIds.find((one) => roster.siteOf(one) === site) ?? '';
    const nextUses = roster.recoveryKeysOf(root).map((key) => nextUseOf(key));
    const role = this.#roleOf(root);
    const grants = this.#tokens.grants.filter(({ name, key }) => {
      const holders = this.#holdersOf(key);
      if (holders.length > 0) return holders.includes(site);
      if (!isForHeir(key)) return name === site;
      return !isManager(by) && (name === site || nextUses.includes(key));
    });
    if (isManager(by) && role !== undefined && kept.includes(role)) {
      const grant = { name: site, role, createdMs: this.#clock.nowMs(), by };
      this.#tokens.keep(nextUses.map((key) => ({ ...grant, key })));
    }
    return grants;
  }

  /** Leaves out what waits for an heir. Once that has come, the highest such role replaces its other grants. */
  #inEffect(grants: readonly Grant[]): readonly Grant[] {
    const { forHeirs = [], plain = [] } = Object.groupBy(grants, ({ key }) =>
      isForHeir(key) ? 'forHeirs' : 'plain',
    );
    const byHeir = new Map<string, Grant>();
    for (const grant of forHeirs.toSorted(
      (a, b) => roles.indexOf(a.role) - roles.indexOf(b.role),
    )) {
      const [site = ''] = this.#holdersOf(grant.key);
      const key = this.#pool.roster.identities.get(site)?.firstKey;
      if (key !== undefined) byHeir.set(site, { ...grant, key });
    }
    const isReplaced = ({ key }: Grant): boolean =>
      byHeir.size > 0 && this.#holdersOf(key).some((site) => byHeir.has(site));
    return [...plain.filter((grant) => !isReplaced(grant)), ...byHeir.values()];
  }

  #holdersOf(key: string): readonly string[] {
    const { roster } = this.#pool;
    const roots = roster.rootIds.filter((root) =>
      isForHeir(key) ? roster.pastUses(root).includes(key) : roster.lineageOf(root).has(key),
    );
    return [...new Set(roots.flatMap((root) => roster.siteOf(root) ?? []))];
  }
}

/** Such a grant has the mark of a recovery key's use in place of a key. */
function isForHeir(key: string): boolean {
  return key.includes('@');
}
