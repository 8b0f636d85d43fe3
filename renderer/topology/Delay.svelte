<!-- The delay of one direction. An old one is in brackets where the picture has no room for its age. -->
<script lang="ts">
  import type { Direction } from '../../proto/status/site-state.ts';
  import { ageText, delayText } from './site-words.ts';

  const { of, withAge = false }: { of: Direction; withAge?: boolean } = $props();
  const age = $derived(of.lastDelay && ageText(of.lastDelay.atMs));
</script>

{#if age === undefined}
  {delayText(of)}
{:else if withAge}
  {delayText(of)} <span class="small quiet">{age}</span>
{:else}
  <span class="quiet" title={age}>({delayText(of)})<span class="spoken">{age}</span></span>
{/if}
