// The buttons of a condition or a failure, and the pages that they open.

import type { Condition } from '../gen/syncer/control/v1/control.ts';
import type { MessageKey } from '../text/translate.ts';
import type { Button, Verb } from './condition-facts.ts';
import { factsOf } from './conditions.ts';
import type { FleetSite } from './fleet-site.ts';
import { textArgument } from './health.ts';
import type { OpenIncident } from './incidents.ts';

/** What a person can do about a condition or a verdict. */
export interface Action {
  readonly do: Verb;
  /** Empty: all sites, or none. */
  readonly site: string;
  /** The service, or the section of the settings. */
  readonly query?: Readonly<Record<string, string>>;
}

/** Returns what resolves or explains a condition, if the page or the tray has anything for it. */
export function chooseAction(condition: Condition): Action | undefined {
  const [main] = factsOf(condition).actions;
  return main === undefined ? undefined : actionOf(main, condition, condition.subject);
}

/** The buttons of the remedies that replace the usual one, once the routes show why a site is absent. */
const ofRemedy: Readonly<Record<string, readonly Button[]>> = {
  'health.remedy.peer-unheard': ['sites', 'expel'],
  'health.route-remedy.edge': ['sites', 'expel'],
  'health.route-remedy.handshake': ['sites'],
  'health.route-remedy.stalled': ['sites'],
  'health.route-remedy.cut-off': ['sites'],
  'health.route-remedy.open': ['sites', 'retire'],
  'health.route-remedy.hub-left': ['sites', 'retire'],
  'health.route-remedy.outside': ['sites', 'retire'],
  'health.route-remedy.workstation': ['retire'],
  'health.route-remedy.no-relay': [],
} satisfies Record<RouteRemedy, readonly Button[]>;

export type RouteRemedy = Extract<
  MessageKey,
  `health.route-remedy.${string}` | 'health.remedy.peer-unheard'
>;

/** Returns the actions below the remedy. `site` is the subject if that is another site, or empty. */
export function remedyActions(condition: Condition, site: string): readonly Action[] {
  const [, ...usual] = factsOf(condition).actions;
  const buttons = ofRemedy[condition.remedy?.key ?? ''] ?? usual;
  return buttons.flatMap((button) => actionOf(button, condition, site) ?? []);
}

function actionOf(button: Button, condition: Condition, site: string): Action | undefined {
  if (typeof button === 'object') return { do: 'settings', site: '', query: button };
  const offer = condition.subject;
  switch (button) {
    case 'site':
    case 'retire':
    case 'expel':
      return site === '' ? undefined : { do: button, site };
    case 'resume':
    case 'allow-calls':
      return { do: button, site };
    case 'own-site':
      return { do: 'site', site: '' };
    case 'accept-key':
      return { do: 'accept', site, query: { peer: site } };
    case 'service':
    case 'dismiss':
      return { do: button, site: '', query: serviceOf(condition) };
    case 'dismiss-all':
      return { do: 'dismiss', site: '' };
    case 'add-rule':
      return { do: button, site: '', query: { offer } };
    case 'exclude':
      return { do: button, site: '', query: { offer, as: 'exclude' } };
    default:
      return { do: button, site: '' };
  }
}

function serviceOf({ text }: Condition): Record<string, string> {
  const parts = ['app', 'name', 'environment', 'tenant', 'id'];
  return Object.fromEntries(parts.map((part) => [part, textArgument(text, part) ?? '']));
}

/** Returns the page for an action, as it stands after `#/`. The overview has the buttons of those that send a request. */
export function routeOfAction(action: Action): string {
  switch (action.do) {
    case 'review':
      return 'held';
    case 'diagnose':
      return 'diagnostics';
    case 'site':
      return `site?${new URLSearchParams({ name: action.site }).toString()}`;
    case 'services':
      return 'services?view=attention';
    case 'syncers':
      return 'replicas';
    case 'add-rule':
    case 'exclude':
      return routeOfAction({ ...action, do: 'rules' });
    case 'sites':
      return 'clusters';
    case 'recovery':
      return 'all-sites';
    case 'service':
    case 'settings':
    case 'rules':
    case 'move':
      return action.query === undefined
        ? action.do
        : `${action.do}?${new URLSearchParams(action.query).toString()}`;
    case 'dismiss':
    case 'dismiss-trial':
    case 'retire':
    case 'expel':
    case 'accept':
    case 'reopen':
    case 'allow-calls':
    case 'confirm-rules':
    case 'resume':
    case 'stop-waiting':
      return 'overview';
  }
}

/** Returns the page with the topology: for a manager that of all sites, else that of its own site. */
export function topologyRoute(isManager: boolean): string {
  return `${isManager ? 'all-sites' : 'overview'}?view=topology`;
}

/** Like `chooseAction`. From afar, a registry that is out of reach is mended by its address or not at all. */
export function remedyOf(condition: Condition): Action | undefined {
  if (condition.code !== 'registry-unreachable') return chooseAction(condition);
  return { do: 'settings', site: '', query: { key: 'registry.addresses' } };
}

/** Returns the page of a site, or of the manager, for an action, as it stands after `#/`. By default its overview. */
export function routeAt(
  site: Pick<FleetSite, 'name' | 'isOwn'> | undefined,
  action?: Action,
): string {
  const route = action === undefined ? 'overview' : routeOfAction(action);
  if (site === undefined || site.isOwn) return route;
  return `${route}${route.includes('?') ? '&' : '?'}${new URLSearchParams({ at: site.name }).toString()}`;
}

/**
 * Returns the page at which a person looks into an incident, or ends it, and the site that has that page: the
 * failing one if it answers, or else the `shown` one. A workstation has no checks of sites, so it asks a witness.
 */
export function firstStep(
  { failure, condition, at: reporter }: Partial<OpenIncident>,
  sites: readonly FleetSite[],
  shown: string,
): { readonly at: FleetSite | undefined; readonly action: Action | undefined } {
  if (failure === undefined) return { at: reporter, action: condition && remedyOf(condition) };
  const { kind, site, others, affected } = failure;
  // Only the manager knows why its requests fail.
  if (kind === 'requests') return { at: undefined, action: { do: 'diagnose', site: '' } };
  const reporting = sites.filter(
    ({ managed }) => managed?.connected === true && managed.requestFailure === undefined,
  );
  const find = (names: readonly string[]) => {
    const found = reporting.filter(({ name }) => names.includes(name));
    // A site that others connect to knows most about their connections.
    return found.find(({ managed }) => managed?.report?.dialsOut === false) ?? found[0];
  };
  const at = find([site]) ?? find([shown]) ?? find(others) ?? find(affected);
  if (kind === 'paused') return { at, action: { do: 'resume', site: '' } };
  const isKnown = at !== undefined && (kind === 'stopped' || kind === 'registry');
  return { at, action: isKnown ? { do: 'site', site } : { do: 'diagnose', site: '' } };
}
