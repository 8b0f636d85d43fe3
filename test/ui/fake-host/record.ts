// What the fake daemon has recorded: changes, incidents, log lines, checks.

import { setTimeout as sleep } from 'node:timers/promises';
import { viewIncident } from '../../../daemon/api/control/row-view.ts';
import { Incidents } from '../../../daemon/sync/history/incidents.ts';
import type { Incident } from '../../../daemon/model/incident.ts';
import type { Activity } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonHandlers } from '../../../proto/ipc/contract.ts';
import type { Scenario } from './scenario.ts';
import { makeDiagnostics, makeLogLine } from './story.ts';

/** With `isFrozen`, no new lines are logged. */
export function recordOf(
  scenario: Scenario,
  activity: readonly Activity[],
  startMs: number,
  isFrozen: boolean,
): Pick<DaemonHandlers, 'activity' | 'incidents' | 'logs' | 'diagnostics' | 'bundle'> {
  return {
    activity: async ({ cluster, service, instance, action, beforeMs, limit }) => ({
      entries: activity
        .filter(
          (entry) =>
            (cluster === '' || entry.cluster === cluster) &&
            (service === '' || entry.service === service) &&
            (instance === '' || entry.instance === instance) &&
            (action === '' || entry.action === action) &&
            (beforeMs === undefined || entry.timeMs < beforeMs),
        )
        .slice(0, limit),
    }),
    incidents: async ({ cluster, limit, troubles }) => ({
      incidents: incidentsOf(activity)
        .filter(({ kind }) => !troubles || kind !== 'changes')
        .filter((incident) => cluster === '' || incident.cluster === cluster)
        .slice(0, limit)
        .map(viewIncident),
    }),
    async *logs({ level, part, tail }, signal) {
      const order = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'];
      const wanted = (line: { readonly level: string; readonly part: string }): boolean =>
        order.indexOf(line.level) >= order.indexOf(level) && (part === '' || line.part === part);
      const kept = Array.from({ length: 120 }, (_, at) =>
        makeLogLine(at, startMs - (120 - at) * 900),
      );
      yield* kept.filter(wanted).slice(-tail);
      for (let at = 120; !signal.aborted; at++) {
        await sleep(1_000, undefined, { signal }).catch(() => undefined);
        const line = makeLogLine(at, Date.now());
        if (!isFrozen && wanted(line)) yield line;
      }
    },
    async *bundle() {
      yield { name: 'about.json', bytes: 3, text: '{}\n' };
    },
    async *diagnostics({ checks }) {
      for (const result of makeDiagnostics(scenario)) {
        if (checks.length > 0 && !checks.includes(result.id)) continue;
        await sleep(15);
        yield result;
      }
    },
  };
}

/** As the daemon makes them of its record. */
export function incidentsOf(activity: readonly Activity[]): readonly Incident[] {
  const incidents = new Incidents();
  const noReason = { key: '', arguments: [] };
  for (const entry of activity.toReversed()) {
    incidents.take({ ...entry, reason: entry.reason ?? noReason });
  }
  return incidents.all;
}
