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
import type { Icon } from '../components/icon.ts';
import type { MainPage, Page } from '../lib/router.svelte.ts';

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
