<!-- The overview: the sentence, what is wrong, the picture, what happened last. -->
<script lang="ts">
  import { plainReason } from '../../proto/system-reason.ts';
  import { topologyOf } from '../../proto/topology.ts';
  import Button from '../components/Button.svelte';
  import Page from '../components/Page.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { keeping } from '../lib/keep-equal.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { passingOf } from '../shell/standing.ts';
  import Incidents from '../activity/Incidents.svelte';
  import LatestChanges from '../activity/LatestChanges.svelte';
  import { maxRoomyCount } from '../topology/layout.ts';
  import SiteGrid from '../topology/SiteGrid.svelte';
  import Topology from '../topology/Topology.svelte';
  import TopologyTable from '../topology/TopologyTable.svelte';
  import Conditions from './Conditions.svelte';
  import Figures from './Figures.svelte';
  import PauseAll from './PauseAll.svelte';
  import OverallSentence from './OverallSentence.svelte';

  const { t } = language;
  /** Out of what is pushed: nothing has to be asked for. */
  const topology = $derived.by(
    keeping(() => (daemonState.state === undefined ? undefined : topologyOf(daemonState.state))),
  );
  const registry = $derived(daemonState.state?.registry);
  const conditions = $derived(passingOf(daemonState.state?.summary?.conditions ?? []));
  const stale = $derived(daemonState.connection.state !== 'connected');
  /** In less, the names in the picture could not be read. */
  const pictureWidth = 640;
  let width = $state(innerWidth);
  const isTable = $derived(router.get('view') === 'table');
</script>

<svelte:window bind:innerWidth={width} />

<Page title={t('ui.page.overview')}>
  {#snippet sentence()}<OverallSentence />{/snippet}
  {#snippet actions()}
    <Button
      kind="quiet"
      pressed={isTable}
      onclick={() => router.refine({ view: isTable ? '' : 'table' })}
      >{t('ui.topology.as-table')}</Button
    >
    <PauseAll />
  {/snippet}

  {#if !stale}<Conditions {conditions} />{/if}

  {#if topology === undefined}
    <p class="quiet">{stale ? t('ui.topology.not-known') : t('ui.loading.topology')}</p>
  {:else if isTable}
    <TopologyTable {topology} {stale} />
  {:else if topology.clusters.length < 2 && registry?.reason === 'unreachable'}
    <!-- Before it is read, there is nothing to share. -->
    <div class="frame">
      <h2>{t('ui.wizard.ask.registry')}</h2>
      <p class="quiet">
        {t('ui.wizard.registry.nothing', {
          address: registry.address,
          reason: plainReason(registry.detail, t, registry.address),
        })}
      </p>
      <Button
        does="applyConfig"
        kind="main"
        onclick={() => router.go('wizard', { step: 'registry' })}>{t('ui.wizard.title')}</Button
      >
    </div>
  {:else if topology.clusters.length < 2}
    <div class="frame">
      <h2>{t('ui.overview.alone')}</h2>
      <p class="quiet">
        {t('ui.overview.alone-about', {
          count: daemonState.state?.figures?.exportedInstances ?? 0,
        })}
      </p>
      <div class="tools">
        <Button does="invite" kind="main" onclick={() => router.go('clusters')}
          >{t('ui.invite.title')}</Button
        >
        <Button does="applyConfig" onclick={() => router.go('wizard', { step: 'pool' })}
          >{t('ui.overview.join')}</Button
        >
      </div>
    </div>
  {:else if topology.clusters.length > maxRoomyCount || width < pictureWidth}
    <SiteGrid {topology} {stale} />
  {:else}
    <Topology {topology} {stale} />
  {/if}

  {#if topology !== undefined && topology.clusters.length > 1}<Figures />{/if}

  <section class="section" aria-labelledby="events">
    <h2 id="events">{t('ui.overview.events')}</h2>
    <Incidents step={3} />
    <LatestChanges />
    <p>
      <a href={formatRoute({ page: 'activity', query: {} })}>{t('ui.overview.all-events')}</a>
    </p>
  </section>
</Page>

<style>
  .frame {
    display: grid;
    place-content: center;
    justify-items: center;
    gap: var(--space-2);
    padding: var(--space-4);
    text-align: center;
    height: clamp(220px, 44vh, 520px);
    border: 1px solid var(--line);
    border-radius: var(--radius-small);
    background: var(--surface-raised);
  }
  .frame .tools {
    justify-content: center;
    margin-top: var(--space-2);
  }
</style>
