// What an answer says besides its sentence: what consumers get for the copies, and whether the address was tried.

import type { ConsumerView, Probe } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import type { ComparedView, ViewDifference } from '../../model/consumer-view.ts';
import { writeReason } from '../../model/reason.ts';
import type { InstanceRow } from '../../sync/types.ts';
import type { WhyFacts } from './facts.ts';
import { endpointOf } from './present.ts';

const maxDifferences = 5;
/** An older attempt says nothing about the present. */
const freshMs = 60_000;
const justNowMs = 5_000;
/** What tells most comes first. */
const results = ['refused', 'silent', 'open', 'not-yet', 'never', 'not-leader', 'not-offered'];

/** Returns the name that consumers ask for, and the first differences of these instances. `kept` are those of natives. */
export function viewOf(
  rows: readonly InstanceRow[],
  kept: readonly ViewDifference[] = [],
): ConsumerView | undefined {
  const differences = new Map<string, ViewDifference>();
  let first: ComparedView | undefined;
  for (const { view } of rows) {
    first ??= view;
    for (const each of view?.differences ?? []) differences.set(writeReason(each.reason), each);
    if (differences.size >= maxDifferences) break;
  }
  for (const each of kept) {
    if (differences.size < 2 * maxDifferences) differences.set(writeReason(each.reason), each);
  }
  if (first === undefined && differences.size === 0) return undefined;
  return { name: first?.name ?? '', differences: [...differences.values()] };
}

/** An application may have tens of thousands of instances. Beyond this many, only failures are of interest. */
const maxLookedUp = 1_000;

/** Returns the most telling attempt to connect to one of these instances. */
export function chooseProbe(
  rows: readonly InstanceRow[],
  nowMs: number,
  traces?: WhyFacts['traces'],
): Probe | undefined {
  let best: { row: InstanceRow; probe: InstanceRow['probe']; rank: number } | undefined;
  for (const [at, row] of rows.entries()) {
    if (at >= maxLookedUp && row.unreachable === undefined) continue;
    const probe = traces?.get(row)?.tried ?? row.probe;
    if (probe === undefined && row.state !== 'native') continue;
    const rank = probe === undefined ? results.length : results.indexOf(probe.result);
    const isNewer = rank === best?.rank && (probe?.atMs ?? 0) > (best.probe?.atMs ?? 0);
    if (isNewer || rank < (best?.rank ?? Infinity)) best = { row, probe, rank };
  }
  if (best === undefined) return undefined;
  const { result = 'native', address = endpointOf(best.row), atMs } = best.probe ?? {};
  const probe = { result, address, atMs };
  if (traces?.get(best.row)?.tried !== undefined && nowMs - (atMs ?? 0) < justNowMs) {
    return { ...probe, text: textOf('why.probe.now', { address, result }) };
  }
  const ago = atMs === undefined ? '' : { elapsedSinceMs: atMs };
  // The site of a copy may have fallen silent since it answered.
  const isDoubtful = result === 'open' && !['in-sync', 'native'].includes(best.row.state);
  const text =
    isDoubtful || nowMs - (atMs ?? nowMs) > freshMs
      ? textOf('why.probe.outdated', { address, ago, result })
      : textOf(`why.probe.${result === 'native' ? 'never' : result}`, { address, ago });
  return { ...probe, text };
}
