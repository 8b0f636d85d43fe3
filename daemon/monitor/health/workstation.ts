// The health of a workstation. It synchronises nothing, so only its connection to the pool counts.

import { textOf } from '../../../proto/status/health.ts';
import { isWorkstation } from '../../../proto/status/workstation.ts';
import { openPortRemedy } from '../../mesh/directory/routes.ts';
import { condition, type Condition } from './condition.ts';
import type { HealthInput } from './input.ts';

/** For this long after its start, or after a site's admission, a workstation is still connecting. */
const connectTimeoutMs = 10_000;

/** Returns one condition about the connection if there is a site to connect to. */
export function workstationConditions(input: HealthInput): readonly Condition[] {
  const { sync, pool, members = [], admissions, nowMs } = input;
  if (!isWorkstation(sync) || (pool?.expelledBy ?? '') !== '') return [];
  const admitted = pool?.standing === 'closed' ? pool.sites : undefined;
  const syncers = members.flatMap(({ info, status }) =>
    info === undefined || info.isWorkstation === true || admitted?.includes(info.cluster) === false
      ? []
      : { ...info, isAlive: status === 'alive' },
  );
  const sitesOf = (some: typeof syncers) => [...new Set(some.map(({ cluster }) => cluster))];
  const sites = admitted ?? sitesOf(syncers);
  if (sites.length === 0) return [];
  const count = sitesOf(syncers.filter(({ isAlive }) => isAlive)).length;
  const isEarly = sites.every(
    (site) => nowMs - (admissions?.get(site)?.sinceMs ?? 0) < connectTimeoutMs,
  );
  const state = count > 0 ? 'connected' : isEarly ? 'connecting' : 'cut-off';
  const found = condition(`workstation-${state}`, { values: { count, total: sites.length } });
  const remedy =
    state === 'cut-off' ? openPortRemedy(input.routes?.sites.values() ?? []) : undefined;
  return [remedy === undefined ? found : { ...found, remedy: textOf(remedy) }];
}
