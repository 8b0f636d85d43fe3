// The headline of the Services page, and the sentence below it.

import type { HealthCount } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
import { formatDuration } from '../../proto/status/health.ts';
import type { MessageKey, Translate } from '../../proto/text/translate.ts';

/** More would not fit on one line. The tabs have the rest. */
const maxClauses = 2;

/** `healths` start with the worst. `silentForMs` returns `undefined` for a site that is not silent. */
export function judgeServices(
  healths: readonly HealthCount[],
  silentForMs: (site: string) => number | undefined,
  t: Translate,
): { readonly headline: string; readonly sentence: string } {
  const total = healths.reduce((sum, { count }) => sum + count, 0);
  // Services without instances, and those that a rule leaves out, are no problem.
  const isQuiet = ({ health }: HealthCount): boolean => ['empty', 'left-out'].includes(health);
  const first = healths.find((each) => !isQuiet(each)) ?? healths[0];
  if (first === undefined) return { headline: t('ui.services.none'), sentence: '' };
  const well = healths.find(({ health }) => health === 'well');
  if (well?.count === total) {
    return { headline: t('ui.services.all-well', { count: total }), sentence: '' };
  }

  const verdict = ({ health, count, names }: HealthCount): string =>
    t(`ui.services.verdict.${health}` as MessageKey, {
      count,
      names: names.join(', ') + (count > names.length ? ' …' : ''),
    });
  const silence = ({ count, sites: [site = '', other] }: HealthCount): string | undefined => {
    const forMs = other === undefined ? silentForMs(site) : undefined;
    if (forMs === undefined) return undefined;
    return t('ui.services.only-silent', {
      count,
      site,
      since: formatDuration(Math.floor(forMs / 1_000) * 1_000, t),
    });
  };
  const clauses = healths
    .filter((each) => each !== well)
    .flatMap(
      (each) =>
        silence(each) ??
        (each === first
          ? []
          : t('ui.services.sentence', { text: verdict(each) }).replace(/…[.。]$/, '…')),
    )
    .slice(0, maxClauses);
  if (well !== undefined && well !== first) {
    clauses.push(t('ui.services.well-of', { count: well.count, total }));
  }
  return { headline: verdict(first), sentence: clauses.join(' ').replaceAll('。 ', '。') };
}
