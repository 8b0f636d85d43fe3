<!-- Another site in a large box. Its delays stand on its line. -->
<script lang="ts">
  import { hasProblem, type SiteState } from '../../proto/status/site-state.ts';
  import Sign from '../components/Sign.svelte';
  import SyncerDots from '../components/SyncerDots.svelte';
  import { goSites } from '../lib/go-sites.ts';
  import { language } from '../lib/language.svelte.ts';
  import Box from './Box.svelte';
  import BoxHead from './BoxHead.svelte';
  import type { Rect } from './geometry.ts';
  import { siteHref, stateText, summaryText } from './site-words.ts';

  const { site, at }: { site: SiteState; at: Rect } = $props();
  const { t } = language;
  const text = $derived(stateText(site));
  const tag = $derived.by(() => {
    if (goSites().includes(site.name)) return t('ui.site.go');
    if (site.relayFor > 0) return t('ui.topology.relay');
    return site.peer?.dialsOut === true ? t('ui.topology.dials-out') : undefined;
  });
</script>

<Box {at} tone={site.tone} href={siteHref(site.name)}>
  <BoxHead name={site.name} kind={site.peer?.registryKind ?? ''} about={summaryText(site)} {tag} />
  <div class="foot row tight small" class:problem={hasProblem(site)}>
    <Sign tone={site.tone} />
    <span class="state toned medium truncate" title={text}>{text}</span>
    {#if site.tone === 'good' && site.syncers.length > 0}
      <span class="quiet" aria-hidden="true">
        {t('ui.topology.syncers', { count: site.syncers.length })}
      </span>
    {/if}
    <SyncerDots syncers={site.syncers} />
  </div>
</Box>

<style>
  .foot {
    flex: none;
    height: 30px;
    padding: 0 var(--space-3);
    border-top: 1px solid var(--line);
  }
  .problem {
    border-color: var(--tone-line);
  }
  .state {
    flex: 1;
  }
</style>
