// The data of a scenario that requests can change.

import type { Move } from '../../../daemon/model/move.ts';
import type { AuditEntry } from '../../../daemon/store/ports.ts';
import { systemClock, type Clock } from '../../../daemon/support/clock.ts';
import type { InstanceRow } from '../../../daemon/sync/types.ts';
import { makeInstances } from './instances.ts';
import type { Scenario } from './scenario.ts';
import { ownSiteName, sitesOf, type Site } from './sites.ts';
import { makeActivity } from './story.ts';

interface Pause {
  readonly sinceMs: number;
  readonly untilMs: number | undefined;
  readonly stopsExport?: true | undefined;
}

export interface Situation {
  readonly scenario: Scenario;
  readonly clock: Clock;
  /** When the scenario began. The daemon has been running for two hours then. */
  readonly startMs: number;
  /** Newest first. */
  readonly activity: AuditEntry[];
  /** By site; the empty name stands for all. */
  readonly pauses: Map<string, Pause>;
  /** The ids of the held copies that a person keeps. */
  readonly kept: Set<string>;
  readonly quarantined: Set<string>;
  sites: readonly Site[];
  rows: readonly InstanceRow[];
  move: Move | undefined;
  /** Whether the syncer waits for applications to register again. */
  isWaiting: boolean;
}

/** With `frozenMs`, the time of day stands still. */
export function situationOf(scenario: Scenario, frozenMs: number | undefined): Situation {
  const clock = { ...systemClock, nowMs: () => frozenMs ?? Date.now() };
  const startMs = clock.nowMs();
  const [sites, rows] = [sitesOf(scenario), makeInstances(scenario, startMs)];
  const pause = { sinceMs: startMs - 6_720_000, untilMs: startMs + 4_080_000 };
  const paused = sites.filter(({ isPaused }) => isPaused === true);
  const isMoving = scenario.startsWith('move') || scenario === 'crowded';
  const move = { from: ownSiteName, to: sites[0]?.name ?? '', sinceMs: startMs - 9 * 86_400_000 };
  return {
    scenario,
    clock,
    startMs,
    activity: [...makeActivity(scenario, rows, startMs)],
    pauses: new Map(paused.map(({ name }) => [name, pause])),
    kept: new Set(),
    quarantined: new Set(),
    sites,
    rows,
    move: isMoving ? move : undefined,
    isWaiting: scenario === 'wiped',
  };
}
