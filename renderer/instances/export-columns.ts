// The columns of exported instances.

import type { InstanceRow } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Translate } from '../../proto/text/translate.ts';
import type { ExportColumn } from '../components/export-list.ts';
import type { SortKeys } from '../components/table/sorting.ts';
import { reasonText } from '../lib/labels.ts';

const dateOf = (timeMs: number | undefined): Date | undefined =>
  timeMs === undefined ? undefined : new Date(timeMs);

/** By the ids of the table's columns. */
export const sortKeys: SortKeys<InstanceRow> = {
  service: ({ key }) => key?.name,
  status: (row) => row.status,
  endpoint: (row) => row.endpoints[0] ?? '',
  host_name: (row) => row.hostName,
  origin_cluster: (row) => row.originCluster,
  state: (row) => row.state,
  since: (row) => row.sinceMs,
  lease_until: (row) => row.leaseUntilMs ?? Number.MAX_VALUE,
};

export function exportColumns(t: Translate): ExportColumn<InstanceRow>[] {
  return [
    { id: 'service', title: t('ui.column.service'), value: ({ key }) => key?.name },
    { id: 'app', title: t('ui.column.app'), value: ({ key }) => key?.app },
    { id: 'version', title: t('ui.column.version'), value: ({ key }) => key?.version },
    { id: 'environment', title: t('ui.column.environment'), value: ({ key }) => key?.environment },
    {
      id: 'tenant',
      title: t('ui.instance.tenant'),
      value: ({ key }) => key && `${key.domain}/${key.project}`,
    },
    { id: 'status', title: t('ui.instance.status'), value: (row) => row.status },
    { id: 'endpoints', title: t('ui.instance.endpoints'), value: (row) => row.endpoints },
    { id: 'host', title: t('ui.column.host'), value: (row) => row.hostName },
    { id: 'origin', title: t('ui.column.origin'), value: (row) => row.originCluster },
    { id: 'state', title: t('ui.instances.sync'), value: (row) => row.state },
    {
      id: 'reason',
      title: t('ui.column.reason'),
      value: (row) =>
        reasonText(row.unreachable ?? row.stateReason ?? row.view?.differences[0]?.reason),
    },
    { id: 'since', title: t('ui.column.since'), value: (row) => dateOf(row.sinceMs) },
    {
      id: 'leaseUntil',
      title: t('ui.column.lease-left'),
      value: (row) => dateOf(row.leaseUntilMs),
    },
    { id: 'instanceId', title: t('ui.instance.id-here'), value: (row) => row.instanceId },
    { id: 'originId', title: t('ui.instance.id-origin'), value: (row) => row.originInstanceId },
  ];
}
