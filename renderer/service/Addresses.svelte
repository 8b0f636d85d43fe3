<!-- The addresses of a service, and whether they answer when somebody tries them. -->
<script lang="ts">
  import Radar from '@lucide/svelte/icons/radar';
  import type { InstanceRow } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { FormerHome } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
  import { isSettled, statusLabel, statusTone, syncState } from '../instances/status.ts';
  import { isRegistryRead } from '../lib/counted-here.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { Trial } from './trial.svelte.ts';
  import TrialNote from './TrialNote.svelte';

  const { id, former }: { id: string; former: readonly FormerHome[] } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const firstRows = 6;
  /** As many as one attempt tries. Instances lists the rest. */
  const page = { offset: 0, limit: 128, sortBy: 'origin_cluster', descending: false };
  let isWhole = $state(false);

  const trial = new Trial(daemon, () => ({ services: [id], site: '' }));
  const list = new Resource(() =>
    daemon.instances({ page, text: '', cluster: '', state: '', service: id }),
  );
  $effect(() => {
    dependOn(daemonState.pulse);
    void list.refresh();
  });

  const isKnown = $derived(isRegistryRead() && daemonState.connection.state !== 'lost');
  const failed = $derived(
    new Set(
      trial.answer.value?.addresses.flatMap(({ endpoint, result }) =>
        result === 'open' || result === 'never' ? [] : endpoint,
      ),
    ),
  );
  const rankOf = (row: InstanceRow): number =>
    row.endpoints.some((endpoint) => failed.has(endpoint))
      ? 0
      : statusTone(row, true) === 'good'
        ? 2
        : 1;
  const rows = $derived(list.value?.rows.toSorted((a, b) => rankOf(a) - rankOf(b)) ?? []);
  const shown = $derived(isWhole ? rows : rows.slice(0, firstRows));
</script>

{#snippet footer()}
  <div class="stack"><TrialNote {trial} /></div>
  {#if shown.length < rows.length}
    <Button kind="quiet" size="low" onclick={() => (isWhole = true)}>
      {t('impact.more', { count: rows.length - shown.length })}
    </Button>
  {:else if rows.length < (list.value?.total ?? 0)}
    <a href={formatRoute({ page: 'instances', query: { of: id } })}>
      {t('ui.why.more', { count: (list.value?.total ?? 0) - rows.length })}
    </a>
  {/if}
{/snippet}

<Card
  title={t('ui.service.addresses')}
  divided={rows.length === 0}
  padded={rows.length === 0}
  footer={rows.length > 0 ? footer : undefined}
>
  {#snippet actions()}
    {#if rows.length > 0}
      <Button does="tryAddresses" size="low" icon={Radar} onclick={() => void trial.run()}>
        {t('ui.service.trial.run')}
      </Button>
    {/if}
  {/snippet}
  {#if list.error !== undefined && daemonState.connection.state !== 'lost'}
    <Failed
      what={t('ui.service.addresses')}
      error={list.error}
      shownSinceMs={list.loadedMs}
      onretry={() => void list.refresh()}
    />
  {/if}
  {#if list.value === undefined}
    <p class="quiet"><Loading text={t('ui.loading.instances')} error={list.error} brief /></p>
  {:else if rows.length === 0}
    {#each former.filter(({ addresses }) => addresses.length > 0) as { site, instances, addresses } (site)}
      <p class="quiet">{t('ui.service.last-addresses', { site })}</p>
      {#each addresses as address, index (index)}<p class="second"><code>{address}</code></p>{/each}
      {#if addresses.length < instances}<p class="quiet">
          {t('ui.rules.plan.more', { count: instances - addresses.length })}
        </p>{/if}
    {:else}<p class="quiet">{t('ui.service.no-address')}</p>{/each}
  {:else}
    <div class="scroll-x">
      <table aria-label={t('ui.service.addresses')}>
        <tbody>
          {#each shown as row, index (index)}
            {@const { endpoints, originCluster, instanceId, serviceId } = row}
            {@const outcome = trial.outcomeOf(
              ({ site, endpoint }) => site === originCluster && endpoints.includes(endpoint),
            )}
            {@const sync = syncState(row)}
            <tr>
              <th scope="row">
                <a
                  href={formatRoute({
                    page: 'instances',
                    query: { of: id, row: instanceId, service: serviceId },
                  })}
                >
                  {#each endpoints as endpoint, at (at)}<code>
                      {endpoint.split('?')[0]}
                    </code>{:else}{row.hostName || instanceId}{/each}
                </a>
              </th>
              <td class="words second">{originCluster}</td>
              <td>
                <StateBadge
                  calm
                  tone={statusTone(row, isKnown)}
                  word={row.status === 'UP' && !isSettled(sync)
                    ? stateLabel(sync)
                    : statusLabel(row.status, t)}
                />
              </td>
              {#if outcome !== undefined}<td><StateBadge calm {...outcome} /></td>{/if}
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
  {/if}
</Card>

<style>
  th a {
    display: grid;
    color: inherit;
    font-weight: 400;
  }
</style>
