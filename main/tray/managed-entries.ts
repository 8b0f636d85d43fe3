// The managed sites in the tray's menu, each with its own verdict and what can be done there.

import { requests, type ControlMethod } from '../../proto/control/requests.ts';
import { suffices } from '../../proto/control/roles.ts';
import { routeAt } from '../../proto/status/actions.ts';
import { presentReport } from '../../proto/status/fleet.ts';
import type { FleetSite } from '../../proto/status/fleet-site.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { pauseMenu } from './pause-menu.ts';
import { foldedEntries, midSentence } from './site-entries.ts';
import { item, submenu, type TrayEntry } from './tray-entry.ts';

/** A site writes its verdict itself, and a menu is as wide as its longest line. */
const maxLength = 80;

export function managedEntries(
  fleet: readonly FleetSite[],
  t: Translate,
  nowMs: number,
): readonly TrayEntry[] {
  const entryOf = (site: FleetSite): TrayEntry => {
    const state = midSentence(site.text, t, nowMs).slice(0, maxLength);
    const label = t('desktop.tray.site', { site: site.name, state });
    return { ...submenu(label, actionsAt(site, t)), icon: `sign-${site.tone}` };
  };
  const sites = fleet.filter(({ isOwn, managed }) => !isOwn && managed !== undefined);
  return foldedEntries(sites, entryOf, 'all-sites', t);
}

function actionsAt(site: FleetSite, t: Translate): readonly TrayEntry[] {
  const { name, managed } = site;
  const report = presentReport(managed);
  const may = (method: ControlMethod): boolean =>
    report !== undefined && suffices(managed?.role ?? '', requests[method].role);
  const at = { site: name };
  const pausing =
    report?.paused === true
      ? item(t('desktop.tray.resume'), { do: 'resume', site: '', at })
      : pauseMenu(t, at);
  return [
    item(t('health.action.site', { short: true }), { do: 'open', page: routeAt(site) }),
    ...(may('pause') ? [pausing] : []),
    ...(may('restart') ? [item(`${t('desktop.tray.restart')} …`, { do: 'restart-site', at })] : []),
  ];
}
