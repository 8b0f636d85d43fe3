// The natives that the registry no longer lists, which stay in the view while their applications may register again.

import type { MissingService } from '../../../proto/gen/syncer/control/v1/held.ts';
import { instanceRecordKey } from '../../model/records.ts';
import { withoutVersion } from '../../model/service.ts';
import type { RegistryCondition, RegistryDriver } from '../../registry/driver.ts';
import { mayHaveLostData } from './condition.ts';
import { refOf, type LocalView } from './local-view.ts';

interface MissingNatives {
  readonly instances: number;
  /** Those that are still in the export. */
  readonly exported: number;
  /** Empty with an external driver, which tells only the number. */
  readonly services: readonly MissingService[];
}

interface Sources {
  readonly state: {
    readonly view: LocalView;
    readonly condition: RegistryCondition;
    readonly driver: Pick<RegistryDriver, 'builtIn'>;
  };
  readonly log: { has(key: string): boolean };
  readonly exporter: { readonly awaitsEarlierExport: boolean };
}

/** The driver reports a new condition whenever the number changes. */
const cache = new WeakMap<RegistryCondition, MissingNatives & { readonly changes: number }>();

/** Returns `undefined` unless the syncer waits for applications. */
export function missingNatives(sources: Sources): MissingNatives | undefined {
  const { view, condition } = sources.state;
  if (!mayHaveLostData(condition)) return undefined;
  if (cache.get(condition)?.changes !== view.nativeChanges) {
    cache.set(condition, { ...count(sources), changes: view.nativeChanges });
  }
  return cache.get(condition);
}

function count({ state: { view, driver, condition }, log, exporter }: Sources): MissingNatives {
  // What has been missing since the start was never in the view.
  if (exporter.awaitsEarlierExport) return { instances: 0, exported: 0, services: [] };
  if (driver.builtIn === undefined) {
    const told = condition.state === 'unknown' ? condition.missing?.instances : 0;
    const instances = Math.min(told ?? 0, view.nativeInstances);
    return { instances, exported: instances, services: [] };
  }
  const rows = new Map<string, MissingService>();
  let [instances, exported] = [0, 0];
  for (const { keyText, service, natives } of view.services()) {
    const id = withoutVersion(keyText);
    const row = rows.get(id) ?? { name: `${service.app}/${service.name}`, missing: 0, listed: 0 };
    rows.set(id, row);
    for (const instanceId of natives.keys()) {
      const ref = { ...refOf(service), instanceId };
      if (driver.builtIn.lastListedMs(ref) === undefined) row.listed += 1;
      else {
        row.missing += 1;
        instances += 1;
        if (log.has(instanceRecordKey(ref))) exported += 1;
      }
    }
  }
  return { instances, exported, services: [...rows.values()].filter(({ missing }) => missing > 0) };
}
