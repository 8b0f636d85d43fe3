// Copies that rules would take out, as rows of a table.

import type { RuleLoss } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Translate } from '../../proto/text/translate.ts';

/** Returns the rows. Copies of our instances at other clusters have no cluster name. */
export function lossRows(
  losses: readonly RuleLoss[],
  translate: Translate,
): readonly { readonly name: string; readonly cluster: string; readonly count: number }[] {
  return losses.map(({ service, cluster, count }) => ({
    name: service,
    cluster: cluster === '' ? translate('ui.settings.loses-elsewhere') : cluster,
    count,
  }));
}
