<!-- What consumers at this site find of a service. A service that is well gets no sign. -->
<script lang="ts">
  import { foundText, healthTone } from '../../proto/control/service-health.ts';
  import type { ServiceState } from '../../proto/gen/syncer/control/v1/control.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import { language } from '../lib/language.svelte.ts';

  const { row }: { row: ServiceState } = $props();
  const tone = $derived(healthTone(row.health));
  const text = $derived(foundText(row, language.t));
</script>

{#if tone === 'good' || tone === 'off'}
  <span class="truncate small second num" title={text}>{text}</span>
{:else}
  <span class="problem" title={text}><StateBadge {tone} word={text} chip /></span>
{/if}

<style>
  .num {
    padding-inline-start: 6px;
  }
  .problem {
    display: inline-flex;
    min-width: 0;
    padding-inline-end: var(--space-1);
  }
  /* A column of the matrix is narrow. */
  .problem :global(span) {
    min-width: 0;
    overflow: clip;
    text-overflow: ellipsis;
  }
</style>
