// What each site has of a service. Copies at another site are only stated where that site has reported them.

import type {
  MatrixCell,
  MatrixSource,
} from '../../../../proto/gen/syncer/control/v1/service_matrix.ts';
import type { HeldOfService } from '../../../../proto/gen/syncer/replication/v1/replication.ts';
import { serviceDigest, type Coverage, type ImportReport } from '../../../model/import-report.ts';
import {
  decisionOf,
  type Decision,
  type OriginCounts,
  type Presence,
} from '../../../model/service-presence.ts';
import { isOfferedTo } from '../../../sync/rules/rules.ts';
import type { ExportStatus } from '../ports.ts';

type Gaps = Omit<Coverage['origins'][number], 'cluster'>;

/** The kind of a cell that only has copies whose removal was held. */
const heldKinds: Readonly<Record<Decision, string>> = {
  waiting: 'held',
  keep: 'held-kept',
  approved: 'held-approved',
};

/** Hashing is too slow to be repeated for every request. */
const digests = new WeakMap<OriginCounts, readonly number[]>();

export class ServiceCells {
  readonly #presence: Presence;
  /** Importing site → origin → the services that lack copies. Nothing is known of an origin that is absent. */
  readonly #gaps = new Map<string, ReadonlyMap<string, Gaps>>();
  /** Origin → its services that some other site leaves out. */
  readonly #leftOut = new Map<string, Set<number>>();
  /** Many services share the patterns of one rule, and matching them is slow. */
  readonly #unoffered = new Map<readonly string[], ReadonlySet<string>>();
  /** Importing site → the digest of a row's id → the copies whose removal it holds. */
  readonly #held = new Map<string, ReadonlyMap<number, readonly HeldOfService[]>>();
  /** The results of `#mayHaveOthers`. */
  readonly #uncertain = new Map<string, boolean>();

  constructor(
    presence: Presence,
    streams: readonly Pick<ExportStatus, 'cluster' | 'state' | 'report'>[],
  ) {
    this.#presence = presence;
    for (const { cluster, state, report } of streams) {
      if (state !== 'connected' || report === undefined || !presence.current.has(cluster)) continue;
      const gaps = gapsOf(report, presence.site);
      this.#gaps.set(cluster, gaps);
      if (report.held !== undefined)
        this.#held.set(
          cluster,
          Map.groupBy(report.held.services, ({ service }) => service),
        );
      for (const [origin, { leftOut, withheld }] of gaps) {
        const absent = [...leftOut, ...withheld.map(({ service }) => service)];
        if (absent.length === 0) continue;
        this.#leftOut.set(origin, new Set([...(this.#leftOut.get(origin) ?? []), ...absent]));
      }
    }
  }

  /** Returns the sites at which a service is registered, or was when they were last heard. */
  homesOf(origins: readonly OriginCounts[]): readonly string[] {
    const homes: string[] = [];
    for (const origin of origins) {
      if (this.#registered(origin) > 0 && !homes.includes(origin.site)) homes.push(origin.site);
    }
    return homes;
  }

  /** Whether instances are known to be kept from some site, by a rule or as fallbacks. */
  isLeftOutSomewhere(origins: readonly OriginCounts[]): boolean {
    return origins.some((origin) => {
      if (origin.leftOut + (origin.withheld ?? 0) > 0 || this.#notOfferedTo(origin).size > 0)
        return true;
      const leftOut = this.#leftOut.get(origin.site);
      return leftOut !== undefined && digestsOf(origin).some((digest) => leftOut.has(digest));
    });
  }

  /** `id` is that of the row. */
  cellOf(site: string, origins: readonly OriginCounts[], id: string): MatrixCell {
    const isHere = site === this.#presence.site;
    const sources = origins
      .filter((origin) => origin.site !== site && (isHere || this.#registered(origin) > 0))
      .flatMap((origin) => (isHere ? this.#sourcesHere(origin) : this.#sourcesAt(site, origin)));
    const reported = this.#held.get(site)?.get(serviceDigest(id)) ?? [];
    for (const { cluster, copies, up, listed, decision } of reported) {
      const at = sources.findIndex((each) => each.site === cluster);
      // Beside held copies, it is not known how many of the others are up.
      const others = withoutCopies({ site: cluster, rule: sources[at]?.rule ?? '' }, 'unknown');
      const held = {
        site: cluster,
        rule: '',
        kind: unconfirmedKind(decision),
        instances: copies,
        up,
      };
      sources.splice(at, at === -1 ? 0 : 1, ...(listed > 0 ? [held, others] : [held]));
    }
    const isCurrent = this.#presence.current.has(site);
    const own = origins.filter((origin) => origin.site === site);
    const instances = sum(own, (origin) => this.#registered(origin));
    const up = sum(own, ({ registeredUp }) => registeredUp);
    const rest = {
      sources,
      ...(sources.some(({ kind }) => kind === 'left-out-fallback') && { hasFallback: true }),
    };
    if (instances > 0) return { kind: isCurrent ? 'home' : 'kept', instances, up, ...rest };
    const copies = {
      instances: sum(sources, (each) => each.instances),
      up: sum(sources, (each) => each.up),
    };
    const decision = decisionOf(
      isHere
        ? origins.map((each) => each.decision)
        : reported.map((each) => each.decision ?? 'waiting'),
    );
    const isUnconfirmed = ({ kind }: MatrixSource) => kind === 'kept' || kind.startsWith('held');
    if (decision !== undefined && sources.length > 0 && sources.every(isUnconfirmed)) {
      return { kind: heldKinds[decision], ...copies, sources };
    }
    const kind = kindOf(sources, copies.instances, isCurrent);
    return {
      kind: kind === 'none' && !isHere && this.#mayHaveOthers(site) ? 'unknown' : kind,
      ...copies,
      ...rest,
    };
  }

  /** Whether a site may have copies of instances that no origin lists, for example during a pause. */
  #mayHaveOthers(site: string): boolean {
    const { holding, services } = this.#presence;
    if (holding?.has(site) === true || this.#held.has(site)) return true;
    let isUncertain = this.#uncertain.get(site);
    if (isUncertain === undefined) {
      const reported = this.#gaps.get(site);
      const gaps = new Set([...(reported?.values() ?? [])].flatMap(({ incomplete }) => incomplete));
      for (const { origins } of gaps.size === 0 ? [] : services) {
        for (const digest of origins.flatMap(digestsOf)) gaps.delete(digest);
      }
      // It does not vouch for our copies while our export is paused.
      isUncertain = gaps.size > 0 || reported?.has(this.#presence.site) === false;
      this.#uncertain.set(site, isUncertain);
    }
    return isUncertain;
  }

  /** After a restart, only the copies here tell what a silent site had. */
  #registered({ site, registered, found }: OriginCounts): number {
    return registered > 0 || this.#presence.current.has(site) ? registered : found;
  }

  #sourcesHere(origin: OriginCounts): MatrixSource | MatrixSource[] {
    const { site, rule, found, foundUp, leftOut, withheld = 0 } = origin;
    const { current, site: here } = this.#presence;
    if (!current.has(here)) return withoutCopies(origin, 'unknown');
    if (found + withheld === 0) return withoutCopies(origin, leftOut > 0 ? 'left-out' : 'none');
    const [kept, keptUp] = current.has(site)
      ? [origin.outdated, origin.outdated]
      : [found, foundUp];
    return [
      ...(found > kept
        ? [{ site, rule, kind: 'copies', instances: found - kept, up: foundUp - keptUp }]
        : []),
      ...(kept > 0
        ? [{ site, rule, kind: unconfirmedKind(origin.decision), instances: kept, up: keptUp }]
        : []),
      ...(withheld > 0 ? [withoutCopies(origin, 'left-out-fallback')] : []),
    ];
  }

  #sourcesAt(importer: string, origin: OriginCounts): MatrixSource | MatrixSource[] {
    const { site: here, current, limited } = this.#presence;
    const { site, registered } = origin;
    const isOurs = site === here;
    const instances = isOurs ? registered - origin.leftOut : registered;
    const gaps = this.#gaps.get(importer)?.get(site);
    if (isOurs && (instances === 0 || this.#notOfferedTo(origin).has(importer))) {
      // Copies from before the rule stay while a site is away or paused, or its registry refuses their removal.
      const mayRemain =
        gaps === undefined ||
        (gaps.incomplete.length > 0 &&
          digestsOf(origin).some((each) => gaps.incomplete.includes(each)));
      return withoutCopies(origin, mayRemain ? 'unknown' : 'left-out');
    }
    // An import rule here says nothing about two other sites.
    const about = { site, rule: isOurs ? origin.rule : '' };
    if (gaps === undefined || !current.has(site) || limited.has(site)) {
      return withoutCopies(about, 'unknown');
    }
    const gapDigests = gaps.leftOut.length + gaps.incomplete.length === 0 ? [] : digestsOf(origin);
    if (!gapDigests.some((each) => gaps.leftOut.includes(each) || gaps.incomplete.includes(each))) {
      return { ...about, kind: 'copies', instances, up: origin.exportedUp ?? origin.registeredUp };
    }
    const [digest, other] = gapDigests;
    const rest = other === undefined && gaps.withheld.find(({ service }) => service === digest);
    if (rest) {
      const withheld = withoutCopies(about, 'left-out-fallback');
      const copies = { ...about, kind: 'copies', instances: rest.copies, up: rest.up };
      return rest.copies === 0 ? withheld : [copies, withheld];
    }
    const isLeftOut = gapDigests.every((digest) => gaps.leftOut.includes(digest));
    return withoutCopies(about, isLeftOut ? 'left-out-there' : 'unknown');
  }

  #notOfferedTo({ offeredTo }: OriginCounts): ReadonlySet<string> {
    if (offeredTo === undefined) return nobody;
    let sites = this.#unoffered.get(offeredTo);
    if (sites === undefined) {
      sites = new Set(this.#presence.peers.filter((peer) => !isOfferedTo(peer, offeredTo)));
      this.#unoffered.set(offeredTo, sites);
    }
    return sites;
  }
}

const nobody: ReadonlySet<string> = new Set();

/** Without details, the totals for our own export are enough if nothing at all is lacking. */
function gapsOf(report: ImportReport, here: string): ReadonlyMap<string, Gaps> {
  const { coverage, differences, leftOut, unreachable, paused, refused = false } = report;
  if (coverage !== undefined) return new Map(coverage.origins.map((each) => [each.cluster, each]));
  const isWhole = differences === 0 && leftOut === 0 && unreachable === 0 && !paused && !refused;
  return new Map(
    isWhole && report.copies > 0 ? [[here, { leftOut: [], incomplete: [], withheld: [] }]] : [],
  );
}

function kindOf(sources: readonly MatrixSource[], copies: number, isCurrent: boolean): string {
  const isUncertain = sources.some(({ kind }) => kind === 'unknown');
  if (copies > 0) return isUncertain ? 'some-copies' : 'copies';
  if (sources.length > 0 && sources.every(({ kind }) => kind.startsWith('left-out')))
    return 'left-out';
  return isUncertain || !isCurrent ? 'unknown' : 'none';
}

/** Returns the kind of a source whose site does not confirm its copies. */
function unconfirmedKind(decision: string | undefined): string {
  return decision === 'keep' || decision === 'approved' ? heldKinds[decision] : 'kept';
}

function withoutCopies(
  { site, rule }: Pick<MatrixSource, 'site' | 'rule'>,
  kind: string,
): MatrixSource {
  return { site, rule, kind, instances: 0, up: 0 };
}

function digestsOf(origin: OriginCounts): readonly number[] {
  let found = digests.get(origin);
  if (found === undefined) digests.set(origin, (found = origin.serviceIds.map(serviceDigest)));
  return found;
}

function sum<Item>(items: readonly Item[], count: (item: Item) => number): number {
  return items.reduce((total, item) => total + count(item), 0);
}
