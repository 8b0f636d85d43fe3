// The state of each service in a move, whether it still asks the old registry, and what to do next. Pure.

import type { MoveService } from '../../../../proto/gen/syncer/control/v1/move.ts';
import { serviceKeyText, withoutVersion } from '../../../model/service.ts';
import { dubboName } from '../../../sync/rules/dubbo-names.ts';
import { twinsOf } from '../../../sync/plan/twins.ts';
import type { Clients } from './clients.ts';
import { providersOf, type Match } from './match-services.ts';

/** What is known about the clients of one registry. */
export interface Evidence extends Clients {
  /** As `MoveSide.callers`. */
  readonly coverage: string;
}

export interface ServiceRow extends MoveService {
  /** Instances that are registered at the new registry only. */
  readonly onlyNew: number;
}

const maxAddresses = 3;
const maxCallers = 20;

export function rowOf(match: Match, old: Evidence, fresh: Evidence): ServiceRow {
  // People know it by its name at the old registry.
  const service = (match.old[0] ?? match.new[0])?.here;
  if (service === undefined) throw new TypeError('a match without a service');
  const isDubbo = dubboName(service) !== undefined;
  const isTold = ({ coverage }: Evidence): boolean =>
    coverage === 'told' || (coverage === 'partly' && isDubbo);
  const counts = countInstances(match);
  const { atOld, atNew, onlyOld, notUpAtNew } = counts;
  const state =
    atOld === 0 ? 'moved' : atNew === 0 ? 'not-moved' : onlyOld > 0 ? 'moving' : 'twice';

  const askingOf = (): readonly [asks: string, basis: string] => {
    if (old.some.has(match)) return ['yes', 'listed'];
    if (onlyOld > notUpAtNew) return ['probably', atNew === 0 ? 'only-old' : 'partly-old'];
    // The old registry names a client that may be this one.
    if (isTold(old) && old.strangers.length === 0) return ['unlikely', 'not-listed'];
    if (old.strangers.length > 0) return ['unknown', 'unnamed-clients'];
    if (fresh.all.has(match)) return ['unlikely', 'subscribes'];
    return ['unknown', isTold(fresh) ? 'not-subscribed' : 'untold'];
  };
  const [asks, asksBasis] = askingOf();
  const names = [...(old.callers.get(match) ?? [])].sort();

  const nextStep = (): string => {
    if (state === 'not-moved') return 'point';
    if (state === 'moving') return onlyOld === notUpAtNew ? 'bring-up' : 'restart';
    if (asks === 'yes' || (state === 'twice' && asksBasis === 'not-subscribed')) return 'look-up';
    if (state === 'twice') return 'turn-off';
    return names.length > 0 ? 'move-callers' : 'none';
  };
  const callers = { names: names.slice(0, maxCallers), total: names.length };
  return {
    id: withoutVersion(serviceKeyText(service)),
    name: service.name,
    app: service.app,
    environment: service.environment,
    state,
    ...counts,
    asks,
    asksBasis,
    callers: names.length > 0 || isTold(old) ? callers : undefined,
    nextStep: nextStep(),
  };
}

function countInstances(match: Match) {
  const [atOld = 0, atNew = 0] = [match.old, match.new].map((services) =>
    services.reduce((sum, { instances }) => sum + instances, 0),
  );
  if (atOld === 0 || atNew === 0) {
    const onlyOldAddresses = firstAddresses(match);
    return { atOld, atNew, onlyOld: atOld, onlyNew: atNew, notUpAtNew: 0, onlyOldAddresses };
  }
  const old = providersOf(match.old);
  const twins = twinsOf(old, providersOf(match.new));
  // An instance that is up at the new registry only would be lost by going back.
  const safeAtOld = [...twins].flatMap(([one, others]) =>
    others.filter(({ isUp }) => one.isUp || !isUp),
  );
  // Whatever its status at the old registry, an instance is only safe once consumers at the new one get it.
  const unsafe = old.filter((each) => twins.get(each)?.some(({ isUp }) => isUp) !== true);
  return {
    atOld,
    atNew,
    onlyOld: unsafe.length,
    onlyNew: atNew - new Set(safeAtOld).size,
    notUpAtNew: unsafe.filter((each) => twins.has(each)).length,
    onlyOldAddresses: unsafe
      .flatMap(({ addresses }) => addresses.slice(0, 1))
      .slice(0, maxAddresses),
  };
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
