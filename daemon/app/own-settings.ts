// What this site tells others of its settings, for the machine that may replace it.

import type { PortableSettings } from '../../proto/gen/syncer/control/v1/control.ts';
import { portableSettings, rulesMark } from '../config/live/portable.ts';
import type { ConfigView } from '../config/live/types.ts';
import { withRulesInForce } from '../ha/guide/site-settings.ts';
import type { StartContext } from './start-context.ts';

/** Asked for every few seconds. Other rules in force make another view. */
const known = new WeakMap<ConfigView, PortableSettings & { rulesMark: string }>();

export function ownSettings({ configAccess, rules }: Pick<StartContext, 'configAccess' | 'rules'>) {
  const view = configAccess.view();
  let settings = known.get(view);
  if (settings === undefined) {
    const values = withRulesInForce(view.values, rules?.values);
    known.set(
      view,
      (settings = { changes: portableSettings(values), rulesMark: rulesMark(values) }),
    );
  }
  return settings;
}
