// Which page of the manual explains which route of the window.

import type { Locale } from './translator.ts';

/** The first entry that fits decides. A value in a query only has to begin like this. */
export const manualPages: readonly (readonly [route: string, en: string, zhCN?: string])[] = [
  ['overview', 'start/desktop'],
  ['all-sites', 'guides/several-machines'],
  ['services', 'reference/service-discovery'],
  [
    'service',
    'guides/troubleshooting#a-service-cannot-be-reached',
    'guides/troubleshooting#访问不到某个服务',
  ],
  ['instances', 'reference/connectivity'],
  ['clusters', 'start/two-sites'],
  ['site', 'guides/monitoring#history-of-a-site', 'guides/monitoring#站点历史'],
  ['replicas', 'guides/high-availability'],
  ['rules', 'guides/rules'],
  ['held', 'guides/held-removals'],
  ['move', 'guides/change-registry'],
  ['activity', 'guides/monitoring#incident-history', 'guides/monitoring#事件历史'],
  ['diagnostics', 'guides/troubleshooting'],
  ['logs', 'guides/troubleshooting#logs-and-reports', 'guides/troubleshooting#日志与报告'],
  ['wizard', 'start/desktop#first-start', 'start/desktop#首次启动'],
  ['settings?section=registry', 'reference/registry-options'],
  ['settings?section=cluster', 'guides/high-availability'],
  ['settings?section=security', 'concepts/security'],
  ['settings?section=people', 'guides/access-control'],
  ['settings?section=alerts', 'guides/monitoring#webhook'],
  ['settings?key=notify.', 'guides/monitoring#webhook'],
  ['settings?section=desktop', 'start/desktop'],
  ['settings', 'reference/configuration'],
];

/** Returns the path in the built manual for a route such as `rules?tab=yaml`. An unknown route is the overview. */
export function manualPageOf(route: string, locale: Locale): string {
  const [page, query = ''] = route.split('?');
  const entry = manualPages.find(([pattern]) => {
    const [name, part = ''] = pattern.split('?');
    return name === page && `&${query}`.includes(`&${part}`);
  });
  if (entry === undefined) return manualPageOf('overview', locale);
  const [, en, zhCN = en] = entry;
  return (locale === 'en' ? en : `${locale}/${zhCN}`).replace(/#|$/, '.html$&');
}
