// The list of services, filtered, sorted and paged by the daemon.

import {
  foundHere,
  serviceHealths,
  type Found,
  type Presence,
} from '../../../model/service-presence.ts';
import { compareStrings } from '../../../support/compare-strings.ts';
import type { Steps } from '../../../support/steps.ts';
import type { ServiceRow, SyncEngine } from '../../../sync/types.ts';
import type { TakenPage } from '../page.ts';
import { takeSortedPage, type Columns, type PageRequest } from '../page-request.ts';

export interface ListedService extends ServiceRow {
  readonly found: Found;
}

const columns: Columns<ListedService> = {
  service: (row) => row.name,
  app: (row) => row.app,
  environment: (row) => row.environment,
  version: (row) => row.version,
  native: (row) => row.nativeInstances,
  foreign: foreignCount,
  health: (row) => serviceHealths.indexOf(row.found.health),
  made_by: (row) => row.madeBy,
};

/** Returns the number of copies of a service from all sites. */
function foreignCount(row: Pick<ServiceRow, 'foreignInstances'>): number {
  return Object.values(row.foreignInstances).reduce((sum, count) => sum + count, 0);
}

/** Returns one page, and the number of all matching rows. */
export function* listServices(
  engine: Pick<SyncEngine, 'services'>,
  presence: Presence,
  request: {
    readonly text: string;
    readonly cluster: string;
    readonly page: PageRequest | undefined;
  },
): Steps<TakenPage<ListedService>> {
  const text = request.text.toLowerCase();
  const origins = new Map(presence.services.map((each) => [each.serviceId, each.origins]));
  const rows = engine
    .services()
    .filter((row) => matchesText(row, text) && matchesSite(row, request.cluster, presence.site))
    .map((row) => ({ ...row, found: foundHere(origins.get(row.serviceId) ?? [], presence) }));
  return yield* takeSortedPage(rows, request.page, columns, byIdentity);
}

function matchesText(row: ServiceRow, text: string): boolean {
  if (text === '') return true;
  return [row.name, row.app, row.serviceId].some((field) => field.toLowerCase().includes(text));
}

function matchesSite(row: ServiceRow, site: string, own: string): boolean {
  if (site === '') return true;
  if (site === own) return row.nativeInstances > 0;
  return (row.foreignInstances[site] ?? 0) > 0;
}

function byIdentity(left: ServiceRow, right: ServiceRow): number {
  return (
    compareStrings(left.name, right.name) ||
    compareStrings(left.app, right.app) ||
    compareStrings(left.environment, right.environment) ||
    compareStrings(left.version, right.version) ||
    compareStrings(left.serviceId, right.serviceId)
  );
}
