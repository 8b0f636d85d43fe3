// The headline of the page Move, in each of its states.

import type { ListMovesResponse, MoveReport } from '../../proto/gen/syncer/control/v1/move.ts';
import { moveVerdict, sideName } from '../../proto/text/move-text.ts';
import type { Translate } from '../../proto/text/translate.ts';
import type { Tone } from '../components/tone.ts';
import { tones, type Pair } from './view.ts';

export type End = 'finish' | 'cancel';

export interface Known {
  readonly list: ListMovesResponse | undefined;
  readonly pair: Pair | undefined;
  readonly report: MoveReport | undefined;
  /** False if the last request has failed, or the daemon does not answer. */
  readonly isCurrent: boolean;
  readonly ending: { readonly end: End; readonly report: MoveReport } | undefined;
}

export interface Heading {
  readonly headline: string;
  readonly detail: string;
  /** Only a verdict has a sign. */
  readonly tone?: Tone;
}

export function namesOf(
  report: Parameters<typeof sideName>[0],
  t: Translate,
): { readonly old: string; readonly fresh: string } {
  return { old: sideName(report, 'from', t), fresh: sideName(report, 'to', t) };
}

/** Returns `undefined` while there is nothing to say but that the page is loading. */
export function chooseHeading(
  known: Known,
  t: Translate,
  dayOf: (timeMs: number) => string,
): Heading | undefined {
  const { list, pair, report, isCurrent } = known;
  const ending = known.ending ?? endingOf(known);
  if (ending !== undefined) {
    const names = namesOf(ending.report, t);
    const key = `ui.move.${ending.end}` as const;
    return { tone: 'busy', headline: t(`${key}.headline`, names), detail: t(`${key}.busy`, names) };
  }
  if (report !== undefined) {
    const { state, headline, detail } = moveVerdict(report, t);
    if (isCurrent) return { tone: tones[state], headline, detail };
    // Nobody must switch a registry off because of an old verdict.
    return {
      tone: 'unknown',
      headline: t('ui.move.outdated', namesOf(report, t)),
      detail: t('ui.move.outdated-about'),
    };
  }
  if (list?.secondDaemon?.state === 'starting') {
    const { site } = list.secondDaemon;
    return {
      tone: 'busy',
      headline: t('ui.move.start.headline', { site }),
      detail: t('ui.move.start.busy'),
    };
  }
  if (list === undefined || pair !== undefined) return undefined;
  const { finished, moves } = list;
  if (finished === undefined || moves.length > 0) {
    return { headline: t('ui.move.intro'), detail: t('ui.move.intro-about') };
  }
  const names = namesOf({ from: { site: finished.from }, to: { site: finished.to } }, t);
  const values = {
    ...names,
    from: finished.from?.name ?? '',
    to: finished.to?.name ?? '',
    day: dayOf(finished.finishedMs),
  };
  return {
    tone: 'good',
    headline: t('ui.move.finished.headline', values),
    detail: t('ui.move.finished.about', values),
  };
}

/** Somebody else has begun it, or it takes long. */
function endingOf({ list, report, isCurrent }: Known): Known['ending'] {
  const { site, state } = list?.secondDaemon ?? {};
  if (!isCurrent || report === undefined || report.to?.site?.name !== site) return undefined;
  if (state === 'finishing') return { end: 'finish', report };
  return state === 'cancelling' ? { end: 'cancel', report } : undefined;
}

/** For the top bar: "guangzhou: Eureka to Nacos". */
export function titleOf(report: MoveReport, t: Translate): string {
  const { old, fresh } = namesOf(report, t);
  const site = report.from?.site?.name ?? '';
  const pair = t('ui.move.pair', { from: old, to: fresh });
  return old === site ? pair : t('ui.move.title', { site, pair });
}
