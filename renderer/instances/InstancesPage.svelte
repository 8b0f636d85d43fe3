<!-- Every instance that is here or should be, filtered where the data is; one opens beside the table. -->
<script lang="ts">
  import type { InstanceRow } from '../../proto/gen/syncer/control/v1/control.ts';
  import Choice from '../components/Choice.svelte';
  import type { Column, ListRequest } from '../components/data-table.ts';
  import ListPage from '../components/ListPage.svelte';
  import Name from '../components/Name.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import Time from '../components/Time.svelte';
  import { getHost } from '../lib/context.ts';
  import { countedHere } from '../lib/counted-here.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { reasonText, stateLabel, toneOf } from '../lib/labels.ts';
  import InstancePanel from './InstancePanel.svelte';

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

  const state_ = $derived(router.get('state'));
  const row = $derived(router.get('row'));

  function sentenceOf(count: number): string {
    const { nativeInstances = 0, foreignInstances = 0 } = daemonState.state?.figures ?? {};
    // Instances of other sites are known before the registry is read.
    return countedHere(nativeInstances) === undefined
      ? t('ui.empty.unread')
      : t('ui.instances.all', { count, native: nativeInstances, foreign: foreignInstances });
  }

  const columns: readonly Column<InstanceRow>[] = $derived([
    { id: 'state', title: t('ui.column.state'), min: 100, grow: 0, cell: stateCell, rank: 2 },
    {
      id: 'service',
      title: t('ui.column.service'),
      min: 146,
      grow: 5,
      cell: serviceCell,
      whole: ({ key }: InstanceRow) => `${key?.app ?? ''}/${key?.name ?? ''} ${key?.version ?? ''}`,
    },
    { id: 'endpoint', title: t('ui.column.endpoint'), min: 214, grow: 1, cell: endpointCell },
    {
      id: 'origin_cluster',
      title: t('ui.column.origin'),
      min: 96,
      grow: 2,
      cell: originCell,
      whole: ({ originCluster }: InstanceRow) => originCluster,
      rank: 1,
    },
    {
      id: 'host_name',
      title: t('ui.column.host'),
      min: 126,
      grow: 1,
      cell: hostCell,
      whole: ({ hostName }: InstanceRow) => hostName,
      rank: 5,
    },
    { id: 'since', title: t('ui.column.since'), min: 84, grow: 0, cell: sinceCell, rank: 3 },
    {
      id: 'lease_until',
      title: t('ui.column.lease-left'),
      min: 68,
      grow: 0,
      cell: leaseCell,
      rank: 4,
    },
  ]);
</script>

{#snippet stateCell(instance: InstanceRow)}
  {@const word = instance.unreachable === undefined ? instance.state : 'unreachable'}
  <span title={reasonText(instance.unreachable)}>
    <StateBadge tone={toneOf(word)} word={stateLabel(word)} calm />
  </span>
{/snippet}
{#snippet serviceCell(instance: InstanceRow)}
  {#if !['native', 'in-sync'].includes(instance.state)}
    <!-- A phone has no column for it. -->
    <span class="sign"
      ><StateBadge tone={toneOf(instance.state)} word={stateLabel(instance.state)} compact /></span
    >
  {/if}
  <Name text={instance.key?.name ?? ''} after={instance.key?.version ?? ''} />
{/snippet}
{#snippet endpointCell(instance: InstanceRow)}
  <code title={instance.endpoints.join('\n')}>{instance.endpoints[0]?.split('?')[0] ?? '–'}</code>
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
    <span class="ending" title={t('ui.instance.expires')}
      ><Time timeMs={instance.expiresAtMs} as="left" brief /></span
    >
  {:else if instance.leaseUntilMs !== undefined}
    <Time timeMs={instance.leaseUntilMs} as="left" brief />
  {:else}
    <span class="quiet">–</span>
  {/if}
{/snippet}

<ListPage
  list="instances"
  {columns}
  keyOf={(instance: InstanceRow) => instance.instanceId}
  load={(request: ListRequest) => daemon.instances({ ...request, state: state_ })}
  sentence={sentenceOf}
  onselect={({ instanceId, serviceId }: InstanceRow) =>
    router.open({ row: instanceId, service: serviceId })}
  refined={state_}
>
  {#snippet filters()}
    <Choice
      label={t('ui.column.state')}
      value={state_}
      options={[
        { value: '', text: t('ui.filter.all-states') },
        ...states.map((name) => ({ value: name, text: stateLabel(name) })),
      ]}
      onchange={(value: string) => router.refine({ state: value })}
    />
  {/snippet}
  {#snippet panel()}
    {#if row !== ''}
      <InstancePanel
        instanceId={row}
        serviceId={router.get('service')}
        onclose={() => router.refine({ row: '', service: '' })}
      />
    {/if}
  {/snippet}
</ListPage>

<style>
  .sign {
    display: none;
  }
  @media (width <= 520px) {
    .sign {
      display: inline;
    }
  }
  .ending {
    color: var(--state-warn);
  }
</style>
