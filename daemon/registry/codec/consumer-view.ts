// The parts from which drivers build their `consumerView`.

import type { ConsumerView, Defect, Target } from '../../model/consumer-view.ts';
import { because, type Reason } from '../../model/reason.ts';
import type { Instance, ServiceKey, StringMap } from '../../model/service.ts';
import { dubboRoleOf } from './dubbo/metadata.ts';
import { endpointPartsOf, portlessScheme, type Dial } from './endpoints.ts';
import { defaultKey } from './service-ids.ts';

/** A reason names this many keys at most. */
const maxNamedKeys = 20;

/**
 * Keys that no consumer reads to make a call: ours, those that drivers make from the fields of their registries, and
 * those that frameworks add to every instance for monitoring and for the registry itself. `secure` is part of the
 * target.
 */
const inertKey =
  /^(syncer-|eureka-|consul-|kubernetes-|preserved\.|management\.|(jmx\.port|instance_status|secure|@class|syncSource|sourceClusterId|__sync__)$)/;

/** Returns what a consumer calls if it gets these endpoints with their schemes: the first that can be called. */
export function targetOf(endpoints: readonly string[]): Target | undefined {
  for (const endpoint of endpoints) {
    const parts = endpointPartsOf(endpoint);
    if (parts === undefined) continue;
    const { host, port, scheme, overHttp } = parts;
    return overHttp ? httpTargetAt(parts) : { host, port, protocol: scheme };
  }
  return undefined;
}

/** Returns what a consumer calls at a registry that has no field for the protocol, so that consumers assume HTTP. */
export function httpTargetAt(dial: Dial | undefined): Target | undefined {
  return dial && { host: dial.host, port: dial.port, protocol: dial.secure ? 'https' : 'http' };
}

/** Returns the keys in `wanted` that may affect calls, and that are missing or different in `seen`. */
export function missingKeys(wanted: StringMap, seen: StringMap): readonly string[] {
  if (wanted === seen) return [];
  return Object.keys(wanted).filter(
    (key) =>
      seen[key] !== wanted[key] && isReadByConsumers(key) && dubboRoleOf(key, wanted) !== 'unread',
  );
}

/** Whether a consumer may read this metadata key to make a call. */
export function isReadByConsumers(key: string): boolean {
  return !inertKey.test(key);
}

/** Returns metadata keys as the values `count` and `keys` of a reason. */
export function keyValues(keys: readonly string[]): { count: number; keys: string } {
  const named = keys.toSorted().slice(0, maxNamedKeys).join(', ');
  return { count: keys.length, keys: keys.length > maxNamedKeys ? `${named}, …` : named };
}

/**
 * Returns the defect of a copy whose properties do not all fit. `held` are its properties after `normalise`. This is the
 * part of `losses` that affects calls.
 */
export function droppedMetadata(wanted: StringMap, held: StringMap): Defect | undefined {
  const keys = missingKeys(wanted, held);
  if (keys.length === 0) return undefined;
  return { effect: 'changed', reason: because('view-metadata-dropped', keyValues(keys)) };
}

/** Returns the defect of a copy whose `keys` are stored under `place`, where consumers do not look for them. */
export function movedMetadata(keys: readonly string[], place: string): Defect | undefined {
  if (keys.length === 0) return undefined;
  return {
    effect: 'changed',
    reason: because('view-metadata-moved', { ...keyValues(keys), place }),
  };
}

/**
 * Returns the name of a service with those parts of its key that consumers must name too, unless they have the default:
 * `orders`, `shop/orders (production)`, `second/other/shop/orders`.
 */
export function qualifiedName({ domain, project, environment, app, name }: ServiceKey): string {
  const hasTenant = domain !== defaultKey.domain || project !== defaultKey.project;
  const parts = hasTenant ? [domain, project, app] : app === defaultKey.app ? [] : [app];
  return [...parts, name].join('/') + (environment === '' ? '' : ` (${environment})`);
}

/**
 * Returns a view without the defects that are `undefined`. If the copy has lost its address, and no defect explains that,
 * one is added.
 */
export function viewOf(
  copy: Pick<Instance, 'endpoints'>,
  seen: Omit<ConsumerView, 'defects'>,
  ...found: readonly (Defect | undefined)[]
): ConsumerView {
  const defects = found.filter((defect) => defect !== undefined);
  const isUnexplained =
    seen.target === undefined && !defects.some(({ effect }) => effect === 'unusable');
  const reason = isUnexplained ? lostAddress(copy) : undefined;
  if (reason !== undefined) defects.push({ effect: 'unusable', reason });
  return defects.length === 0 ? seen : { ...seen, defects };
}

/** Returns `undefined` for an application that only consumes, and has no address at its origin either. */
function lostAddress({ endpoints }: Pick<Instance, 'endpoints'>): Reason | undefined {
  const [first] = endpoints;
  if (first === undefined) return undefined;
  return first.startsWith(portlessScheme)
    ? because('view-host-only', { host: first.slice(portlessScheme.length) })
    : because('view-no-address', { endpoints: endpoints.join(', ') });
}
