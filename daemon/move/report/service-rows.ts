// The state of each service in a move, whether it still asks the old registry, and what to do next. Pure.

import type { MoveService } from '../../../proto/gen/syncer/control/v1/move.ts';
import type { MoveServiceFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { Provider } from '../../model/move.ts';
import { versionlessKey } from '../../model/service.ts';
import { dubboName } from '../../sync/rules/dubbo-names.ts';
import { matchTwins } from '../../sync/plan/twins.ts';
import type { Clients } from './clients.ts';
import { providersOf, type Match } from './match-services.ts';

/** What is known about the clients of one registry. */
export interface Evidence extends Clients {
  /** As `MoveSide.callers`. */
  readonly coverage: string;
  readonly kind: string;
}

export interface ServiceRow extends MoveService {
  /** Instances that are registered at the new registry only. */
  readonly onlyNew: number;
}

const maxAddresses = 3;
const maxCallers = 20;
/** These check the health of an instance, and keep it after its death. Others drop it when its lease ends. */
const keepsDeadEntries: readonly string[] = ['consul', 'nacos'];

/** `named` is what the new site has told about its names. */
export function buildRow(
  match: Match,
  old: Evidence,
  fresh: Evidence,
  named: readonly MoveServiceFacts[],
): ServiceRow {
  // People know it by its name at the old registry.
  const service = (match.old[0] ?? match.new[0])?.here;
  if (service === undefined) throw new TypeError('a match without a service');
  const isDubbo = dubboName(service) !== undefined;
  const isTold = ({ coverage }: Evidence): boolean =>
    coverage === 'told' || (coverage === 'partly' && isDubbo);
  const counts = countInstances(match, keepsDeadEntries.includes(old.kind));
  const { atOld, atNew, onlyOld, notUpAtNew } = counts;
  const state =
    atNew === 0 ? 'not-moved' : atOld === 0 ? 'moved' : onlyOld > 0 ? 'moving' : 'twice';

  const askingOf = (): readonly [asks: string, basis: string] => {
    if (old.some.has(match)) return ['yes', 'listed'];
    if (onlyOld > notUpAtNew) return ['probably', atNew === 0 ? 'only-old' : 'partly-old'];
    // The old registry names a client that may be this one.
    if (isTold(old) && old.unknownCallers.length === 0) return ['unlikely', 'not-listed'];
    if (old.unknownCallers.length > 0) return ['unknown', 'unnamed-clients'];
    if (fresh.all.has(match)) return ['unlikely', 'subscribes'];
    return ['unknown', isTold(fresh) ? 'not-subscribed' : 'untold'];
  };
  const [asks, asksBasis] = askingOf();
  const names = [...(old.callers.get(match) ?? [])].sort();

  const alternatives = distinct(named.flatMap((each) => each.alternatives));
  const groups = distinct(named.map(({ ownGroup }) => ownGroup));

  const nextStep = (): string => {
    if (alternatives.length > 0) return 'name';
    if (groups.length > 0) return 'group';
    if (state === 'not-moved' && atOld > 0) return 'point';
    if (state === 'moving') return onlyOld === notUpAtNew ? 'bring-up' : 'restart';
    if (asks === 'yes' || (state === 'twice' && asksBasis === 'not-subscribed')) return 'look-up';
    if (state === 'twice') return 'turn-off';
    if (names.length > 0) return 'move-callers';
    return counts.deadAddresses.length > 0 ? 'remove-dead' : 'none';
  };
  const callers = { names: names.slice(0, maxCallers), total: names.length };
  return {
    id: versionlessKey(service),
    name: service.name,
    app: service.app,
    environment: service.environment,
    state,
    ...counts,
    asks,
    asksBasis,
    callers: names.length > 0 || isTold(old) ? callers : undefined,
    nextStep: nextStep(),
    stepNames: alternatives.length > 0 ? alternatives : groups,
    newNames: distinct(named.map(({ name }) => name)),
  };
}

function distinct(names: readonly string[]): string[] {
  return [...new Set(names)].filter((name) => name !== '');
}

function countInstances(match: Match, keepsDead: boolean) {
  const [atOld = 0, atNew = 0] = [match.old, match.new].map((services) =>
    services.reduce((sum, { instances }) => sum + instances, 0),
  );
  if (atOld === 0 || (atNew === 0 && !keepsDead)) {
    const onlyOldAddresses = firstAddresses(match);
    return {
      atOld,
      atNew,
      onlyOld: atOld,
      onlyNew: atNew,
      notUpAtNew: 0,
      onlyOldAddresses,
      deadAddresses: [],
    };
  }
  const [entries, fresh] = [providersOf(match.old), providersOf(match.new)];
  const twins = matchTwins(entries, fresh);
  const mayBeDead = keepsDead || fresh.some(({ isUp }) => isUp);
  const { dead = [], old = [] } = Object.groupBy(entries, (each) =>
    mayBeDead && each.isDown && !twins.has(each) ? 'dead' : 'old',
  );
  // An instance that is up at the new registry only would be lost by going back.
  const safeAtOld = [...twins].flatMap(([one, others]) =>
    others.filter(({ isUp }) => one.isUp || !isUp),
  );
  // Any other instance is only safe once consumers at the new one get it.
  const unsafe = old.filter((each) => twins.get(each)?.some(({ isUp }) => isUp) !== true);
  return {
    atOld: old.length,
    atNew: fresh.length,
    onlyOld: unsafe.length,
    onlyNew: fresh.length - new Set(safeAtOld).size,
    notUpAtNew: unsafe.filter((each) => twins.has(each)).length,
    onlyOldAddresses: addressesOf(unsafe),
    deadAddresses: addressesOf(dead),
  };
}

function addressesOf(providers: readonly Provider[]): string[] {
  return providers.flatMap(({ addresses }) => addresses.slice(0, 1)).slice(0, maxAddresses);
}

/** Decodes no more instances than are shown. */
function firstAddresses({ old }: Match): string[] {
  const found: string[] = [];
  for (const service of old) {
    for (const { addresses } of service.providers()) {
      found.push(...addresses.slice(0, 1));
      if (found.length === maxAddresses) return found;
    }
  }
  return found;
}
