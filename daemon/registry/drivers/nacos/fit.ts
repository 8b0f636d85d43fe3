// Decides what a copy leaves out if its metadata exceeds the limit of Nacos. Pure.

import type { Instance, StringMap } from '../../../model/service.ts';
import { stampKeys } from '../../../model/stamp.ts';
import { isReadByConsumers } from '../../codec/consumer-view.ts';
import { dubboRoleOf, interfaceIn } from '../../codec/dubbo/metadata.ts';
import { mainEndpointOf, endpointPartsOf } from '../../codec/endpoints.ts';
import { dialOf } from './endpoints.ts';
import { lengthOf, propertiesToMetadata } from './metadata-keys.ts';

/** Property that lists the omitted properties, as far as there is room. */
const lostKey = 'syncer-lost';
const maxLostLength = 100;
const stamps: ReadonlySet<string> = new Set(Object.values(stampKeys));
/** What a Dubbo provider can set for a method (`find.timeout`) as well as for its interface. */
const methodSettings = ['retries', 'timeout', 'loadbalance'] as const;

type Pair = readonly [string, string];

/**
 * Returns as much of `instance` as fits. `roomIn` returns how many characters an instance leaves. The stamp and the
 * essential keys of Dubbo stay even if they do not fit. The application's other keys come next, and what only syncers
 * read comes last.
 */
export function fitted(instance: Instance, roomIn: (instance: Instance) => number): Instance {
  const { endpoints, hostName, dataCenterInfo, properties: all } = instance;
  const { [lostKey]: _earlier, ...given } = all;
  const isRequired = ([key]: Pair): boolean =>
    stamps.has(key) || dubboRoleOf(key, all) === 'essential';
  const kept = Object.entries(given).filter(isRequired);
  const bare: Instance = {
    ...instance,
    endpoints: mainOnly(endpoints),
    hostName: dialOf(endpoints)?.ip ?? hostName,
    dataCenterInfo: undefined,
    properties: Object.fromEntries(kept),
  };

  let room = roomIn(bare);
  const optionalIn = (properties: StringMap) =>
    Object.entries(properties)
      .filter((pair) => !isRequired(pair))
      .map((pair) => ({ pair, rank: rankOf(pair[0], all), size: sizeOf(pair) }));
  const needed = optionalIn(given).reduce(
    (sum, { pair, size }) => (isRead(pair[0], all) ? sum + size : sum),
    0,
  );
  const optional = optionalIn(needed > room ? withoutRepeats(given) : given).sort(
    (a, b) => a.rank - b.rank || a.size - b.size || (a.pair[0] < b.pair[0] ? -1 : 1),
  );
  for (const { pair, size } of optional) {
    if (size > room) continue;
    kept.push([...pair]);
    room -= size;
  }

  const properties = Object.fromEntries(kept);
  const lost = Object.keys(given).filter((key) => !Object.hasOwn(properties, key));
  const listRoom = Math.max(0, Math.min(maxLostLength, room - lostKey.length));
  const names = lost.sort().join(',').slice(0, listRoom).toWellFormed();
  const extras: readonly Partial<Instance>[] = [
    ...(names === '' ? [] : [{ properties: { ...properties, [lostKey]: names } }]),
    { endpoints },
    { dataCenterInfo },
    { hostName },
  ];
  let result: Instance = { ...bare, properties };
  for (const extra of extras) {
    const larger = { ...result, ...extra };
    if (roomIn(larger) >= 0) result = larger;
  }
  return result;
}

/** Returns whether a consumer may read this key among these properties to make a call. */
function isRead(key: string, properties: StringMap): boolean {
  return isReadByConsumers(key) && dubboRoleOf(key, properties) !== 'unread';
}

/** Returns the setting of the interface that this key repeats for a method: `timeout` for `find.timeout`. */
export function interfaceSettingOf(key: string, properties: StringMap): string | undefined {
  if (interfaceIn(properties) === undefined) return undefined;
  const methods = properties.methods?.split(',') ?? [];
  return methodSettings.find((setting) => methods.some((name) => key === `${name}.${setting}`));
}

/** Lower ranks stay longer. Without its `retries=0`, consumers repeat a call that must not be repeated. */
function rankOf(key: string, properties: StringMap): number {
  if (!isRead(key, properties)) return 2;
  return /(^|\.)retries$/.test(key) ? 0 : 1;
}

function sizeOf([key, value]: Pair): number {
  return lengthOf(propertiesToMetadata({ [key]: value }));
}

/** States a setting that is equal for all methods of a Dubbo provider once, for its interface. */
function withoutRepeats(properties: StringMap): StringMap {
  if (interfaceIn(properties) === undefined) return properties;
  const methods = properties.methods?.split(',') ?? [];
  const result = new Map(Object.entries(properties));
  for (const setting of methodSettings) {
    const keys = methods.map((method) => `${method}.${setting}`);
    const [value, ...others] = new Set(keys.map((key) => result.get(key)));
    if (value === undefined || others.length > 0) continue;
    for (const key of keys) result.delete(key);
    result.set(setting, value);
  }
  return Object.fromEntries(result);
}

/** Consumers get only this endpoint anyway. */
function mainOnly(endpoints: readonly string[]): readonly string[] {
  const main = JSON.stringify(mainEndpointOf(endpoints) ?? null);
  const found = endpoints.find((each) => JSON.stringify(endpointPartsOf(each)) === main);
  return found === undefined ? endpoints : [found];
}
