// The address of a service's page, and the services that an address means.

import type { MatrixRow } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import type { Route } from '../lib/router.svelte.ts';

type Named = Pick<MatrixRow, 'name'> &
  Partial<Pick<MatrixRow, 'app' | 'environment' | 'domain' | 'project'>>;

/** Empty for the tenant that nearly all services have. */
export function tenantOf({ domain = 'default', project = 'default' }: Named): string {
  return domain === 'default' && project === 'default' ? '' : `${domain}/${project}`;
}

/** `site` is marked on the page. */
export function serviceRoute(service: Named, site = ''): Route {
  const { app = '', name, environment = '' } = service;
  return { page: 'service', query: { app, name, environment, tenant: tenantOf(service), site } };
}

/** Returns the one service that has exactly this address, or else all that fit the parts that it gives. */
export function servicesMeant<Row extends Named>(
  rows: readonly Row[],
  query: Route['query'],
): readonly Row[] {
  const having = (fits: (given: string, part: string) => boolean): readonly Row[] =>
    rows.filter((row) => {
      const own = serviceRoute(row).query;
      return ['app', 'name', 'environment', 'tenant'].every((key) =>
        fits(query[key] ?? '', own[key] ?? ''),
      );
    });
  const exact = having((given, part) => given === part);
  if (exact.length > 0) return exact;
  return having((given, part) => given === '' || given.toLowerCase() === part.toLowerCase());
}

/** If there is one service, its row has sources and rules. */
export async function loadServices(
  daemon: Pick<DaemonClient, 'serviceMatrix'>,
  query: Route['query'],
): Promise<readonly MatrixRow[]> {
  const all = {
    text: '',
    app: '',
    site: '',
    view: '',
    id: '',
    offset: 0,
    limit: 200,
    strict: true,
  };
  const withId = async (id: string) => (await daemon.serviceMatrix({ ...all, id })).rows;
  const { name = '' } = query;
  if (name === '') return [];
  const { rows } = await daemon.serviceMatrix({ ...all, name, compact: true });
  const meant = servicesMeant(rows, query);
  const [only, second] = meant;
  return only === undefined || second !== undefined ? meant : withId(only.id);
}
