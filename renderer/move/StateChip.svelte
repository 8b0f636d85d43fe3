<!-- The state of a service in a move. None of them is a problem. -->
<script lang="ts">
  import { moveStateText } from '../../proto/text/move-text.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import { language } from '../lib/language.svelte.ts';

  const { state }: { state: string } = $props();
  const word = $derived(moveStateText(state, language.t));
</script>

{#if state === 'moved' || state === 'moving'}
  <StateBadge chip tone={state === 'moved' ? 'good' : 'busy'} {word} />
{:else}
  <StateBadge chip tone={state === 'twice' ? 'busy' : 'off'} {word}>
    {#snippet sign()}
      <svg viewBox="0 0 16 16" width="13" height="13" aria-hidden="true">
        {#if state === 'twice'}
          <circle cx="5.5" cy="8" r="4.5" /><circle cx="10.5" cy="8" r="4.5" />
        {:else}
          <circle cx="8" cy="8" r="6.3" />
        {/if}
      </svg>
    {/snippet}
  </StateBadge>
{/if}

<style>
  circle {
    fill: none;
    stroke: currentColor;
    stroke-width: 1.5;
  }
</style>
