// The words of a conformance report, from the catalogue.

import type { ReportWords } from '../../driver-kit/conformance/report.ts';
import type { PromiseResult } from '../../driver-kit/conformance/run.ts';
import type { Formatter } from '../format.ts';

/** The number of promises by outcome. */
export type OutcomeCounts = Readonly<Record<PromiseResult['outcome'], number>>;

/** Counts the promises by outcome. */
export function countOutcomes(results: readonly PromiseResult[]): OutcomeCounts {
  const counts = { kept: 0, broken: 0, inapplicable: 0 };
  for (const { outcome } of results) counts[outcome] += 1;
  return counts;
}

/** Returns the words of a report that is made now. */
export function reportLabels(words: Formatter, counts: OutcomeCounts, nowMs: number): ReportWords {
  const { t, locale } = words;
  return {
    language: locale,
    title: t('cli.driver.report.title'),
    kept: t('cli.driver.report.kept'),
    broken: t('cli.driver.report.broken'),
    inapplicable: t('cli.driver.report.inapplicable'),
    transcript: t('cli.driver.report.transcript'),
    noTranscript: t('cli.driver.report.no-transcript'),
    took: words.duration,
    made: words.time(nowMs),
    summary: t('cli.driver.counts', counts),
  };
}
