// Lists where consumers here see something different from consumers at the origin, instance by instance, and why.

import { because } from '../../model/reason.ts';
import { copyJobKey } from '../apply/writer.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import { unreachableReason, type LeftOut } from '../plan/desired.ts';
import type { Unwanted } from '../plan/plan.ts';
import type { PlanSummary } from '../plan/plans.ts';
import type { Difference, DifferenceKind, InstanceRow } from '../types.ts';
import { leftOutRow, unreachableSinceMs, unwantedRow, WantedRow, type RowSources } from './rows.ts';
import { findUnplanned } from './unplanned.ts';

/** Yields the differences for one site, or for all, service by service. */
export function* listDifferences(
  sources: RowSources,
  site: string | undefined,
): Iterable<Difference> {
  for (const keyText of [...sources.plans.keys()]) {
    const summary = sources.plans.of(keyText);
    if (summary === undefined) continue;
    for (const found of differencesIn(sources, summary)) {
      if (site === undefined || found.row.originCluster === site) yield found;
    }
  }
  for (const peer of sources.state.peers.all.values()) {
    if (site === undefined || peer.cluster === site) yield* findUnplanned(sources.state, peer);
  }
}

function* differencesIn(sources: RowSources, { plan, since }: PlanSummary): Iterable<Difference> {
  const { clock, state } = sources;
  const { view, peers } = state;
  const differs = (kind: DifferenceKind, row: InstanceRow, id: string): Difference => {
    const sinceMs = since.get(id);
    return {
      kind,
      row,
      reason:
        kind === 'paused'
          ? because('import-paused', { cluster: row.originCluster })
          : (row.stateReason ?? because('differs')),
      sinceMs:
        sinceMs === undefined ? row.sinceMs : clock.nowMs() - (clock.monotonicMs() - sinceMs),
    };
  };
  const due = (row: InstanceRow): DifferenceKind =>
    peers.isPaused(row.originCluster) ? 'paused' : row.state === 'left-out' ? 'refused' : 'waiting';
  for (const wanted of plan.adds) {
    const row = new WantedRow(sources, wanted, undefined);
    yield differs(due(row), row, wanted.copyId);
  }
  for (const { wanted, actual } of plan.updates) {
    const row = new WantedRow(sources, wanted, actual);
    yield differs(due(row), row, wanted.copyId);
  }
  const copies = sources.state.view.byKey(plan.keyText)?.copies;
  for (const wanted of plan.unchanged) {
    const row = new WantedRow(sources, wanted, copies?.get(wanted.copyId));
    const reason = row.unreachable;
    if (reason !== undefined) {
      yield { kind: 'unreachable', row, reason, sinceMs: unreachableSinceMs(sources, wanted) };
    }
    for (const each of row.view?.differences ?? []) {
      yield { kind: each.kind, row, reason: each.reason, sinceMs: row.sinceMs };
    }
  }
  const present = new Set(plan.unwanted.map(({ copy }) => copy.instance.instanceId));
  for (const leftOut of plan.desired.leftOut) {
    const kind = kindOf(leftOut);
    // If it still has a copy, that is among the unwanted ones below.
    if (!present.has(leftOut.copyId)) {
      const found = differs(kind, leftOutRow(leftOut), leftOut.copyId);
      const isOut = kind === 'unreachable';
      yield isOut ? { ...found, sinceMs: unreachableSinceMs(sources, leftOut) } : found;
    }
  }
  const local = view.byKey(plan.keyText);
  for (const unwanted of plan.unwanted) {
    const home = local ?? unwanted.parked?.local;
    if (home === undefined) continue;
    const row = unwantedRow(sources, home, unwanted);
    const id = unwanted.copy.instance.instanceId;
    const isRefused = sources.plans.refusal(copyJobKey(plan.keyText, id)) !== undefined;
    if (row.state === 'held') yield differs('held', row, id);
    else if (isRefused) yield differs('refused', row, id);
    else if (row.state === 'pending') yield differs(due(row), row, id);
    else if (row.state === 'left-out') yield differs('fallback', row, id);
    else if (isDead(unwanted, peers)) yield differs('dead-copy', row, id);
  }
}

function kindOf(leftOut: LeftOut): DifferenceKind {
  const { code } = leftOut;
  if (unreachableReason(leftOut) !== undefined) return 'unreachable';
  return code === 'import-rule' || code === 'barred' ? 'excluded' : code;
}

/** Whether the origin is connected and healthy, and no longer exports the instance. */
function isDead({ copy, cause }: Unwanted, peers: PeerRegistry): boolean {
  if (cause.kind === 'absence') return true;
  return (
    cause.kind === 'unproven' && peers.originOf(copy.stamp.originCluster)?.provesAbsence === true
  );
}
