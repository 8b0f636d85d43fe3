// The entries of menus that begin a decision for many sites.

import type { AnyAction } from '../../proto/actions/action.ts';
import { dismiss } from '../../proto/actions/dismiss.ts';
import { decideHeld } from '../../proto/actions/held.ts';
import { retire } from '../../proto/actions/retire.ts';
import { dismissUpgrade } from '../../proto/actions/upgrade.ts';
import { textArgument } from '../../proto/status/health.ts';
import { heldOrigins, type OpenIncident } from '../../proto/status/incidents.ts';
import { isAbsence } from '../../proto/status/conditions.ts';
import type { FleetSite } from '../../proto/status/fleet-site.ts';
import type { Condition } from '../../proto/gen/syncer/control/v1/control.ts';
import type { MenuItem } from '../components/menu.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { language } from '../lib/language.svelte.ts';
import { managedSites } from '../lib/managed-sites.svelte.ts';
import { machineOffers } from '../machines/dialogs.svelte.ts';
import { fleet } from '../lib/status.svelte.ts';

export interface Proposal {
  readonly action: AnyAction;
  readonly sites: readonly FleetSite[];
}

export type Propose = (proposal: Proposal) => void;

/** Of a dialog that asks what to do at `count` sites. */
export interface ChoiceProps {
  readonly count: number;
  readonly onchoose: (action: AnyAction) => void;
  readonly oncancel: () => void;
}

const { t } = language;

/** Includes the sites that are away: the same may wait there, and the result has to say that it was not done. */
function sitesWhere(applies: (site: FleetSite) => boolean, except = ''): readonly FleetSite[] {
  return fleet.sites.filter(
    (site) =>
      site.name !== except &&
      (site.managed === undefined
        ? managedSites.isUnheard(site.name)
        : !site.managed.connected || applies(site)),
  );
}

/** Whether removals of the copies from `origin` wait at the site. */
export function holds({ managed, problems }: FleetSite, origin: string): boolean {
  return (
    problems.some((one) => heldOrigins(one).includes(origin)) ||
    // A report lists only the worst conditions.
    managed?.report?.peers.some(({ site, state }) => site === origin && state === 'held') === true
  );
}

export function heldOffers(origin: string, propose: Propose): readonly MenuItem[] {
  return (['keep', 'approve'] as const).map((does) => ({
    text: t(`ui.many.${does}.offer`, { origin }),
    does,
    danger: does === 'approve',
    onselect: () =>
      propose({
        action: decideHeld({ method: does, of: { origin, service: '' } }),
        sites: sitesWhere((site) => holds(site, origin), origin),
      }),
  }));
}

function retireOffer(site: string, propose: Propose): MenuItem {
  return {
    text: t('ui.many.retire', { site }),
    does: 'closeSite',
    danger: true,
    onselect: () => propose({ action: retire(site), sites: sitesWhere(() => true, site) }),
  };
}

/** A member that is only retired would still be missed. */
function goneOffers(site: string, propose: Propose): readonly MenuItem[] {
  const { sites = [], expelled = [] } = daemonState.state?.pool ?? {};
  return [...sites, ...expelled].includes(site)
    ? machineOffers(site)
    : [retireOffer(site, propose)];
}

/** Returns what can be decided about an incident, wherever it is reported. */
export function offersFor(
  { failure, condition }: OpenIncident,
  propose: Propose,
): readonly MenuItem[] {
  if (failure?.kind === 'offline' || failure?.kind === 'stopped')
    return goneOffers(failure.site, propose);
  if (condition === undefined) return [];
  const { code, subject } = condition;
  if (code === 'held-removals')
    return heldOrigins(condition).flatMap((origin) => heldOffers(origin, propose));
  if (isAbsence(condition) || code === 'unknown-copies') return goneOffers(subject, propose);
  const isSame = (one: Condition): boolean => one.code === code && one.subject === subject;
  const dismissal = (does: 'dismissTrial' | 'dismissServices', action: () => AnyAction) => {
    const sites = () => sitesWhere(({ problems }) => problems.some(isSame));
    const onselect = () => propose({ action: action(), sites: sites() });
    return [{ text: `${t('health.action.dismiss')} …`, does, onselect }];
  };
  if (code === 'upgrade-undone') return dismissal('dismissTrial', dismissUpgrade);
  const idOf = ({ text }: Condition) => textArgument(text, 'id') ?? [];
  const ids = () => fleet.sites.flatMap(({ problems }) => problems.filter(isSame).flatMap(idOf));
  return code === 'service-down' ? dismissal('dismissServices', () => dismiss(ids(), subject)) : [];
}
