// The sites and machines to which the window can switch.

import type { Target } from '../../proto/control/transport.ts';
import type { ManagedSite } from '../../proto/gen/syncer/control/v1/control.ts';
import { hasProblem } from '../../proto/status/site-state.ts';
import type { Tone } from '../components/tone.ts';
import { stateLabel } from '../lib/labels.ts';
import { language } from '../lib/language.svelte.ts';
import { managedSites } from '../lib/managed-sites.svelte.ts';
import { formatRouteAt, pages, router } from '../lib/router.svelte.ts';
import { fleet, status } from '../lib/status.svelte.ts';
import { isShown, target } from '../lib/target.ts';
import { stateText } from '../topology/site-words.ts';
import { isManaging, ownSite } from './names.ts';

export interface SiteChoice {
  readonly at: Target | undefined;
  readonly name: string;
  readonly hint: string;
  readonly tone?: Tone;
}

export function siteChoices(): readonly SiteChoice[] {
  if (!isManaging()) return [];
  const hint = language.t('ui.manage.own');
  const own = { at: undefined, name: ownSite(), ...stateOf(ownSite()), hint };
  return [own, ...managedSites.sites.flatMap(choicesAt)];
}

/** As in the list of all sites, which lacks a workstation. */
export function stateOf(name: string): Pick<SiteChoice, 'hint' | 'tone'> {
  const site = fleet.get(name);
  if (site === undefined) return { hint: '' };
  const whole = site.isOwn && target === undefined ? status.current?.verdict : undefined;
  // A green tick would say that nothing needs a person.
  if (site.tone === 'good' && whole !== undefined && hasProblem(whole))
    return { hint: language.t('ui.manage.elsewhere'), tone: whole.tone };
  return { hint: stateText(site), tone: site.tone };
}

function choicesAt({ name: site, connected, report }: ManagedSite): readonly SiteChoice[] {
  const { syncers = [] } = report ?? {};
  const whole = { at: { site }, name: site, ...stateOf(site) };
  if (!connected || syncers.length < 2) return [whole];
  const machines = syncers.map(({ node, status: state, leader }) => ({
    at: { site, node },
    name: `${site} / ${node}`,
    hint: leader === true ? language.t('ui.topology.legend.leader') : stateLabel(state),
  }));
  return [whole, ...machines];
}

/** What a link says of a list at any site. Its selection, and a filter by another site, belong to one. */
const keptInSwitch = ['text', 'view', 'app', 'state', 'status', 'level', 'part', 'section', 'sort'];

/** Stays on the page, with its filter and order. */
export function switchTo(at: Target | undefined): void {
  if (isShown(at)) return;
  const page =
    [...pages, 'replicas' as const].find((name) => name === router.route.page) ?? 'overview';
  const kept = page === router.route.page ? keptInSwitch : [];
  const query = Object.fromEntries(kept.map((name) => [name, router.get(name)]));
  router.visit(formatRouteAt(at, { page, query }));
}
