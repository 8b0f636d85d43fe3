<!-- One site in the topology of all sites. -->
<script lang="ts">
  import { presentReport } from '../../proto/status/fleet.ts';
  import type { FleetSite } from '../../proto/status/fleet-site.ts';
  import Sign from '../components/Sign.svelte';
  import SyncerDots from '../components/SyncerDots.svelte';
  import { language } from '../lib/language.svelte.ts';
  import Box from '../topology/Box.svelte';
  import BoxHead from '../topology/BoxHead.svelte';
  import type { Rect } from '../topology/geometry.ts';
  import { registryText, stateText } from '../topology/site-words.ts';
  import SiteName from '../topology/SiteName.svelte';
  import { hrefOf, registryKindOf, syncersAt } from './site-facts.ts';

  const { site, at, size }: { site: FleetSite; at: Rect; size: 'low' | 'large' | 'hub' } = $props();
  const { t } = language;
  const { tone } = $derived(site);
  const [kind, syncers] = $derived([registryKindOf(site), syncersAt(site)] as const);
  const peers = $derived(presentReport(site.managed)?.peers);
  const good = $derived(peers?.filter(({ state }) => state === 'in-sync').length ?? 0);
  const text = $derived.by(() => {
    const count = site.managed?.report?.held ?? 0;
    // That verdict is too long for a box.
    return tone === 'held' && count > 0
      ? t('health.site.text', { kind: 'held', count })
      : stateText(site);
  });
  const tag = $derived.by(() => {
    if (site.isOwn) return t('ui.topology.here');
    return site.managed?.report?.dialsOut === true ? t('ui.topology.dials-out') : undefined;
  });
</script>

<Box {at} {tone} kind={size === 'low' ? 'low' : 'large'} href={hrefOf(site)}>
  {#if size === 'low'}
    <Sign {tone} size={14} />
    <div class="words">
      <div class="row tight medium"><SiteName name={site.name} /><SyncerDots {syncers} /></div>
      <div class="small truncate {site.needsYou ? 'toned medium' : 'quiet'}" title={text}>
        {text}
      </div>
    </div>
  {:else}
    <BoxHead name={site.name} {kind} about={registryText(kind)} {tag} />
    {#if size === 'hub'}
      <div class="part counts">
        <b class="num">
          {peers === undefined ? '–' : `${good} / ${peers.length}`}
        </b>
        <span class="small quiet">{t('ui.fleet.in-sync-with')}</span>
        <b class="row tight num">{syncers.length}<SyncerDots {syncers} /></b>
        <span class="small quiet">{t('ui.topology.column.syncers')}</span>
      </div>
    {/if}
    <div class="part row tight small" class:hub={size === 'hub'}>
      <Sign {tone} size={14} />
      <span class="words toned medium truncate" title={text}>{text}</span>
    </div>
  {/if}
</Box>

<style>
  .words {
    flex: 1;
    min-width: 0;
    line-height: 18px;
  }
  .part {
    flex: none;
    height: 30px;
    padding: 0 var(--space-3);
    border-top: 1px solid color-mix(in srgb, var(--text) 10%, transparent);
  }
  .counts {
    display: grid;
    grid-auto-flow: column;
    grid-template: auto auto / 3fr 2fr;
    align-content: center;
    height: 60px;
  }
  b {
    font: var(--type-heading);
  }
  .hub {
    height: 60px;
  }
  .hub .words {
    max-height: 54px;
    white-space: normal;
  }
</style>
