// Which page of the manual explains which route of the window.

import type { Locale } from '../../proto/text/translate.ts';

/** The first entry that fits decides. A value in a query only has to begin like this. */
export const manualPages: readonly (readonly [route: string, en: string, zhCN?: string])[] = [
  ['overview', 'desktop'],
  ['services', 'find-services'],
  ['service', 'troubleshoot#a-service-cannot-be-reached', 'troubleshoot#访问不到某个服务'],
  ['instances', 'connectivity'],
  ['clusters', 'first-sites'],
  ['site', 'monitor#history-of-a-site', 'monitor#站点历史'],
  ['replicas', 'three-syncers'],
  ['rules', 'rules'],
  ['held', 'removals'],
  ['move', 'move'],
  ['activity', 'monitor#incident-history', 'monitor#事件历史'],
  ['diagnostics', 'troubleshoot'],
  ['logs', 'troubleshoot#logs-and-reports', 'troubleshoot#日志与报告'],
  ['wizard', 'desktop#first-start', 'desktop#首次启动'],
  ['settings?section=registry', 'registries'],
  ['settings?section=cluster', 'three-syncers'],
  ['settings?section=security', 'security'],
  ['settings?section=people', 'access-control'],
  ['settings?section=alerts', 'monitor#webhook'],
  ['settings?key=notify.', 'monitor#webhook'],
  ['settings?section=desktop', 'desktop'],
  ['settings', 'configuration'],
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
  return `docs/${locale === 'en' ? en : `${locale}/${zhCN}`}`.replace(/#|$/, '.html$&');
}
