<!-- Services with their native and foreign instances per cluster, and which of them are in danger. -->
<script lang="ts">
  import type { ServiceRow } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { Column, ListRequest } from '../components/data-table.ts';
  import ListPage from '../components/ListPage.svelte';
  import Name from '../components/Name.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatCount } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import ServicePanel from './ServicePanel.svelte';
  import { foreignCount, supplyOf } from './supply.ts';

  const { t } = language;
  const { daemon } = getHost();

  let chosen = $state.raw<ServiceRow | undefined>();
  const row = $derived(router.get('row'));
  const own = $derived(daemonState.state?.identity?.cluster ?? '');

  const columns: readonly Column<ServiceRow>[] = $derived([
    {
      id: 'service',
      title: t('ui.column.service'),
      min: 170,
      grow: 3,
      cell: nameCell,
      whole: ({ key }: ServiceRow) => key?.name ?? '',
    },
    { id: 'app', title: t('ui.column.app'), min: 72, grow: 1, cell: appCell, rank: 2 },
    { id: 'version', title: t('ui.column.version'), min: 76, grow: 0, cell: versionCell, rank: 3 },
    {
      id: 'environment',
      title: t('ui.column.environment'),
      min: 112,
      grow: 0,
      cell: placeCell,
      rank: 5,
    },
    {
      id: 'native',
      title: t('ui.column.native'),
      min: 62,
      grow: 0,
      cell: nativeCell,
      numeric: true,
    },
    {
      id: 'foreign',
      title: t('ui.column.foreign'),
      min: 70,
      grow: 0,
      cell: foreignCell,
      numeric: true,
    },
    {
      id: 'clusters',
      title: t('ui.column.from'),
      min: 184,
      grow: 3,
      cell: fromCell,
      whole: ({ foreignInstances }: ServiceRow) => Object.keys(foreignInstances).join('\n') || '–',
      sortable: false,
      rank: 4,
    },
  ]);

  async function load(request: ListRequest) {
    const answer = await daemon.services(request);
    const id = row;
    if (id !== '') {
      const found = answer.rows.find(isOpen) ?? (await find(id));
      // Somebody may have opened another one meanwhile.
      if (id === row) chosen = found;
    }
    return answer;
  }

  const isOpen = ({ serviceId }: ServiceRow): boolean => serviceId === row;

  /** The one that a link names may be far down in the list, or gone. */
  async function find(id: string): Promise<ServiceRow | undefined> {
    const page = { offset: 0, limit: 1, sortBy: '', descending: false };
    return (await daemon.services({ page, text: id, cluster: '' })).rows.find(isOpen);
  }

  function select(selected: ServiceRow): void {
    chosen = selected;
    router.open({ row: selected.serviceId });
  }
</script>

{#snippet nameCell(service: ServiceRow)}
  {#if supplyOf(service) === 'none'}
    <StateBadge tone="bad" word={t('ui.supply.none')} compact />
  {/if}
  <Name text={service.key?.name ?? ''} />
{/snippet}
{#snippet appCell(service: ServiceRow)}{service.key?.app}{/snippet}
{#snippet versionCell(service: ServiceRow)}{service.key?.version}{/snippet}
{#snippet placeCell(service: ServiceRow)}<span class="quiet">{service.key?.environment ?? ''}</span
  >{/snippet}
{#snippet countCell(count: number)}
  {#if count === 0}<span class="quiet">–</span>{:else}{formatCount(count, language.locale)}{/if}
{/snippet}
{#snippet nativeCell(service: ServiceRow)}
  {@render countCell(service.nativeInstances)}
{/snippet}
{#snippet foreignCell(service: ServiceRow)}
  {@render countCell(foreignCount(service))}
{/snippet}
{#snippet fromCell(service: ServiceRow)}
  {@const sources = Object.entries(service.foreignInstances)}
  <span class="quiet">
    {#if sources.length === 1}
      <Name text={sources[0]?.[0] ?? ''} />
    {:else}
      {sources
        .map(([name, count]) => `${name} (${formatCount(count, language.locale)})`)
        .join(' · ') || '–'}
    {/if}
  </span>
{/snippet}

<ListPage
  list="services"
  {columns}
  keyOf={(service: ServiceRow) => service.serviceId}
  {load}
  sentence={(count: number) => t('ui.services.all', { count })}
  onselect={select}
>
  {#snippet panel()}
    {#if row !== '' && chosen !== undefined}
      <ServicePanel service={chosen} {own} onclose={() => router.refine({ row: '' })} />
    {/if}
  {/snippet}
</ListPage>
