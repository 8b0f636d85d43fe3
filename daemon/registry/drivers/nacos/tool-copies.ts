// The instances that other sync tools have written. They may have the ids of applications, because an id is an address.

import type { Entry, Tools } from '../../assemble.ts';
import { isOfNacosSync } from '../../codec/other-tools.ts';
import type { NacosApi } from './api.ts';
import { decodeInstance, isCopy, isParked, keyOf, unpark } from './codec.ts';
import { isParkingAddress, sameAddress } from './endpoints.ts';
import { identityOf } from './service-id.ts';
import { locationKey, type NacosInstance } from './wire.ts';

/** nacos-sync may copy a stamp. Our copies never have its marks. */
export function toolIn(from: NacosInstance, tools: Tools): string | undefined {
  return tools.of(from.metadata, () => !isOfNacosSync(from.metadata) && isCopy(from));
}

export function toolEntryOf(from: NacosInstance, tool: string): Entry<never> {
  return {
    instance: decodeInstance(from),
    key: `${keyOf(from)}\n${tool}`,
    serviceKey: identityOf(from, from.metadata).key,
    place: locationKey(from),
    tool,
  };
}

/** Returns the API for lookups and writes, whose lists of services omit these instances. */
export function withoutToolCopies<Api extends Pick<NacosApi, 'services'>>(
  api: Api,
  tools: Tools,
): Api & Pick<NacosApi, 'service'> {
  const services: NacosApi['services'] = async (locations, options) => {
    const listed = await api.services(locations, options);
    if (!listed.ok) return listed;
    return { ok: true, value: listed.value.filter((each) => toolIn(each, tools) === undefined) };
  };
  const service: NacosApi['service'] = (location, options) => services([location], options);
  return { ...api, services, service };
}

/** Returns the parked copies of a service whose own address is free. */
export function freedCopies(instances: readonly NacosInstance[]): readonly NacosInstance[] {
  return instances.filter((copy) => {
    if (!isParkingAddress(copy) || !isParked(copy)) return false;
    const wanted = unpark(copy);
    return !instances.some((each) => sameAddress(each, wanted));
  });
}
