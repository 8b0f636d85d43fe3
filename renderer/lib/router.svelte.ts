// Where the reader is: page, filter and selected row, all in the URL fragment, so that a link or a
// reload leads back to the same view (`#/instances?text=orders&row=i-1`).

import type { Target } from '../../proto/control/transport.ts';
import { isShown, target, targetOf } from './target.ts';
import { toasts } from './toasts.svelte.ts';
import { unsaved } from './unsaved.svelte.ts';

export const pages = [
  'overview',
  'services',
  'instances',
  'clusters',
  'rules',
  'held',
  'move',
  'activity',
  'diagnostics',
  'logs',
  'settings',
] as const;

/** Pages that have no entry in the side bar. */
const otherPages = ['all-sites', 'service', 'site', 'replicas', 'wizard'] as const;

export type MainPage = (typeof pages)[number];
export type Page = MainPage | (typeof otherPages)[number];

export interface Route {
  readonly page: Page;
  readonly query: Readonly<Record<string, string>>;
}

/** Returns the route of a fragment; an unknown page is the overview. */
export function parseRoute(fragment: string): Route {
  const [path = '', search = ''] = fragment.replace(/^#\/?/, '').split('?');
  const { at, node: _node, ...query } = Object.fromEntries(new URLSearchParams(search));
  // The wizard sets up this machine. Its steps are also sections of the settings.
  if (path === 'wizard' && at) return { page: 'settings', query: { section: query.step ?? '' } };
  if (path === 'all-sites' && at) return { page: 'overview', query: {} };
  const page = [...pages, ...otherPages].find((name) => name === path) ?? 'overview';
  return { page, query };
}

/** Returns the fragment of a route at the site that is shown, without empty parts. */
export function formatRoute(route: Route): string {
  return formatRouteAt(target, route);
}

/** The same at any site. The query cannot name another, because it may come from an answer. */
export function formatRouteAt(at: Target | undefined, { page, query }: Route): string {
  const filled = Object.entries({ ...query, at: at?.site ?? '', node: at?.node ?? '' }).filter(
    ([, value]) => value !== '',
  );
  const search = new URLSearchParams(filled).toString();
  return search === '' ? `#/${page}` : `#/${page}?${search}`;
}

class Router {
  #route = $state(parseRoute(location.hash));
  /** An address at another site, which waits until somebody gives up the unsaved changes of this one. */
  blocked = $state<string | undefined>();
  #isLeaving = false;

  constructor() {
    // After a click on a link, `popstate` comes at once. `hashchange` may come after the next key.
    addEventListener('popstate', () => this.#follow());
    addEventListener('hashchange', () => this.#follow());
  }

  #follow(): void {
    if (this.#isLeaving) return;
    if (!isShown(targetOf(location.hash))) {
      this.#leave();
      return;
    }
    const next = parseRoute(location.hash);
    if (next.page !== this.#route.page) toasts.dismissFailure();
    if (formatRoute(next) !== formatRoute(this.#route)) this.#route = next;
  }

  #leave(): void {
    if (unsaved.rules || unsaved.settings) {
      this.blocked = location.hash;
      this.refine({});
      return;
    }
    this.#isLeaving = true;
    document.body.inert = true;
    location.reload();
  }

  get route(): Route {
    return this.#route;
  }

  /** Goes to a page, as a step that the back button undoes. */
  go(page: Page, query: Readonly<Record<string, string>> = {}): void {
    this.visit(formatRoute({ page, query }));
  }

  /** The same for a fragment, which may be of another site. */
  visit(fragment: string): void {
    if (this.#isLeaving) return;
    location.hash = fragment;
    // `hashchange` comes later, possibly after the next key, which is meant for the new page.
    this.#follow();
  }

  /** One part of the query; empty where it is not given. */
  get(name: string): string {
    return this.#route.query[name] ?? '';
  }

  /** Whether the address asks for this action (`do=…`). It is then removed, so that a reload does not repeat it. */
  takes(action: string): boolean {
    if (this.get('do') !== action) return false;
    this.refine({ do: '' });
    return true;
  }

  /** Opens something beside its list: the back button closes it. */
  open(query: Readonly<Record<string, string>>): void {
    const { page, query: before } = this.#route;
    if ((before.row ?? '') !== '') this.refine(query);
    else this.go(page, { ...before, ...query });
  }

  /** Changes parts of the query in place (typing in a filter makes no history). */
  refine(query: Readonly<Record<string, string>>): void {
    this.replace({ ...this.#route, query: { ...this.#route.query, ...query } });
  }

  replace(next: Route): void {
    if (this.#isLeaving) return;
    history.replaceState(null, '', formatRoute(next));
    this.#route = next;
  }
}

export const router = new Router();
