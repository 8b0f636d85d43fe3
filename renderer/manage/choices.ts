// The sites and machines to which the window can switch.

import type { Target } from '../../proto/control/transport.ts';
import type { ManagedSite } from '../../proto/gen/syncer/control/v1/control.ts';
import { renderText } from '../../proto/status/health.ts';
import type { Tone } from '../components/tone.ts';
import { stateLabel } from '../lib/labels.ts';
import { language } from '../lib/language.svelte.ts';
import { managedSites } from '../lib/managed-sites.svelte.ts';
import { formatRouteAt, pages, router } from '../lib/router.svelte.ts';
import { isShown } from '../lib/target.ts';
import { isManaging, ownSite } from './names.ts';

export interface SiteChoice {
  readonly at: Target | undefined;
  readonly name: string;
  readonly hint: string;
  readonly tone?: Tone;
}

export function siteChoices(): readonly SiteChoice[] {
  if (!isManaging()) return [];
  const own = { at: undefined, name: ownSite(), hint: language.t('ui.manage.own') };
  return [own, ...managedSites.sites.flatMap(choicesAt)];
}

function choicesAt({ name: site, connected, report }: ManagedSite): readonly SiteChoice[] {
  const { verdict, syncers = [] } = report ?? {};
  const hint = verdict?.headline ? renderText(verdict.headline, language.t, Date.now()) : '';
  const whole = { at: { site }, name: site, hint, tone: (verdict?.tone ?? 'unknown') as Tone };
  if (!connected || syncers.length < 2) return [whole];
  const machines = syncers.map(({ node, status, leader }) => ({
    at: { site, node },
    name: `${site} / ${node}`,
    hint: leader === true ? language.t('ui.topology.legend.leader') : stateLabel(status),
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
