<!-- The columns of the list of instances. -->
<script lang="ts">
  import type { ComponentProps } from 'svelte';
  import type { InstanceRow } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { Column } from '../components/table/data-table.ts';
  import DataTable from '../components/table/DataTable.svelte';
  import Name from '../components/Name.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import Time from '../components/Time.svelte';
  import { isRegistryRead } from '../lib/counted-here.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { reasonText, stateLabel, toneOf } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { isSettled, statusLabel, statusTone, syncState } from './status.ts';

  const table: Omit<ComponentProps<typeof DataTable<InstanceRow>>, 'columns'> = $props();
  const { t } = language;
  const isKnown = $derived(isRegistryRead() && daemonState.connection.state !== 'lost');
  const addressOf = ({ endpoints }: InstanceRow): string => endpoints[0]?.split('?')[0] ?? '–';

  const columns: readonly Column<InstanceRow>[] = $derived([
    {
      id: 'service',
      title: t('ui.column.service'),
      min: 130,
      cell: serviceCell,
      whole: ({ key }: InstanceRow) => `${key?.app ?? ''}/${key?.name ?? ''} ${key?.version ?? ''}`,
      sizedBy: ({ key }: InstanceRow) => `${key?.name ?? ''}   ${key?.version ?? ''}`,
    },
    {
      id: 'status',
      title: t('ui.instance.status'),
      min: 88,
      cell: statusCell,
      sizedBy: ({ status }: InstanceRow) => `__${statusLabel(status, t)}`,
    },
    {
      id: 'endpoint',
      title: t('ui.column.endpoint'),
      min: 200,
      cell: endpointCell,
      sizedBy: addressOf,
      isCode: true,
    },
    {
      id: 'host_name',
      title: t('ui.column.host'),
      min: 126,
      cell: hostCell,
      whole: ({ hostName }: InstanceRow) => hostName,
      sizedBy: ({ hostName }: InstanceRow) => hostName,
      rank: 3,
    },
    {
      id: 'origin_cluster',
      title: t('ui.column.origin'),
      min: 92,
      cell: originCell,
      whole: ({ originCluster }: InstanceRow) => originCluster,
      sizedBy: ({ originCluster }: InstanceRow) => originCluster,
      rank: 1,
    },
    { id: 'state', title: t('ui.instances.sync'), min: 118, cell: stateCell, rank: 2 },
    { id: 'since', title: t('ui.column.since'), min: 100, cell: sinceCell, rank: 4, spare: true },
    {
      id: 'lease_until',
      title: t('ui.column.lease-left'),
      min: 72,
      cell: leaseCell,
      rank: 5,
      spare: true,
    },
  ]);
</script>

{#snippet serviceCell(instance: InstanceRow)}
  <span class="medium">
    <Name text={instance.key?.name ?? ''} after={instance.key?.version ?? ''} />
  </span>
{/snippet}
{#snippet statusCell(instance: InstanceRow)}
  <StateBadge tone={statusTone(instance, isKnown)} word={statusLabel(instance.status, t)} calm />
{/snippet}
{#snippet stateCell(row: InstanceRow)}
  {@const { unreachable } = row}
  {@const word = unreachable === undefined ? syncState(row) : 'unreachable'}
  {#if isSettled(word)}
    <!-- A tick here would read as the health of the instance. -->
    <span class="quiet">{stateLabel(word)}</span>
  {:else}
    <span title={reasonText(unreachable ?? row.view?.differences[0]?.reason)}>
      <StateBadge tone={toneOf(word)} word={stateLabel(word)} />
    </span>
  {/if}
{/snippet}
{#snippet endpointCell(instance: InstanceRow)}
  <code title={instance.endpoints.join('\n')}>{addressOf(instance)}</code>
{/snippet}
{#snippet originCell(instance: InstanceRow)}<Name text={instance.originCluster} />{/snippet}
{#snippet hostCell(instance: InstanceRow)}
  <span class="quiet"><Name text={instance.hostName} /></span>
{/snippet}
{#snippet sinceCell(instance: InstanceRow)}<Time
    timeMs={instance.sinceMs}
    as="age"
    brief
  />{/snippet}
{#snippet leaseCell(instance: InstanceRow)}
  {#if instance.expiresAtMs !== undefined}
    <span class="ending" title={t('ui.instance.expires')}>
      <Time timeMs={instance.expiresAtMs} as="left" brief />
    </span>
  {:else if instance.leaseUntilMs !== undefined}
    <Time timeMs={instance.leaseUntilMs} as="left" brief />
  {:else}
    <span class="quiet">–</span>
  {/if}
{/snippet}

<DataTable {columns} {...table} />

<style>
  .ending {
    color: var(--state-warn);
  }
</style>
