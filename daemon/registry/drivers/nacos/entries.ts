// Converts the list of one service to entries for the informer.

import type { Entry } from '../../assemble.ts';
import { leaseSecondsOf, type StringMap } from '../../../model/service.ts';
import { decodeInstance, isCopy, isServing, keyOf } from './codec.ts';
import { isParkingAddress } from './endpoints.ts';
import { contentKeys, hasStamp } from './metadata-keys.ts';
import { carriedContent } from './service-content.ts';
import { identityOf } from './service-id.ts';
import type { Address, NacosInstance } from './wire.ts';

/** What the cache keeps of an instance for this driver. */
export interface Listing extends Address, Pick<NacosInstance, 'cluster' | 'ephemeral'> {
  /** A copy that an operator has hidden from consumers. */
  readonly hidden: boolean;
}

/** `ofNatives` are further properties for the instances of applications. */
export function* entriesOf(
  instances: readonly NacosInstance[],
  ofNatives: StringMap = {},
): Generator<Entry<Listing>> {
  const hasMore = Object.keys(ofNatives).length > 0;
  for (const [key, from] of withoutDuplicates(withoutShadowed(instances))) {
    const { ip, port, cluster, ephemeral, metadata } = from;
    const decoded = decodeInstance(from);
    const copied = isCopy(from);
    const instance =
      hasMore && !copied
        ? { ...decoded, properties: { ...decoded.properties, ...ofNatives } }
        : decoded;
    const serviceContent = carriedContent(from);
    yield {
      instance,
      key,
      serviceKey: identityOf(from, metadata).key,
      leaseMs: Math.max(leaseSecondsOf(instance) * 1_000, from.leaseMs),
      // Nacos returns no times. But only we register copies, so any copy shows that the registry kept its data.
      // A persistent one also survives a restart, which the applications' registrations do not.
      registration: copied && ephemeral ? 'copy' : undefined,
      serviceContent,
      // Copies with less room carry less of their service.
      version: serviceContent?.length ?? 0,
      data: {
        ip,
        port,
        cluster,
        ephemeral,
        hidden: copied && !isServing(from) && !(contentKeys.status in metadata),
      },
    };
  }
}

/**
 * Omits the copies in a service whose address an application has too, because a registration over gRPC does not replace
 * them. Such a copy is reported as missing, so that it is written again and parked.
 */
export function withoutShadowed(instances: readonly NacosInstance[]): readonly NacosInstance[] {
  const natives = instances.filter((each) => !hasStamp(each.metadata));
  if (
    natives.length === 0 ||
    !instances.some((each) => hasStamp(each.metadata) && !isParkingAddress(each))
  ) {
    return instances;
  }
  const taken = new Set(natives.map(addressKey));
  return instances.filter((each) => !hasStamp(each.metadata) || !taken.has(addressKey(each)));
}

/** Some clients register an IPv6 address with brackets, others without. */
export function addressKey({ ip, port }: Address): string {
  return `${ip.replace(/^\[|\]$/g, '')}\n${port}`;
}

/**
 * Keeps one instance for each id. There may be two if a copy has just moved, or if an application uses both gRPC and
 * HTTP. The one that consumers see wins, then the first by address.
 */
function withoutDuplicates(
  instances: readonly NacosInstance[],
): ReadonlyMap<string, NacosInstance> {
  const byKey = new Map<string, NacosInstance>();
  for (const instance of instances) {
    const key = keyOf(instance);
    const other = byKey.get(key);
    if (other === undefined || rankOf(instance) < rankOf(other)) byKey.set(key, instance);
  }
  return byKey;
}

function rankOf({ enabled, healthy, ip, port }: NacosInstance): string {
  return `${enabled ? 0 : 1}${healthy ? 0 : 1} ${ip}:${port}`;
}
