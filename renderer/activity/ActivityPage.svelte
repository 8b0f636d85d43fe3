<!-- What happened here: folded into incidents and periods of changes, or entry by entry. -->
<script lang="ts">
  import {
    concernsSite,
    groupHistory,
    groupIncidents,
    isOpen,
    listingOf,
  } from '../../proto/status/incidents.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import ExportMenu from '../components/ExportMenu.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import Page from '../components/Page.svelte';
  import Segmented from '../components/Segmented.svelte';
  import SiteChoice from '../components/SiteChoice.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { status } from '../lib/status.svelte.ts';
  import IncidentList from '../overview/IncidentList.svelte';
  import { incidentColumns } from './entries.ts';
  import { countRecent } from './incident-words.ts';
  import IncidentEntry from './IncidentEntry.svelte';
  import LogView from './LogView.svelte';
  import MissingReplicas from './MissingReplicas.svelte';

  const { t } = language;
  const { daemon } = getHost();
  const step = 50;

  let limit = $state(step);
  const cluster = $derived(router.get('cluster'));
  /** Only the log has these filters, so a link with one of them opens the log. */
  const view = $derived(
    ['service', 'action', 'until'].some((name) => router.get(name) !== '')
      ? 'log'
      : router.get('view'),
  );
  const incidents = new Resource(() =>
    daemon.incidents({ cluster, limit: 1_000, troubles: false, allKinds: true }),
  );
  const all = $derived(incidents.value?.incidents);
  /** What goes on comes first, however old it is. */
  const listed = $derived(
    (all ?? [])
      .filter(({ kind }) => view !== 'incidents' || (kind !== 'changes' && kind !== 'configured'))
      .sort((a, b) => Number(isOpen(b)) - Number(isOpen(a)) || b.fromMs - a.fromMs),
  );
  const groups = $derived(groupHistory(listed, status.sites));
  const isConnected = $derived(daemonState.connection.state === 'connected');
  /** The same as on the overview. Not every condition has an entry in the history. */
  const open = $derived(
    status.incidents.filter(
      (one) => listingOf(one) !== 'usual' && (cluster === '' || concernsSite(one, cluster)),
    ),
  );
  const headline = $derived(
    all === undefined || !isConnected
      ? t('ui.page.activity')
      : t('ui.activity.headline', { count: groupIncidents(open).length }),
  );

  $effect(() => {
    dependOn(daemonState.pulse);
    void incidents.refreshAbout(cluster);
  });
</script>

<Page title={t('ui.page.activity')} {headline}>
  {#snippet sentence()}
    <p>
      {#if all === undefined}
        <Loading text={t('ui.loading.activity')} error={incidents.error} brief />
      {:else}
        {t('ui.activity.recent', { count: countRecent(all, clock.daemonMs, status.sites) })}
      {/if}
    </p>
  {/snippet}

  {#if view !== 'log'}<IncidentList incidents={open} />{/if}

  <div class="tools">
    <Segmented
      label={t('ui.activity.view')}
      value={view}
      options={[
        { value: '', text: t('ui.activity.summary') },
        { value: 'incidents', text: t('ui.activity.problems') },
        { value: 'log', text: t('ui.activity.decisions') },
      ]}
      onchange={(value: string) =>
        router.refine({ view: value, service: '', action: '', until: '' })}
    />
    <SiteChoice names={(daemonState.state?.peers?.peers ?? []).map((peer) => peer.cluster)} />
    {#if view !== 'log' && listed.length > 0}
      <div class="end">
        <ExportMenu name="incidents" columns={incidentColumns(t)} rows={() => listed} />
      </div>
    {/if}
  </div>

  {#if view === 'log'}
    <LogView />
  {:else}
    {#if incidents.error !== undefined && isConnected}
      <Failed
        what={t('ui.page.activity')}
        error={incidents.error}
        shownSinceMs={incidents.loadedMs}
        onretry={() => void incidents.refresh()}
      />
    {/if}
    <MissingReplicas nodes={incidents.value?.missingReplicas} />
    {#if listed.length > 0}
      <Card>
        <ol aria-label={t('ui.activity.incidents')}>
          {#each groups.slice(0, limit) as group (group[0].id)}<li>
              <IncidentEntry {group} />
            </li>{/each}
        </ol>
      </Card>
    {:else if all !== undefined}
      <p class="quiet">
        {t(view === 'incidents' ? 'ui.activity.no-incidents' : 'ui.empty.activity')}
      </p>
    {/if}
    {#if groups.length > limit}
      <div><Button onclick={() => (limit += step)}>{t('ui.activity.older')}</Button></div>
    {/if}
  {/if}
</Page>

<style>
  ol {
    padding: 0;
    list-style: none;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
</style>
