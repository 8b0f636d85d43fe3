// The parts from which drivers build their `consumerView`.

import type { ConsumerView, Defect, Target } from '../../model/consumer-view.ts';
import { because } from '../../model/reason.ts';
import type { Instance, StringMap } from '../../model/service.ts';
import { mainEndpointOf, type Dial } from './endpoints.ts';

/** A reason names this many keys at most. */
const maxNamedKeys = 20;

/**
 * Keys that no consumer reads to make a call: ours, those that drivers make from the fields of their registries, and
 * those that frameworks add to every instance for monitoring and for the registry itself.
 */
const inertKey =
  /^(syncer-|eureka-|consul-|kubernetes-|preserved\.|management\.|jmx\.port$|instance_status$)/;

/**
 * Returns what a consumer calls if it gets all these endpoints with their schemes. For an exported instance, this is
 * what a consumer at the origin calls. TLS for another protocol than HTTP is written as `grpc+tls`.
 */
export function targetOf(endpoints: readonly string[]): Target | undefined {
  const main = mainEndpointOf(endpoints);
  if (main === undefined || main.overHttp) return httpTargetAt(main);
  const { host, port, scheme, secure } = main;
  return { host, port, protocol: secure ? `${scheme}+tls` : scheme };
}

/** Returns what a consumer calls at a registry that has no field for the protocol, so that consumers assume HTTP. */
export function httpTargetAt(dial: Dial | undefined): Target | undefined {
  return dial && { host: dial.host, port: dial.port, protocol: dial.secure ? 'https' : 'http' };
}

/** Returns the keys in `wanted` that may affect calls, and that are missing or different in `seen`. */
export function missingKeys(wanted: StringMap, seen: StringMap): readonly string[] {
  if (wanted === seen) return [];
  return Object.keys(wanted).filter((key) => seen[key] !== wanted[key] && affectsCalls(key));
}

/** Whether a consumer may read this metadata key to make a call. */
export function affectsCalls(key: string): boolean {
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

/**
 * Returns a view without the defects that are `undefined`. If the copy has no target, and no defect explains that, one
 * is added.
 */
export function viewOf(
  copy: Pick<Instance, 'endpoints'>,
  seen: Omit<ConsumerView, 'defects'>,
  ...found: readonly (Defect | undefined)[]
): ConsumerView {
  const defects = found.filter((defect) => defect !== undefined);
  if (seen.target === undefined && !defects.some(({ effect }) => effect === 'unusable')) {
    const endpoints = copy.endpoints.join(', ') || 'none';
    defects.push({ effect: 'unusable', reason: because('view-no-address', { endpoints }) });
  }
  return defects.length === 0 ? seen : { ...seen, defects };
}
