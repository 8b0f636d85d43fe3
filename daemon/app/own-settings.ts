// What this site tells others of its settings, for the machine that may replace it.

import type { PortableSettings } from '../../proto/gen/syncer/control/v1/control.ts';
import { portableSettings, rulesMark } from '../config/live/portable.ts';
import { withRulesInForce } from '../ha/guide/site-settings.ts';
import type { StartContext } from './start-context.ts';

export function ownSettings({
  configAccess,
  rules,
}: StartContext): PortableSettings & { rulesMark: string } {
  const values = withRulesInForce(configAccess.view().values, rules?.values);
  return { changes: portableSettings(values), rulesMark: rulesMark(values) };
}
