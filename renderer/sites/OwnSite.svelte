<!-- This site in the list of sites. “Leave the pool” stops this syncer, so it stands here and with no other site. -->
<script lang="ts">
  import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import KindMark from '../components/KindMark.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import ReplicasCard from '../replicas/ReplicasCard.svelte';
  import LeaveDialog from '../site/LeaveDialog.svelte';
  import SiteFacts from '../site/SiteFacts.svelte';
  import { isOffered } from '../shell/navigation.ts';

  const { current }: { current: State } = $props();
  const { t } = language;
  const name = $derived(current.identity?.cluster ?? '');
  let leaving = $state(false);
</script>

<section class="section" aria-label={t('ui.site.own')}>
  <div class="tools">
    <KindMark kind={current.registry?.kind ?? ''} own />
    <div class="words">
      <div class="row">
        <h2>{name}</h2>
        <span class="tag" data-tone="busy">{t('ui.site.own')}</span>
      </div>
      <div class="small second"><SiteFacts {name} site={undefined} {current} /></div>
    </div>
    {#if isOffered('site')}
      <Button href={formatRoute({ page: 'site', query: { name } })}>{t('ui.site.history')}</Button>
    {/if}
    <Button does="leave" onclick={() => (leaving = true)}>
      {t('ui.clusters.leave')} …
    </Button>
  </div>
  {#if isOffered('replicas')}<ReplicasCard />{/if}
</section>

{#if leaving}<LeaveDialog onclose={() => (leaving = false)} />{/if}

<style>
  section {
    gap: var(--space-3);
    margin-top: var(--space-2);
  }
  .words {
    flex: 1 1 240px;
    min-width: 0;
  }
</style>
