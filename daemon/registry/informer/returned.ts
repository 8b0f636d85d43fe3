// Finds missing instances whose applications are back under new ids: in the same service, and at the same address.

import type { InstanceRecord, Missing } from './cache-records.ts';
import type { Cache } from './cache.ts';

export function findReturned<Data>(
  cache: Cache<Data>,
  missing: readonly Missing<InstanceRecord<Data>>[],
): readonly Missing<InstanceRecord<Data>>[] {
  const natives = missing.filter(({ item }) => item.address !== undefined);
  return [...Map.groupBy(natives, ({ item }) => item.parent)].flatMap(([parent, lost]) => {
    // The service may have a new id, too.
    const successor = cache.serviceRecord(cache.serviceIdOf(parent.key) ?? '');
    const listed = [...new Set([parent, successor])]
      .flatMap((each) => (each?.service === undefined ? [] : [...each.instances.values()]))
      .filter((record) => record.listed);
    if (listed.length === 0) return [];
    const byAddress = Map.groupBy(listed, ({ address }) => address);
    return [...Map.groupBy(lost, ({ item }) => item.address)].flatMap(([address, some]) => {
      const lastMs = some.reduce(
        (last, { lastPresentMs, item }) => Math.max(last, lastPresentMs, item.firstReadMs ?? last),
        -Infinity,
      );
      const added = byAddress
        .get(address)
        ?.filter(({ firstReadMs = -Infinity }) => firstReadMs > lastMs);
      // Of several instances at one address, nobody knows which are back until all are.
      return (added?.length ?? 0) >= some.length ? some : [];
    });
  });
}
