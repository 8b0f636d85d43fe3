// Prints cause and consequence of held removals, and where else they wait.

import { maxServices } from '../../proto/actions/held.ts';
import {
  answerText,
  causeText,
  countsOf,
  elsewhereTexts,
  lossText,
  missingText,
  waitingOnlyElsewhere,
} from '../../proto/control/held-facts.ts';
import { SyncerError } from '../../proto/errors.ts';
import type {
  HeldGroup,
  HeldService,
  ReviewHeldRequest,
  ReviewHeldResponse,
} from '../../proto/gen/syncer/control/v1/held.ts';
import type { Session } from './session.ts';

export async function fetchReview(
  session: Session,
  request: Pick<ReviewHeldRequest, 'cluster' | 'limit'>,
): Promise<ReviewHeldResponse> {
  const client = await session.connect();
  return client.call('reviewHeld', { ...request, text: '', offset: 0 });
}

export function printReview(session: Session, review: ReviewHeldResponse): void {
  const { t, words } = session;
  for (const site of review.sites) {
    const { cluster } = site;
    const { waiting, kept, approved } = countsOf(site);
    if (waiting === 0) session.line(t('held.decided', { cluster, kept, approved }));
    else {
      const since = words.ago(site.firstHeldMs, session.nowMs());
      session.paragraph(
        t('cli.say.held-since', {
          headline: t('held.headline', { cluster, count: waiting }),
          since,
        }),
      );
      const facts = [
        causeText(site),
        lossText(site),
        answerText(site),
        ...elsewhereTexts(cluster, review, t),
      ];
      for (const fact of facts) session.paragraph(session.renderText(fact), '  ');
    }
    session.line();
  }
  printMissing(session, review);
  printOnlyElsewhere(session, review);
  if (review.services.length === 0) return;
  session.table(review.services, [
    { title: t('cli.column.service'), cell: (row) => row.name },
    { title: t('cli.column.version'), cell: (row) => row.version },
    { title: t('cli.column.cluster'), cell: (row) => row.cluster },
    { title: t('cli.column.held'), cell: (row) => String(countsOf(row).waiting) },
    { title: t('cli.column.kept'), cell: (row) => String(countsOf(row).kept) },
    { title: t('cli.column.left-up'), cell: (row) => String(row.leftUp) },
    { title: t('cli.column.answering'), cell: (row) => answering(session, row) },
  ]);
  session.line();
  session.paragraph(t('cli.say.held-next', { more: review.total - review.services.length }));
}

export function printMissing(
  session: Session,
  { missing }: Pick<ReviewHeldResponse, 'missing'>,
): void {
  if (missing === undefined) return;
  session.paragraph(session.renderText(missingText(missing)));
  for (const row of missing.services)
    session.paragraph(session.t('held.missing-row', { ...row }), '  ');
}

/** After a decision here: prints where it still waits. `cluster` may be empty. */
export async function printElsewhere(session: Session, cluster: string): Promise<void> {
  // The decision is made, so a failure of this request must not look like one of the command.
  const review = await fetchReview(session, { cluster, limit: 1 }).catch(() => undefined);
  if (review !== undefined) printOnlyElsewhere(session, { ...review, sites: [] });
}

/** Returns the held removals of a service in all versions. Rejects with `request.not-found`. */
export async function fetchGroup(
  session: Session,
  cluster: string,
  name: string,
): Promise<HeldGroup> {
  const client = await session.connect();
  const request = { cluster, text: name, offset: 0, limit: maxServices };
  const { sites, services } = await client.call('reviewHeld', request);
  const originServiceIds = services
    .filter((row) => row.name === name)
    .map((row) => row.originServiceId);
  if (originServiceIds.length === 0)
    throw new SyncerError('request.not-found', { kind: 'held', name });
  return { cluster, originServiceIds, heldUntilMs: sites[0]?.lastHeldMs ?? 0 };
}

function printOnlyElsewhere(session: Session, review: ReviewHeldResponse): void {
  for (const cluster of waitingOnlyElsewhere(review)) {
    for (const text of elsewhereTexts(cluster, review, session.t))
      session.paragraph(session.renderText(text));
  }
}

function answering({ t, words }: Session, row: HeldService): string {
  const { answering: count, notAnswering } = countsOf(row);
  const tried = count + notAnswering;
  return tried === 0 ? words.state('unknown') : t('held.answering', { answering: count, tried });
}
