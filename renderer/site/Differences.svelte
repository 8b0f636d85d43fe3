<!-- What consumers here find otherwise than those at another site, and why; nothing where there is nothing. -->
<script lang="ts">
  import CallsButton from '../calls/CallsButton.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted, sortingOf } from '../components/table/sorting.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import Time from '../components/Time.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { reasonText, stateLabel, toneOf } from '../lib/labels.ts';

  const { cluster, isOwn = false }: { cluster: string; isOwn?: boolean } = $props();
  const { t } = language;
  const title = $derived(t(isOwn ? 'ui.site.unexported-title' : 'ui.link.differences'));
  const { daemon } = getHost();
  const shown = 50;
  const maxRows = 10_000;
  /** The daemon knows one order, so another one needs all rows. */
  const limit = $derived(sortingOf().sortBy === '' ? shown : maxRows);
  // During a move, many instances are registered twice, as they should be.
  const found = new Resource(() => daemon.differences({ cluster, except: ['twin'], limit }));
  const rows = $derived(
    sorted(found.value?.differences ?? [], {
      state: ({ kind }) => stateLabel(kind),
      service: ({ service }) => service?.name,
      endpoint: ({ endpoints }) => endpoints[0],
      since: ({ sinceMs }) => sinceMs || undefined,
      reason: ({ reason }) => reason?.key,
    }).slice(0, shown),
  );
  const proposal = $derived(found.value?.proposals.find((one) => one.cluster === cluster));
  const more = $derived((found.value?.total ?? 0) - rows.length);

  $effect(() => {
    dependOn(daemonState.pulse);
    void found.refreshAbout(cluster);
  });
</script>

{#snippet rest()}
  {t('ui.link.more', { shown: rows.length, total: rows.length + more, cluster })}
{/snippet}

{#if proposal !== undefined}
  <Card title={t('ui.site.rewrite.title', { inferred: proposal.inferred === true })} padded>
    {#snippet actions()}<CallsButton action="request" site={cluster} />{/snippet}
    <p class="second">
      {t('ui.site.rewrite.about', { cluster, inferred: proposal.inferred === true })}
    </p>
    <pre class="mono">{proposal.rules}</pre>
    <p><a href={formatRoute({ page: 'rules', query: {} })}>{t('ui.site.rewrite.open')}</a></p>
  </Card>
{/if}

{#if rows.length > 0 || (found.error !== undefined && daemonState.connection.state === 'connected')}
  <Card {title} footer={more > 0 ? rest : undefined}>
    {#if found.error !== undefined}
      <Failed
        what={title}
        error={found.error}
        shownSinceMs={found.loadedMs}
        onretry={() => void found.refresh()}
      />
    {/if}
    {#if rows.length > 0}
      <div class="scroll-x">
        <table>
          <thead>
            <tr>
              <th scope="col"><SortButton by="state" text={t('ui.column.state')} /></th>
              <th scope="col"><SortButton by="service" text={t('ui.column.service')} /></th>
              <th scope="col"><SortButton by="endpoint" text={t('ui.column.endpoint')} /></th>
              <th scope="col"><SortButton by="since" text={t('ui.column.since')} /></th>
              <th scope="col"><SortButton by="reason" text={t('ui.column.reason')} /></th>
            </tr>
          </thead>
          <tbody>
            <!-- Ids of instances are only unique within one service. -->
            {#each rows as row, index (index)}
              <tr>
                <td><StateBadge tone={toneOf(row.kind)} word={stateLabel(row.kind)} /></td>
                <td>
                  {#if row.kind === 'unexported' || row.kind === 'inside-only'}
                    {row.service?.name}
                  {:else}
                    <a
                      href={formatRoute({
                        page: 'instances',
                        query: { text: row.originInstanceId },
                      })}
                    >
                      {row.service?.name}
                      {row.service?.version}
                    </a>
                  {/if}
                </td>
                <td><code>{row.endpoints[0] ?? '–'}</code></td>
                <td>
                  {#if row.sinceMs === 0}–{:else}<Time timeMs={row.sinceMs} as="age" brief />{/if}
                </td>
                <td class="words">{reasonText(row.reason)}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
    {/if}
  </Card>
{/if}
