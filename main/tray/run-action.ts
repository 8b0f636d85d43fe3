// Runs an action that a person has chosen in the tray's menu.

import { dialog } from 'electron';
import type { AnyAction, Daemon, Site } from '../../proto/actions/action.ts';
import { applyAt, planAt } from '../../proto/actions/run.ts';
import type { Target } from '../../proto/control/transport.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { ask } from '../desktop/stop-questions.ts';

/** Shows the plan unless the entry says all of it, and the result only if something is not done. */
export async function runAction(
  action: AnyAction,
  own: Daemon,
  target: Target | undefined,
  t: Translate,
): Promise<void> {
  const site: Site = {
    name: target?.site ?? '',
    daemon: addressed(own, target),
    replicas: target && { daemonOf: (node) => addressed(own, { ...target, node }) },
  };
  let plan = action.unplanned;
  if (plan === undefined) {
    const planned = await planAt(action, site, t);
    const { title, about = '', verb } = action.heading(t);
    const { lines, warnings = [] } = planned.summary;
    const detail = [...lines, ...warnings, about].join(' ');
    if (!(await ask(t('action.labelled', { label: site.name, text: title }), detail, verb, t)))
      return;
    ({ plan } = planned);
  }
  const { lines, isIncomplete } = (await applyAt(action, site, plan, t)).report;
  if (isIncomplete === true)
    await dialog.showMessageBox({ type: 'warning', message: site.name, detail: lines.join(' ') });
}

function addressed(daemon: Daemon, at: Target | undefined): Daemon {
  const methods = Object.entries(daemon as Record<string, (body: object) => unknown>);
  return Object.fromEntries(
    methods.map(([name, send]) => [name, (body: object) => send({ ...body, at })]),
  ) as unknown as Daemon;
}
