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
    return this.#tokens.grants.flatMap(({ name, ...grant }): Manager[] => {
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
    this.#tokens.grant({ ...grant, name: site }, this.#grantsOf(site));
    return manager;
  }

  revoke(site: string): void {
    this.#tokens.revoke(site, this.#grantsOf(site));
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
    return this.#tokens.grants.filter((grant) => this.#tokens.counts(grant));
  }

  #roleOf(root: string): Role | undefined {
    const lineage = this.#pool.roster.lineageOf(root);
    const granted = this.#valid.filter(({ key }) => lineage.has(key));
    return roles.find((role) => granted.some((grant) => grant.role === role));
  }

  /** Returns what `list` shows under that name. */
  #grantsOf(site: string): readonly Grant[] {
    return this.#tokens.grants.filter(({ name, key }) => {
      const holders = this.#holdersOf(key);
      return holders.length === 0 ? name === site : holders.includes(site);
    });
  }

  #holdersOf(key: string): readonly string[] {
    const { roster } = this.#pool;
    const roots = roster.rootIds.filter((root) => roster.lineageOf(root).has(key));
    return [...new Set(roots.flatMap((root) => roster.siteOf(root) ?? []))];
  }
}
