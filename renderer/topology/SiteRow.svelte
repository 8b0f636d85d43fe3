<!-- Another site in a low box. A problem replaces its second line. -->
<script lang="ts">
  import ArrowUpFromDot from '@lucide/svelte/icons/arrow-up-from-dot';
  import { hasProblem, type SiteState } from '../../proto/status/site-state.ts';
  import Sign from '../components/Sign.svelte';
  import SyncerDots from '../components/SyncerDots.svelte';
  import { language } from '../lib/language.svelte.ts';
  import Box from './Box.svelte';
  import Delay from './Delay.svelte';
  import type { Rect } from './geometry.ts';
  import { delayText, registryText, siteHref, stateText, summaryText } from './site-words.ts';
  import SiteName from './SiteName.svelte';

  const { site, at, hasDelays }: { site: SiteState; at: Rect; hasDelays: boolean } = $props();
  const { t } = language;
  const text = $derived(stateText(site));
  const dialsOut = $derived(site.peer?.dialsOut === true);
  const about = $derived.by(() => {
    if (!hasDelays) return summaryText(site);
    const registry = registryText(site.peer?.registryKind);
    if (site.relayFor === 0) return registry;
    // The end may be cut.
    return `${t('ui.topology.relay-for', { count: site.relayFor })} · ${registry}`;
  });
  /** Two dashes would only take room from the reason for them. */
  const isIdle = $derived(
    hasProblem(site) && [site.inward, site.outward].every((way) => delayText(way) === '–'),
  );
</script>

<Box {at} kind="low" tone={site.tone} href={siteHref(site.name)}>
  <Sign tone={site.tone} size={14} />
  <div class="words">
    <div class="title row tight">
      <span class="name" class:problem={hasProblem(site)}><SiteName name={site.name} /></span>
      <SyncerDots syncers={site.syncers} />
    </div>
    {#if site.tone === 'good'}
      <div class="row tight">
        <div class="small quiet truncate" title={about}>
          <span class="spoken">{text}</span>
          {about}
        </div>
        {#if dialsOut && hasDelays}
          <span class="row quiet" title={t('ui.topology.dials-out')}>
            <ArrowUpFromDot size={12} /><span class="spoken">{t('health.site.dials-out')}</span>
          </span>
        {/if}
      </div>
    {:else}
      <div class="small medium toned truncate" title={text}>{text}</div>
    {/if}
  </div>
  {#if !hasDelays}
    {#if site.relayFor > 0}<span class="tag">{t('ui.topology.relay')}</span>{:else if dialsOut}<span
        class="tag"
      >
        {t('ui.topology.dials-out')}
      </span>{/if}
  {:else if !isIdle}
    <div class="delays small num">
      <span class="quiet">{t('ui.topology.in')}</span>
      <span class="second"><Delay of={site.inward} /></span>
      <span class="quiet">{t('ui.topology.out')}</span>
      <span class="second"><Delay of={site.outward} /></span>
    </div>
  {/if}
</Box>

<style>
  .words {
    flex: 1;
    min-width: 0;
  }
  .title {
    line-height: 18px;
  }
  .name {
    min-width: 0;
    overflow: hidden;
    color: var(--text-second);
    font-weight: 500;
  }
  .problem {
    color: var(--text);
    font-weight: 600;
  }
  .delays {
    display: grid;
    grid-template-columns: auto minmax(44px, auto);
    gap: 1px 6px;
    text-align: end;
  }
</style>
