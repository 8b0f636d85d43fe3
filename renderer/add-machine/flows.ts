// Whether a new machine is in sync: with each site in both directions, by what the receiver reports, or else the sender.

import type { ReportedPeer, SiteReport } from '../../proto/gen/syncer/control/v1/control.ts';
import { siteTones, type SiteKind } from '../../proto/status/site-kinds.ts';

/** What `to` makes of the export of `from`. No `state`: neither can tell, like a sender before 0.6.0. */
export interface Flow {
  readonly from: string;
  readonly to: string;
  readonly state: SiteKind | undefined;
}

export interface SyncFacts {
  /** The other sites whose flows are known. */
  readonly total: number;
  /** Those that are in sync both ways. */
  readonly count: number;
  /** A flow that is missing between two running sites. */
  readonly missing: Flow | undefined;
  /** The first flow that is not in sync, for whatever reason. */
  readonly other: Flow | undefined;
}

const heard: readonly unknown[] = ['in-sync', 'catching-up'] satisfies SiteKind[];
const unheard: readonly unknown[] = [
  'connecting',
  'silent',
  'unreachable',
  'unheard',
] satisfies SiteKind[];

/**
 * `reports` has the present reports by site. A site that is away, or has trouble of its own, makes no flow `missing`, unless
 * it is the one that is `shown`.
 */
export function syncFacts(
  name: string,
  shown: string,
  reports: ReadonlyMap<string, SiteReport>,
): SyncFacts {
  const seen = (by: string, site: string) =>
    reports.get(by)?.peers.find((peer) => peer.site === site);
  const flowOf = (from: string, to: string): Flow => {
    const state = reports.has(to)
      ? (seen(to, from)?.state ?? 'connecting')
      : bySender(seen(from, to));
    if (state === undefined) return { from, to, state };
    // `one-way` is about the opposite flow.
    if (state === 'one-way') return { from, to, state: 'in-sync' };
    return { from, to, state: Object.hasOwn(siteTones, state) ? (state as SiteKind) : 'unknown' };
  };
  const listed = reports
    .get(name)
    ?.peers.filter(({ state }) => !/^(?:retired|expelled)$/.test(state));
  const pairs = [...new Set([...reports.keys(), ...(listed ?? []).map(({ site }) => site)])]
    .filter((site) => site !== name)
    .map((site) => ({ site, flows: [flowOf(site, name), flowOf(name, site)] }))
    .filter(({ flows }) => flows.some(isOpen) || flows.every(({ state }) => state !== undefined));
  const broken = pairs.filter(
    ({ site, flows }) =>
      site === shown ||
      ((reports.has(site) || heard.includes(flows[0]?.state)) &&
        flows.every(({ state }) => state === undefined || [...heard, ...unheard].includes(state))),
  );
  const open = (some: typeof pairs) => some.flatMap(({ flows }) => flows).filter(isOpen);
  const missing = open(broken);
  return {
    total: pairs.length,
    count: pairs.filter(({ flows }) => !flows.some(isOpen)).length,
    missing: missing.find(({ state }) => unheard.includes(state)) ?? missing[0],
    other: open(pairs)[0],
  };
}

function bySender(receiver: ReportedPeer | undefined): SiteKind | undefined {
  if (receiver?.state === 'one-way') return 'unheard';
  if (receiver?.receives === undefined) return undefined;
  return receiver.receives ? 'in-sync' : 'connecting';
}

const isOpen = ({ state }: Flow): boolean => state !== undefined && state !== 'in-sync';
