// Asks the registry here who uses its services.

import type { Callers } from '../../../proto/gen/syncer/control/v1/impact.ts';
import type { Consumer, ServiceRef, BuiltInFeatures } from '../../registry/driver.ts';
import { inBatches } from '../../support/batches.ts';
import type { SyncEngine } from '../../sync/types.ts';

export interface CallerSources {
  readonly engine: Pick<SyncEngine, 'services'>;
  readonly consumersOf: BuiltInFeatures['consumersOf'] | undefined;
}

const concurrentRequests = 4;

/** Returns the running consumers by the id of the service. Leaves out the services that the registry does not tell about in time. */
export async function askCallers(
  { engine, consumersOf }: CallerSources,
  services: readonly ServiceRef[],
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<ReadonlyMap<string, readonly Consumer[]>> {
  const found = new Map<string, readonly Consumer[]>();
  if (consumersOf === undefined || services.length === 0) return found;
  const running = new Set(
    engine.services().flatMap((row) => (row.nativeInstances > 0 ? [row.serviceId] : [])),
  );
  const isRunning = ({ serviceId }: Consumer): boolean =>
    serviceId === undefined || running.has(serviceId);
  const timeout = AbortSignal.timeout(timeoutMs);
  const limited = signal === undefined ? timeout : AbortSignal.any([signal, timeout]);
  const ask = async (ref: ServiceRef): Promise<void> => {
    const consumers = await consumersOf(ref, limited);
    if (consumers !== undefined) found.set(ref.serviceId, consumers.filter(isRunning));
  };
  try {
    for (const batch of inBatches(services, concurrentRequests)) await Promise.all(batch.map(ask));
  } catch (error) {
    if (signal?.aborted === true || !timeout.aborted) throw error;
  }
  return found;
}

/** Joins the consumers of the versions of a service. They are unknown unless the registry has told about each. */
export function callersAmong(
  consumers: ReadonlyMap<string, readonly Consumer[]>,
  serviceIds: Iterable<string>,
): Callers | undefined {
  const lists = Array.from(serviceIds, (serviceId) => consumers.get(serviceId));
  if (lists.length === 0 || lists.includes(undefined)) return undefined;
  const names = lists.flatMap((list = []) => list.map(({ name }) => name));
  return { names: [...new Set(names)].sort() };
}
