// The list of instances, filtered, sorted and paged by the daemon.

import type { InstanceFilter, InstanceRow, SyncEngine } from '../../sync/types.ts';
import { statusFilters } from '../../../proto/control/instance-status.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { TakenPage } from './page.ts';
import { takeSortedPage, type Columns, type PageRequest } from './page-request.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import type { Steps } from '../../support/steps.ts';

/** The columns that the list can be sorted by. Unknown times come last. */
const columns: Columns<InstanceRow> = {
  service: (row) => row.key.name,
  app: (row) => row.key.app,
  environment: (row) => row.key.environment,
  version: (row) => row.key.version,
  instance_id: (row) => row.instance.instanceId,
  endpoint: (row) => row.instance.endpoints[0] ?? '',
  host_name: (row) => row.instance.hostName,
  status: (row) => row.instance.status,
  origin_cluster: (row) => row.originCluster,
  state: (row) => row.state,
  lease_until: (row) => row.leaseUntilMs ?? Number.MAX_VALUE,
  expires_at: (row) => row.expiresAtMs ?? Number.MAX_VALUE,
  since: (row) => row.sinceMs,
};

const states: Readonly<Record<NonNullable<InstanceFilter['state']>, true>> = {
  native: true,
  'in-sync': true,
  pending: true,
  kept: true,
  held: true,
  quarantined: true,
  'left-out': true,
  unreachable: true,
};

/** The request of a client. Empty texts do not filter. */
export interface InstanceListRequest {
  readonly text: string;
  readonly cluster: string;
  readonly state: string;
  readonly status?: string | undefined;
  readonly service?: string | undefined;
  readonly page: PageRequest | undefined;
}

/** Returns one page, the number of all matching rows, and how many of them are not UP. */
export function* listInstances(
  engine: Pick<SyncEngine, 'instances'>,
  request: InstanceListRequest,
): Steps<TakenPage<InstanceRow> & { readonly notUp: number }> {
  const wanted = statusOf(request.status ?? '');
  let notUp = 0;
  const rows = function* (): Iterable<InstanceRow> {
    for (const row of engine.instances(filterOf(request))) {
      const { status } = row.instance;
      if (wanted !== undefined && !hasStatus(row, wanted)) continue;
      if (status !== 'UP') notUp += 1;
      yield row;
    }
  };
  const page = yield* takeSortedPage(rows(), request.page, columns, byIdentity);
  return { ...page, notUp };
}

function hasStatus(row: InstanceRow, wanted: (typeof statusFilters)[number]): boolean {
  const { status } = row.instance;
  if (wanted === 'not-up') return status !== 'UP';
  // Not every registry gets that word, but scripts look for it.
  return (
    status === wanted ||
    (wanted === 'OUTOFSERVICE' &&
      status === 'DOWN' &&
      (row.state === 'quarantined' || row.isTakenOut === true))
  );
}

function statusOf(text: string): (typeof statusFilters)[number] | undefined {
  const status = statusFilters.find((each) => each.toLowerCase() === text.toLowerCase());
  if (status !== undefined || text === '') return status;
  throw wrongArgument('status', text, statusFilters.join(', '));
}

function filterOf(request: InstanceListRequest): InstanceFilter {
  return {
    ...(request.text === '' ? {} : { text: request.text }),
    ...(request.cluster === '' ? {} : { cluster: request.cluster }),
    ...(request.service === undefined || request.service === ''
      ? {}
      : { service: request.service }),
    ...(request.state === '' ? {} : { state: stateOf(request.state) }),
  };
}

function stateOf(text: string): NonNullable<InstanceFilter['state']> {
  if (Object.hasOwn(states, text)) return text as NonNullable<InstanceFilter['state']>;
  throw wrongArgument('state', text, Object.keys(states).join(', '));
}

/** Sorts by service first, because instance ids are only unique within one. */
function byIdentity(left: InstanceRow, right: InstanceRow): number {
  return (
    compareStrings(left.key.name, right.key.name) ||
    compareStrings(left.instance.serviceId, right.instance.serviceId) ||
    compareStrings(left.instance.instanceId, right.instance.instanceId) ||
    compareStrings(left.originCluster, right.originCluster) ||
    compareStrings(left.originInstanceId, right.originInstanceId)
  );
}

/** Returns the row with this id, here or at its origin. Throws `request.not-found`. */
export function findInstance(
  engine: Pick<SyncEngine, 'instances'>,
  instanceId: string,
  serviceId: string,
): InstanceRow {
  for (const row of engine.instances({ text: instanceId })) {
    const ids = [row.instance.instanceId, row.originInstanceId];
    const services = [row.instance.serviceId, row.originServiceId];
    if (ids.includes(instanceId) && (serviceId === '' || services.includes(serviceId))) return row;
  }
  throw new SyncerError('request.not-found', { kind: 'instance', name: instanceId });
}
