<!-- The box of this site: its registry, what it shares, and its syncers. -->
<script lang="ts">
  import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
  import { ownSyncers, type Syncer } from '../../proto/status/site-state.ts';
  import { withVersion } from '../../proto/status/registry-name.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import SyncerDots from '../components/SyncerDots.svelte';
  import { countedHere } from '../lib/counted-here.ts';
  import { formatCount } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import Box from './Box.svelte';
  import BoxHead from './BoxHead.svelte';
  import type { Rect } from './geometry.ts';
  import { ownStatus } from './own-status.ts';
  import { registryText } from './site-words.ts';
  import SiteName from './SiteName.svelte';

  interface Props {
    state: State;
    at: Rect;
    isOutdated: boolean;
    /** As high as the box of another site. */
    isSmall: boolean;
  }
  const { state, at, isOutdated, isSmall }: Props = $props();
  const { t } = language;
  const maxRows = 3;
  const syncers = $derived(ownSyncers(state));
  const status = $derived(ownStatus(state, isOutdated));
  const isUnhealthy = $derived(status.tone !== 'good' && status.tone !== 'off');
  const instances = $derived(countedHere(state.figures?.nativeInstances));
  const rows = $derived(state.identity?.oneMayFail === undefined ? 1 : maxRows);
  const listed = $derived(syncers.length > rows ? syncers.slice(0, rows - 1) : syncers);

  // There is no room for both, and the mark beside it shows the kind of the registry.
  const about = $derived.by(() => {
    const { dialsOut = false, uplink } = state.identity ?? {};
    if (uplink?.proxy !== undefined) return t('ui.topology.by-proxy');
    if (dialsOut) return t('ui.topology.dials-out');
    const { kind, version = '' } = state.registry ?? {};
    return withVersion(registryText(kind), version);
  });

  const count = (value: number | undefined): string =>
    value === undefined ? '–' : formatCount(value, language.locale);
  function roleOf({ leads, answers }: Syncer): string {
    if (isOutdated) return '–';
    const role = !answers ? 'silent' : leads ? 'leads' : syncers.length > 1 ? 'ready' : 'runs';
    return t('ui.topology.role', { role });
  }
</script>

{#snippet badge()}
  <StateBadge tone={status.tone} word={t('ui.topology.own', { kind: status.kind })} />
{/snippet}

<Box {at} kind="own" href={formatRoute({ page: 'replicas', query: {} })}>
  <BoxHead own name={state.identity?.cluster ?? ''} kind={state.registry?.kind ?? ''} {about} />
  {#if !isSmall}
    <div class="counts">
      <b class="num">{count(instances)}</b>
      <span class="small quiet">{t('ui.topology.instances', { count: instances ?? 0 })}</span>
      <b class="num">{count(countedHere(state.figures?.exportedInstances))}</b>
      <span class="small quiet">{t('ui.topology.shared')}</span>
    </div>
    <div class="syncers small second" style:--rows={rows}>
      {#each listed as syncer (syncer.name)}
        <div class="row tight">
          <SyncerDots syncers={[syncer]} decorative />
          <span class="name"><SiteName name={syncer.name} /></span>
          <span class="quiet">{roleOf(syncer)}</span>
        </div>
      {/each}
      {#if listed.length < syncers.length}
        <div class="row tight">
          <SyncerDots syncers={syncers.slice(listed.length)} />
          {t('ui.topology.syncers', { count: syncers.length - listed.length })}
        </div>
      {/if}
    </div>
  {/if}
  <div class="foot row tight small">
    {#if isSmall && !isUnhealthy}
      <span class="quiet truncate">
        {count(instances)}
        {t('ui.topology.instances', { count: instances ?? 0 })}
      </span>
      <span class="quiet end">{t('ui.topology.syncers', { count: syncers.length })}</span>
      <SyncerDots {syncers} />
    {:else if status.tone === 'off'}
      <span class="quiet">{t('ui.topology.own', { kind: status.kind })}</span>
    {:else}{@render badge()}{/if}
  </div>
</Box>

<style>
  .counts,
  .syncers,
  .foot {
    flex: none;
    padding-inline: var(--space-3);
    border-top: 1px solid var(--line);
  }
  .counts {
    display: grid;
    grid-auto-flow: column;
    grid-template: auto auto / 1fr 1fr;
    padding-block: 9px 10px;
  }
  b {
    font: var(--type-heading);
    font-variant-numeric: tabular-nums;
  }
  .syncers {
    display: grid;
    grid-template: repeat(var(--rows), 21px) / minmax(0, 1fr);
    padding-block: 7px;
  }
  .name {
    flex: 1;
    min-width: 0;
    overflow: hidden;
  }
  .foot {
    height: 30px;
  }
</style>
