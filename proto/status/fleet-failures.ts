// The words for the causes that fleet-causes.ts finds: one incident for one failure.

import type { Text } from '../gen/syncer/control/v1/control.ts';
import { groupMany, type Group } from './causes.ts';
import { having } from './conditions.ts';
import type { Cause, Evidence } from './fleet-causes.ts';
import { textOf, type TextValue } from './health.ts';
import type { SiteTone } from './site-kinds.ts';
import { faultHeadline } from './verdict.ts';

export interface Failure extends Cause {
  /** Stays the same while it lasts. */
  readonly key: string;
  /** Its place among the failures, the worst first. */
  readonly rank: number;
  readonly tone: SiteTone;
  /** Beside the name of its site: "Offline since 13:41". */
  readonly state: Text;
  /** "hub is offline since 13:41, so 3 edges cannot reach each other" */
  readonly headline: Text;
  readonly remedy: Text;
}

export function describeCause(cause: Cause, rank: number, { managed, own }: Evidence): Failure {
  const { kind, site, others, isolated, sinceMs } = cause;
  const report = managed.get(site)?.connected === true ? managed.get(site)?.report : undefined;
  const fault =
    kind === 'registry' ? report?.conditions.find(having('area', 'registry')) : undefined;
  const values: Record<string, TextValue> = {
    site,
    other: others[0] ?? '',
    count: others.length,
    from: own ?? 'none',
    since: sinceMs === undefined ? '' : textOf('fleet.since', { time: { atMs: sinceMs } }),
    at: sinceMs === undefined ? '' : textOf('fleet.at', { time: { atMs: sinceMs } }),
    fault: fault === undefined || fault.code === 'registry-unreachable' ? 'down' : 'other',
  };
  const title = textOf(`fleet.failure.${kind}.title`, values);
  // The manager only knows that they miss each other if it knows that their relay is down.
  const isCertain = kind === 'offline' || kind === 'stopped';
  const effect = {
    title,
    count: isolated.length,
    site: isolated[0] ?? '',
    edges: String(isolated.every((name) => managed.get(name)?.report?.dialsOut === true)),
    effect: isCertain ? 'apart' : 'unknown',
  };
  const hasEffect = isolated.length > 0 && kind !== 'cut-off' && others.length === 0;
  const failed = kind === 'requests' ? managed.get(site)?.requestFailure : undefined;
  const remedy =
    kind === 'handshake' || failed?.cause === 'handshake'
      ? textOf('health.route-remedy.handshake')
      : textOf(`fleet.failure.${kind}.remedy`, values);
  return {
    ...cause,
    key: `${kind} ${site}`,
    rank,
    tone: toneOf(cause, fault?.severity),
    state: fault ? faultHeadline(fault) : textOf(`fleet.failure.${kind}.state`, values),
    headline: hasEffect ? textOf('fleet.effect', effect) : title,
    remedy: failed ? textOf('fleet.reason', { detail: failed.detail, remedy }) : remedy,
  };
}

function toneOf({ kind, isolated }: Cause, severity = 'error'): SiteTone {
  if (kind === 'paused') return 'paused';
  const isMild = kind === 'stopped' ? isolated.length === 0 : severity !== 'error';
  return isMild ? 'warn' : 'bad';
}

/** Returns the failures of these sites, the worst first. Many of one kind are one group, unless they isolate other sites. */
export function groupFailures(
  sites: readonly { readonly failures: readonly Failure[] }[],
): readonly Group<Failure>[] {
  const byKey = new Map(sites.flatMap(({ failures }) => failures.map((one) => [one.key, one])));
  const sorted = [...byKey.values()].sort((a, b) => a.rank - b.rank);
  return groupMany(sorted, ({ kind, key, isolated }) => (isolated.length > 0 ? key : kind));
}

export function headlineOfGroup([first, ...others]: Group<Failure>): Text {
  if (others.length === 0) return first.headline;
  return textOf('fleet.many', { kind: first.kind, count: others.length + 1 });
}
