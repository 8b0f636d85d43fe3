// The entries of the side bar.

import Activity from '@lucide/svelte/icons/activity';
import Clock from '@lucide/svelte/icons/clock';
import Download from '@lucide/svelte/icons/download';
import Funnel from '@lucide/svelte/icons/funnel';
import Globe from '@lucide/svelte/icons/globe';
import LogIn from '@lucide/svelte/icons/log-in';
import Network from '@lucide/svelte/icons/network';
import Server from '@lucide/svelte/icons/server';
import Settings from '@lucide/svelte/icons/settings-2';
import Table from '@lucide/svelte/icons/table-2';
import Lines from '@lucide/svelte/icons/text-align-start';
import { isWorkstation } from '../../proto/status/workstation.ts';
import type { Icon } from '../components/icon.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { pages, type MainPage, type Page } from '../lib/router.svelte.ts';
import { target } from '../lib/target.ts';
import { isManaging } from '../manage/names.ts';

export const pageIcons: Readonly<Record<MainPage, Icon>> = {
  overview: Network,
  services: Table,
  instances: Server,
  clusters: Globe,
  rules: Funnel,
  held: Download,
  move: LogIn,
  activity: Clock,
  diagnostics: Activity,
  logs: Lines,
  settings: Settings,
};

/** The heading “Maintain” stands before this page. */
export const firstMaintenancePage: Page = 'activity';

const needRegistry: ReadonlySet<Page> = new Set([
  'overview',
  'services',
  'service',
  'instances',
  'rules',
  'held',
  'move',
  'site',
  'replicas',
]);

/** Whether the page makes sense at the site that is shown. Reads reactive state, like the functions below. */
export function isOffered(page: Page): boolean {
  return !isWorkstation(daemonState.state) || !needRegistry.has(page);
}

export function offeredPages(): readonly MainPage[] {
  return pages.filter(isOffered);
}

export function hasAllSites(): boolean {
  return isManaging() || isWorkstation(daemonState.state);
}

/** Shown in place of a page that is not offered. */
export const workstationHome: Page = target === undefined ? 'all-sites' : 'clusters';
