// The plan of a takeover in words, for the command line and the wizard.

import type { TakeoverPlan } from '../gen/syncer/control/v1/recovery.ts';
import type { Translate } from '../text/translate.ts';

/** Returns what happens, without the lists from which the operator chooses. */
export function describeTakeover(plan: TakeoverPlan, t: Translate): readonly string[] {
  const { lost, sites, asked, managers, older, waits } = plan;
  return [
    t('recovery.plan.replaces', { lost }),
    waits
      ? t('recovery.plan.waits', { lost })
      : t('recovery.plan.sites', { count: sites.length, sites: sites.join(', ') }),
    ...(managers.length > 0
      ? [t('recovery.plan.managers', { site: asked, names: managers.join(', ') })]
      : []),
    ...(older.length > 0 ? [t('recovery.plan.older', { sites: older.join(', ') })] : []),
  ];
}
