// Finds copies that no application here can see, because all are registered in other apps or environments. Services are
// grouped by scope, so a plan costs one comparison, and the groups are only judged when one of them has changed.

import type { InvisibleServices, LookupScope, ViewDifference } from '../../model/consumer-view.ts';
import { because } from '../../model/reason.ts';
import type { Service } from '../../model/service.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import { isDubbo } from '../rules/dubbo-names.ts';
import type { Contribution } from './desired.ts';
import type { ServicePlan } from './plan.ts';
import type { SyncState } from './state.ts';
import { describeInvisible, obstacleOf, type Callers, type Obstacle } from './visibility-remedy.ts';

interface Group {
  readonly id: string;
  readonly scope: LookupScope;
  /** By `keyText`: the services that applications here have registered. */
  readonly natives: Map<string, Service>;
  /** By `keyText`: where the callable copies of the other services come from. */
  readonly imported: Map<string, readonly Contribution[]>;
  obstacle?: Obstacle | undefined;
}

type Driver = Pick<RegistryDriver, 'kind' | 'builtIn'>;

export class Visibility {
  readonly #state: SyncState;
  readonly #driver: Driver;
  readonly #clock: Clock;
  readonly #groups = new Map<string, Group>();
  /** By `keyText`. */
  readonly #members = new Map<string, { readonly service: Service; readonly group: Group }>();
  #isStale = false;
  #found: readonly (Pick<InvisibleServices, 'cluster'> & {
    readonly since: Moment;
    describe(): readonly InvisibleServices[];
  })[] = [];
  /** Worked out when somebody asks, because an import changes it with every service. */
  #described: readonly InvisibleServices[] | undefined;

  constructor(state: SyncState, driver: Driver, clock: Clock) {
    this.#state = state;
    this.#driver = driver;
    this.#clock = clock;
  }

  list(): readonly InvisibleServices[] {
    return this.#isMoving
      ? []
      : (this.#described ??= this.#found.flatMap((each) => each.describe()));
  }

  hides(keyText: string): boolean {
    if (this.#found.length === 0) return false;
    const imported = this.#members.get(keyText)?.group.imported.get(keyText) ?? [];
    return imported.some((each) => {
      const found = this.differenceOf(each);
      return found?.kind === 'invisible' && found.isHiddenAtOrigin !== true;
    });
  }

  differenceOf(contribution: Contribution): ViewDifference | undefined {
    const { keyText, service } = contribution;
    const group = this.#members.get(keyText)?.group;
    if (group === undefined) return undefined;
    if (group.natives.has(keyText)) {
      // The copies are in the service of an application, whose properties we never change.
      const isClosed =
        group.scope.otherApps === 'denied' &&
        this.#driver.builtIn?.scopeOf?.(service).otherApps === 'allowed';
      return isClosed
        ? { kind: 'incomplete', reason: because('view-cross-app', { app: service.app }) }
        : undefined;
    }
    const obstacle = this.#obstacleFor(contribution, group);
    if (obstacle === undefined || this.#isMoving) return undefined;
    const { reason, part } = obstacle;
    if (!this.#isHiddenAtOrigin(contribution, obstacle)) return { kind: 'invisible', reason };
    const explained = because('view-hidden-at-origin', { reason, part });
    return { kind: 'invisible', reason: explained, isHiddenAtOrigin: true };
  }

  /** Notes the new plan of a service. */
  planned({ keyText, desired }: ServicePlan): void {
    const scopeOf = this.#driver.builtIn?.scopeOf;
    if (scopeOf === undefined) return;
    const local = this.#state.view.byKey(keyText);
    const before = this.#members.get(keyText);
    if (local === undefined || isDubbo(local.service)) {
      this.#remove(keyText);
      return;
    }
    const { service } = local;
    // An application that only consumes may register no instance.
    const isNative = local.madeBy === undefined || local.natives.size > 0;
    const imported: Contribution[] = [];
    for (const { contribution, endpoints } of isNative ? [] : desired.instances) {
      if (endpoints.length > 0 && !imported.includes(contribution)) imported.push(contribution);
    }
    if (before?.service === service && before.group.natives.has(keyText) === isNative) {
      const known = before.group.imported.get(keyText) ?? [];
      if (known.length === imported.length && known.every((each) => imported.includes(each)))
        return;
    }
    this.#remove(keyText);
    if (!isNative && imported.length === 0) return;
    const scope = scopeOf(service);
    const id = JSON.stringify(scope);
    const group: Group = this.#groups.get(id) ?? {
      id,
      scope,
      natives: new Map(),
      imported: new Map(),
    };
    if (isNative) group.natives.set(keyText, service);
    else group.imported.set(keyText, imported);
    this.#groups.set(id, group);
    this.#members.set(keyText, { service, group });
    this.#isStale = true;
  }

  /** Judges the groups. All services must have been planned, or applications would be overlooked. */
  settle(): void {
    if (!this.#isStale) return;
    this.#isStale = false;
    const groups = [...this.#groups.values()];
    const callers = groups
      .filter(({ natives }) => natives.size > 0)
      .sort((one, other) => other.natives.size - one.natives.size || (one.id < other.id ? -1 : 1))
      .flatMap(({ scope, natives: [first] }): Callers[] =>
        first ? [{ scope, example: first[1] }] : [],
      );
    const hidden = new Map<Contribution, Obstacle>();
    for (const group of groups) {
      group.obstacle = group.natives.size > 0 ? undefined : obstacleOf(group.scope, callers);
      if (group.obstacle === undefined) continue;
      for (const contribution of [...group.imported.values()].flat()) {
        const obstacle = this.#obstacleFor(contribution, group);
        if (obstacle === undefined || contribution.aliasOf !== undefined) continue;
        if (!this.#isHiddenAtOrigin(contribution, obstacle)) hidden.set(contribution, obstacle);
      }
    }
    this.#described = undefined;
    this.#found = [...Map.groupBy(hidden, ([{ peer }]) => peer)].map(([peer, ofSite]) => {
      const { cluster } = peer;
      const since =
        this.#found.find((one) => one.cluster === cluster)?.since ?? new Moment(this.#clock);
      const describe = (): readonly InvisibleServices[] => {
        const others = [...peer.services()]
          .filter(({ instances }) => instances.size > 0)
          .flatMap((source) => this.#state.desired.contributionOf(source) ?? [])
          .filter((each) => !hidden.has(each));
        const described = describeInvisible(ofSite, others, this.#state.rules.source);
        return described === undefined
          ? []
          : [
              {
                ...described,
                cluster,
                get sinceMs() {
                  return since.dateMs;
                },
              },
            ];
      };
      return { cluster, since, describe };
    });
  }

  /** Applications move one by one, so the callers of most copies are still at the other registry. */
  get #isMoving(): boolean {
    const { moves, cluster } = this.#state;
    return moves.active.some(({ from, to }) => from === cluster || to === cluster);
  }

  #obstacleFor(
    contribution: Contribution,
    { obstacle, scope, imported }: Group,
  ): Obstacle | undefined {
    const { verdict, exported, keyText } = contribution;
    if (obstacle === undefined || imported.get(keyText)?.includes(contribution) !== true)
      return undefined;
    // Callers at a registry of the same kind may name the app, as they do at its origin.
    if (scope.otherApps === 'by-name' && this.#isOfSameKind(contribution)) return undefined;
    // A rule that sets the value that it has anyway says that this is intended.
    const given = verdict.sources.at(-1)?.rename?.[obstacle.part];
    return given === exported[obstacle.part] || given === `{${obstacle.part}}`
      ? undefined
      : obstacle;
  }

  /** Whether the owners of the service have chosen the app or environment that hides it, and not a rule or a driver. */
  #isHiddenAtOrigin(contribution: Contribution, { part }: Obstacle): boolean {
    const { service, exported } = contribution;
    return this.#isOfSameKind(contribution) && service[part] === exported[part];
  }

  #isOfSameKind({ peer }: Contribution): boolean {
    return (peer.health.registryNames?.kind ?? this.#driver.kind) === this.#driver.kind;
  }

  #remove(keyText: string): void {
    const group = this.#members.get(keyText)?.group;
    if (group === undefined) return;
    this.#members.delete(keyText);
    group.natives.delete(keyText);
    group.imported.delete(keyText);
    if (group.natives.size + group.imported.size === 0) this.#groups.delete(group.id);
    this.#isStale = true;
  }
}
