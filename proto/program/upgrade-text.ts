// Why an upgrade is not confirmed yet, or was undone: for its action, and for the condition of the site.

import type { Text } from '../gen/syncer/control/v1/control.ts';
import type { Regressions, UndoneUpgrade } from '../gen/syncer/control/v1/upgrade.ts';
import { textOf } from '../status/health.ts';

const maxNamed = 5;
/** Among the `errors`, where version 0.5.0 can name it too. */
export const writesFail = 'writes-refused';

/** Names the worst one. The others are usually its consequences. */
export function regressionText({ sites, errors, ...flags }: Regressions): Text {
  const [what, all] = sites.length > 0 ? ['sites', sites] : ['errors', errors];
  const { registry, manager, replicas } = flags;
  const worse = { registry, writes: errors.includes(writesFail), manager, replicas };
  return textOf('reason.upgrade-regression', {
    what: Object.entries(worse).find(([, isSo]) => isSo)?.[0] ?? what,
    names: all.slice(0, maxNamed).join(', '),
    more: all.slice(maxNamed).length,
  });
}

export function undoneText({ version, reason, exit, regressions, output }: UndoneUpgrade): Text {
  // After a crash, the last report only says how far the start had come.
  const isCause = regressions !== undefined && ['unresponsive', 'unconfirmed'].includes(reason);
  return textOf('reason.upgrade-undone', {
    version,
    reason: isCause ? 'regression' : reason,
    exit,
    regression: isCause ? regressionText(regressions) : '',
    output: output === '' ? 'none' : output,
  });
}
