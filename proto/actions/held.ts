// Removes or keeps copies whose removal waits for a person.

import { answerText, isLosing, listOf, lossText, openCount } from '../control/held-facts.ts';
import type { HeldCounts, HeldService, HeldSite } from '../gen/syncer/control/v1/held.ts';
import { renderText } from '../status/health.ts';
import { typedCount } from '../rules/plan-text.ts';
import { defineAction, type Daemon, type Site } from './action.ts';

export type Selection = Parameters<Daemon['approve']>[0]['selection'];

/** What a person decides about: all removals of a site, some services, or one copy. */
export interface Subject {
  readonly origins: readonly string[];
  readonly selections: readonly Selection[];
  readonly count: number;
  /** It includes the copies that a person keeps. */
  readonly withKept?: boolean;
  /** How many services would lose their last instance, and the names of those that are known. */
  readonly losing: number;
  readonly losers: readonly string[];
  /** Whether their addresses answer. */
  readonly counts?: HeldCounts | undefined;
}

/** The most services of one answer. */
export const maxServices = 10_000;

interface Decision {
  readonly method: 'approve' | 'keep';
  /** A subject that a person has chosen, or what is held when the plan is made. Empty names mean all. */
  readonly of:
    | Subject
    | { readonly origin: string; readonly service: string; readonly withKept?: boolean };
  /** Without it, copies are kept until their site lists them again. */
  readonly forMs?: number | undefined;
}

export const decideHeld = ({ method, of, forMs }: Decision) =>
  defineAction({
    method,
    ...('selections' in of ? { unplanned: [of] } : { isVolatile: true }),
    heading: (t) => ({
      isDangerous: method === 'approve',
      ...('selections' in of
        ? {
            title: t('ui.held.approve-title', { count: of.count, kept: of.withKept === true }),
            about: t('ui.held.approve-about'),
            verb: t('ui.held.approve-verb', { count: of.count }),
          }
        : {
            title: t(`ui.many.${method}.title`, { origin: of.origin }),
            about: t(`ui.many.${method}.about`),
            verb: t(`ui.many.${method}.verb`),
          }),
    }),
    async plan({ daemon }: Site): Promise<readonly Subject[]> {
      if ('selections' in of) return [of];
      const request = { cluster: of.origin, text: of.service, offset: 0, limit: maxServices };
      const { sites, services } = await daemon.reviewHeld(request);
      const named = services.filter(({ name }) => name === of.service);
      return sites
        .filter(({ cluster }) => of.origin === '' || cluster === of.origin)
        .map((site) =>
          of.service === ''
            ? siteSubject(site, services, of.withKept)
            : servicesSubject(named, [site], method === 'keep' || of.withKept),
        )
        .filter(({ count }) => count > 0);
    },
    describe(subjects, t) {
      if (subjects.length === 0) return { lines: [t('cli.empty.held')], kind: 'skipped' };
      const removed = method === 'approve' ? subjects : [];
      const removes = removed.reduce((sum, { count }) => sum + count, 0);
      const loss = (one: Subject): string =>
        `${renderText(lossText(one), t, 0)} ${listOf(one.losers, t)}`.trim();
      return {
        lines: [
          ...subjects.flatMap(({ origins, count, counts }) => [
            t('cli.fleet.would-decide', { action: method, origin: listOf(origins, t), count }),
            ...(counts ? [renderText(answerText({ counts }), t, 0)] : []),
          ]),
          ...removed.filter(({ losing }) => losing === 0).map(loss),
        ],
        warnings: removed.filter(({ losing }) => losing > 0).map(loss),
        removes,
        typed: typedCount(
          removes,
          removed.some(({ losing }) => losing > 0),
          t,
        ),
      };
    },
    // A copy that is merely missing goes only while its site confirms that.
    reach: (subjects) => ({
      from: method === 'approve' ? subjects.flatMap(({ origins }) => origins) : [],
    }),
    async apply({ daemon }, subjects) {
      const until = forMs === undefined ? {} : { untilMs: (await daemon.state({})).nowMs + forMs };
      let count = 0;
      const kept = method === 'approve' && of.withKept === true && { kept: true };
      for (const selection of subjects.flatMap(({ selections }) => selections))
        count += (await daemon[method]({ selection, ...until, ...kept })).count;
      return { count };
    },
    report: ({ count }, t) => ({
      lines: [t(method === 'approve' ? 'cli.say.approved' : 'cli.say.kept', { count })],
    }),
  });

/** `shown` may be only some of the site's services. The subject does not cover what is held later. */
export function siteSubject(
  site: HeldSite,
  shown: readonly HeldService[],
  withKept = false,
): Subject {
  const { cluster, lastHeldMs: heldUntilMs, losing, losingWithKept = losing, counts } = site;
  const losers = shown.filter((row) => row.cluster === cluster && isLosing(row, withKept));
  return {
    origins: [cluster],
    selections: [{ group: { cluster, originServiceIds: [], heldUntilMs } }],
    count: openCount(site, withKept),
    withKept,
    losing: withKept ? losingWithKept : losing,
    losers: losers.map(({ name }) => name),
    // Only the addresses of waiting copies are tried.
    counts: withKept ? undefined : counts,
  };
}

export function servicesSubject(
  all: readonly HeldService[],
  sites: readonly HeldSite[],
  withKept = false,
): Subject {
  const groups = sites
    .map(({ cluster, lastHeldMs: heldUntilMs }) => {
      const rows = all.filter((row) => row.cluster === cluster);
      return { cluster, originServiceIds: rows.map((row) => row.originServiceId), heldUntilMs };
    })
    // A group without services would stand for the whole site.
    .filter(({ originServiceIds }) => originServiceIds.length > 0);
  const origins = groups.map(({ cluster }) => cluster);
  const services = all.filter(({ cluster }) => origins.includes(cluster));
  const losers = services.filter((row) => isLosing(row, withKept)).map(({ name }) => name);
  return {
    origins,
    selections: groups.map((group) => ({ group })),
    count: services.reduce((sum, row) => sum + openCount(row, withKept), 0),
    withKept,
    losing: losers.length,
    losers,
  };
}
