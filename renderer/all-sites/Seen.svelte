<!-- When a site was last heard. -->
<script lang="ts">
  import Time from '../components/Time.svelte';
  import { language } from '../lib/language.svelte.ts';

  const { at }: { at: 'now' | number | undefined } = $props();
</script>

{#if at === undefined}–{:else if at === 'now'}<span class="quiet">
    {language.t('ui.fleet.now')}
  </span>{:else}<Time timeMs={at} as="age" brief />{/if}
