// Puts the facts about held removals into words, the same for the page and the command line.

import type { Text } from '../gen/syncer/control/v1/control.ts';
import type {
  HeldCounts,
  HeldElsewhere,
  HeldService,
  HeldSite,
  ReviewHeldResponse,
  MissingHere,
} from '../gen/syncer/control/v1/held.ts';
import { textOf } from '../status/health.ts';
import type { Translate } from '../text/translate.ts';

const none: HeldCounts = { waiting: 0, kept: 0, approved: 0, answering: 0, notAnswering: 0 };

export function countsOf({ counts }: { readonly counts?: HeldCounts | undefined }): HeldCounts {
  return counts ?? none;
}

/** Returns the number of copies that a decision is about. */
export function openCount(of: Parameters<typeof countsOf>[0], withKept = false): number {
  const { waiting, kept } = countsOf(of);
  return waiting + (withKept ? kept : 0);
}

/** Whether the removals would leave a service without an instance that is up. */
export function isLosing(service: HeldService, withKept = false): boolean {
  const { leftUp, keptUp = 0 } = service;
  return openCount(service, withKept) > 0 && leftUp === (withKept ? keptUp : 0);
}

/** What happened at the origin, and how much it still lists. */
export function causeText(site: HeldSite): Text {
  const { waiting, kept, approved } = countsOf(site);
  const { cluster, copies, causeFromMs = site.firstHeldMs, causeToMs = site.firstHeldMs } = site;
  const listed = site.listed ?? Math.max(0, copies - waiting - kept - approved);
  return textOf('held.cause', {
    cluster,
    cause: site.cause.replace('-', '_'),
    from: { atSecondMs: causeFromMs },
    to: { atSecondMs: causeToMs },
    rest: textOf('held.listed', { listed }),
  });
}

/** How much the registry here has lost. */
export function missingText({ instances, services }: MissingHere): Text {
  const gone = services.filter(({ listed }) => listed === 0).length;
  const unnamed = services.reduce((rest, { missing }) => rest - missing, instances);
  return textOf('held.missing', { instances, gone, unnamed });
}

/** What consumers here would lose. */
export function lossText({ losing }: Pick<HeldSite, 'losing'>): Text {
  return textOf('held.loss', { losing });
}

/** Whether the addresses still accept connections. */
export function answerText(of: { readonly counts?: HeldCounts | undefined }): Text {
  const { waiting, answering, notAnswering } = countsOf(of);
  const tried = answering + notAnswering;
  if (tried === 0) return textOf('held.answers-unknown');
  return textOf('held.answers', { answering, tried, untried: waiting - tried });
}

/** Where else removals from a site wait, and where that is not known. */
export function elsewhereTexts(
  siteName: string,
  { elsewhere, unknownAt }: Pick<ReviewHeldResponse, 'elsewhere' | 'unknownAt'>,
  translate: Translate,
): readonly Text[] {
  const waits = elsewhere.filter((each) => each.cluster === siteName);
  const unknown = unknownAt.filter((site) => site !== siteName);
  const places = (some: readonly HeldElsewhere[]): readonly string[] =>
    some.map(({ site, waiting }) => translate('held.place', { site, count: waiting }));
  const texts = [
    ...(waits.length === 0
      ? []
      : [textOf('held.elsewhere', { cluster: siteName, sites: listOf(places(waits), translate) })]),
    ...(unknown.length === 0
      ? []
      : [textOf('held.elsewhere-unknown', { sites: listOf(unknown, translate) })]),
  ];
  return texts.length === 0 ? [textOf('held.only-here')] : texts;
}

/** Returns the sites whose removals wait only at other sites. */
export function waitingOnlyElsewhere({ sites, elsewhere }: ReviewHeldResponse): readonly string[] {
  const here = sites.filter((site) => countsOf(site).waiting > 0).map(({ cluster }) => cluster);
  return [...new Set(elsewhere.map(({ cluster }) => cluster))].filter((of) => !here.includes(of));
}

/** A pool may have hundreds of sites. */
const maxNamed = 12;

export function listOf(names: readonly string[], translate: Translate): string {
  const named = names.slice(0, maxNamed).join(translate('ui.app.list-separator'));
  const count = names.length - maxNamed;
  return count > 0 ? translate('held.and-more', { named, count }) : named;
}
