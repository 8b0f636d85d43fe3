<!-- The heading of a topology. The search and the tray lead here with `view=topology`. -->
<script lang="ts">
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';

  const { note = '' }: { note?: string } = $props();
  let title = $state<HTMLElement>();
  $effect(() => {
    if (router.get('view') === 'topology')
      title?.nextElementSibling?.scrollIntoView({ block: 'nearest' });
  });
</script>

<div class="title row" bind:this={title}>
  <h2>{language.t('ui.topology.title')}</h2>
  <span class="small quiet end truncate" title={note}>{note}</span>
</div>

<style>
  .title {
    margin-bottom: calc(var(--space-2) - var(--space-4));
  }
</style>
