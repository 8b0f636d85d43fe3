<!-- Every instance that is here or should be, filtered where the data is; one opens beside the table. -->
<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import { statusFilters } from '../../proto/control/instance-status.ts';
  import type {
    InstanceRow,
    ListInstancesResponse,
  } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import Choice from '../components/Choice.svelte';
  import type { RowPage } from '../components/table/data-table.ts';
  import EmptyList from '../components/EmptyList.svelte';
  import { loadAllRows, type Progress } from '../components/export-list.ts';
  import ExportMenu from '../components/ExportMenu.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import Page from '../components/Page.svelte';
  import SiteChoice from '../components/SiteChoice.svelte';
  import { sorted, sortingOf } from '../components/table/sorting.ts';
  import { getHost } from '../lib/context.ts';
  import { isRegistryRead, unreadText } from '../lib/counted-here.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { exportColumns, sortKeys } from './export-columns.ts';
  import InstancePanel from './InstancePanel.svelte';
  import InstanceTable from './InstanceTable.svelte';
  import { statusLabel } from './status.ts';

  const { t } = language;
  const { daemon } = getHost();
  const states = [
    'native',
    'in-sync',
    'pending',
    'kept',
    'held',
    'quarantined',
    'left-out',
    'unreachable',
  ] as const;

  let answer = $state.raw<
    (RowPage<InstanceRow> & Pick<ListInstancesResponse, 'notUp'>) | undefined
  >();
  const filter = $derived({
    text: router.get('text'),
    cluster: router.get('cluster'),
    state: router.get('state'),
    status: router.get('status'),
    service: router.get('of'),
  });
  const isFiltered = $derived(Object.values(filter).some((value) => value !== ''));
  const own = $derived(daemonState.state?.identity?.cluster ?? '');
  const peers = $derived(daemonState.state?.peers?.peers ?? []);
  const figures = $derived(daemonState.state?.figures);
  const notUp = $derived(filter.status === '' ? (answer?.notUp ?? 0) : 0);
  const headline = $derived.by(() => {
    const isKnown = isRegistryRead() && daemonState.connection.state !== 'lost';
    if (answer === undefined || !isKnown) return t('ui.page.instances');
    const { total } = answer;
    return notUp > 0
      ? t('ui.instances.not-up', { count: notUp, total })
      : t('ui.instances.count', { count: total });
  });

  function load(offset: number, limit: number) {
    return daemon.instances({ ...filter, page: { offset, limit, ...sortingOf() } });
  }

  /** Reads by service and sorts afterwards, because in other orders rows move while they are read. */
  async function allRows(progress: Progress): Promise<readonly InstanceRow[]> {
    const asked = filter;
    const rows = await loadAllRows<InstanceRow>(
      (offset, limit) =>
        daemon.instances({ ...asked, page: { offset, limit, sortBy: '', descending: false } }),
      (row) => [row.serviceId, row.instanceId, row.originCluster, row.originInstanceId].join('\n'),
      progress,
    );
    return sorted(rows, sortKeys);
  }
</script>

<Page title={t('ui.page.instances')} {headline} fill>
  {#snippet sentence()}
    {#if answer !== undefined && figures !== undefined}
      <p>
        {#if !isRegistryRead()}
          {unreadText()}
        {:else if isFiltered}
          {t('ui.instances.filtered', { count: answer.total })}
        {:else}
          {t('ui.instances.origins', {
            native: figures.nativeInstances,
            foreign: figures.foreignInstances,
          })}
        {/if}
      </p>
    {/if}
  {/snippet}
  {#snippet actions()}
    {#if notUp > 0 && notUp !== answer?.total}
      <Button onclick={() => router.refine({ status: 'not-up' })}>
        {t('ui.instances.show-not-up')}
      </Button>
    {/if}
    <ExportMenu name="instances" columns={exportColumns(t)} rows={allRows} />
  {/snippet}

  <div class="tools">
    <FilterBox
      value={filter.text}
      label={t('ui.instances.filter')}
      onchange={(text: string) => router.refine({ text })}
    />
    {#if filter.service !== ''}
      <Button pressed iconAfter={X} onclick={() => router.refine({ of: '' })}>
        {t('ui.instances.only-service', { service: filter.service.split('|').slice(4).join('|') })}
      </Button>
    {/if}
    <Choice
      label={t('ui.instance.status')}
      value={filter.status}
      options={[
        { value: '', text: t('ui.instances.all-statuses') },
        ...statusFilters.map((value) => ({ value, text: statusLabel(value, t) })),
      ]}
      onchange={(status: string) => router.refine({ status })}
    />
    <SiteChoice names={[own, ...peers.map((peer) => peer.cluster)]} />
    <Choice
      label={t('ui.instances.sync')}
      value={filter.state}
      options={[
        { value: '', text: t('ui.instances.all-sync') },
        ...states.map((value) => ({ value, text: stateLabel(value) })),
      ]}
      onchange={(state: string) => router.refine({ state })}
    />
    <!-- The headline shows the same. -->
    <span class="spoken" role="status">
      {answer === undefined ? '' : t('ui.table.rows', { count: answer.total })}
    </span>
  </div>

  <div class="columns">
    <div class="stack">
      <InstanceTable
        label={t('ui.page.instances')}
        keyOf={(instance: InstanceRow) => instance.instanceId}
        {load}
        filterKey={JSON.stringify([filter, sortingOf()])}
        version={daemonState.pulse}
        selected={router.get('row')}
        onselect={({ instanceId, serviceId }: InstanceRow) =>
          router.open({ row: instanceId, service: serviceId })}
        loading={t('ui.loading.instances')}
        onanswer={(page: RowPage<InstanceRow> | undefined) => (answer = page)}
      >
        {#snippet empty()}<EmptyList list="instances" {isFiltered} text={filter.text} />{/snippet}
      </InstanceTable>
    </div>
    {#if router.get('row') !== ''}
      <InstancePanel
        instanceId={router.get('row')}
        serviceId={router.get('service')}
        onclose={() => router.refine({ row: '', service: '' })}
      />
    {/if}
  </div>
</Page>
