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
  <StateBadge {tone} word={text} chip />
{/if}

<style>
  span {
    padding-inline-start: 6px;
  }
</style>
