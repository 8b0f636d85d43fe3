// The list of the other sites: its headline, its filter, and the columns of its export.

import { syncerVersions } from '../../proto/status/fleet.ts';
import type { FleetSite } from '../../proto/status/fleet-site.ts';
import { renderText } from '../../proto/status/health.ts';
import {
  hasProblem,
  isCounted,
  worstFirst,
  type SiteState,
} from '../../proto/status/site-state.ts';
import { withVersion } from '../../proto/status/registry-name.ts';
import { fleet } from '../lib/status.svelte.ts';
import type { ExportColumn } from '../components/export-list.ts';
import { sorted } from '../components/table/sorting.ts';
import { countedHere } from '../lib/counted-here.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { registryLabel } from '../lib/labels.ts';
import { language } from '../lib/language.svelte.ts';

const { t } = language;

/** `Eureka 2.0`; empty if the kind is not known. */
export function registryText(kind = '', version = ''): string {
  return kind === '' ? '' : withVersion(registryLabel(kind), version);
}

export function versionOf(site: string): string {
  return fleet.get(site)?.version ?? syncerVersions(daemonState.state).get(site) ?? '';
}

export function seenOf({ name, peer }: Pick<SiteState, 'name' | 'peer'>): FleetSite['seen'] {
  return fleet.get(name)?.seen ?? peer?.lastHeardMs;
}

export function headlineOf(sites: readonly SiteState[]): string {
  const count = sites.filter(isCounted).length;
  const unhealthy = sites.filter(hasProblem).length;
  const synced = sites.filter(({ kind }) => kind === 'in-sync').length;
  if (count === 0) return t('ui.sites.alone');
  if (unhealthy > 0) return t('ui.sites.unhealthy', { unhealthy, count });
  return synced === count ? t('ui.sites.all', { count }) : t('ui.sites.some', { synced, count });
}

/** Returns the sites whose name, state, registry, route or syncers contain `text`, in the order of the link or problems first. */
export function listed(sites: readonly SiteState[], text: string): readonly SiteState[] {
  const wanted = text.toLowerCase();
  const words = ({ name, word, peer, syncers, route }: SiteState): readonly string[] => [
    name,
    renderText(word, t, 0),
    registryText(peer?.registryKind),
    route === undefined ? '' : renderText(route, t, 0),
    ...syncers.map((syncer) => syncer.name),
  ];
  const matching = sites.filter((site) =>
    words(site).some((word) => word.toLowerCase().includes(wanted)),
  );
  const keys = Object.fromEntries(exportColumns().map(({ id, value }) => [id, value]));
  return sorted(worstFirst(matching), {
    ...keys,
    version: ({ name }) => versionOf(name),
    lastHeard: (site) => {
      const seen = seenOf(site);
      return seen === 'now' ? Infinity : seen;
    },
  });
}

export function exportColumns(): readonly ExportColumn<SiteState>[] {
  const rounded = (ms: number | undefined) => ms && Math.round(ms);
  return [
    { id: 'site', title: t('ui.column.cluster'), value: ({ name }) => name },
    { id: 'state', title: t('ui.column.state'), value: ({ kind }) => kind },
    {
      id: 'registry',
      title: t('ui.column.registry'),
      value: ({ peer }) => registryText(peer?.registryKind, peer?.registryVersion),
    },
    {
      id: 'syncers',
      title: t('ui.clusters.members'),
      value: ({ syncers }) => syncers.map(({ name }) => name),
    },
    { id: 'copies', title: t('ui.column.copies'), value: ({ peer }) => countedHere(peer?.copies) },
    { id: 'pending', title: t('ui.column.pending'), value: ({ peer }) => peer?.pending },
    { id: 'held', title: t('ui.column.held'), value: ({ peer }) => peer?.held },
    {
      id: 'delayInMs',
      title: `${t('ui.sites.delay-in')} (ms)`,
      value: ({ inward }) => rounded(inward.delayMs ?? inward.lastDelay?.ms),
    },
    {
      id: 'delayOutMs',
      title: `${t('ui.sites.delay-out')} (ms)`,
      value: ({ outward }) => rounded(outward.delayMs ?? outward.lastDelay?.ms),
    },
    {
      id: 'lastHeard',
      title: t('ui.column.heard'),
      value: ({ peer }) =>
        peer?.lastHeardMs === undefined ? undefined : new Date(peer.lastHeardMs),
    },
    {
      id: 'route',
      title: t('ui.sites.route'),
      value: ({ route }) => route && renderText(route, t, 0),
    },
  ];
}
