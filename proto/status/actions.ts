// The buttons of a condition, and the pages that they open.

import type { Condition } from '../gen/syncer/control/v1/control.ts';
import type { MessageKey } from '../text/translate.ts';
import type { Button, Verb } from './condition-facts.ts';
import { factsOf } from './conditions.ts';
import { textArgument } from './health.ts';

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
