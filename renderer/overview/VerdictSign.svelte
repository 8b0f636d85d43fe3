<!-- The large sign before the headline. -->
<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import Download from '@lucide/svelte/icons/download';
  import type { Icon } from '../components/icon.ts';
  import Sign from '../components/Sign.svelte';
  import type { Tone } from '../components/tone.ts';

  const { tone, icon: Shape }: { tone: Tone; icon?: Icon | undefined } = $props();
</script>

<span data-tone={tone}>
  {#if Shape}
    <Shape size={22} strokeWidth={2.2} />
  {:else if tone === 'good'}
    <Check size={24} strokeWidth={2.4} />
  {:else if tone === 'held'}
    <Download size={22} />
  {:else}<Sign {tone} size={22} />{/if}
</span>

<style>
  span {
    display: grid;
    flex: none;
    place-items: center;
    width: 44px;
    height: 44px;
    border-radius: 50%;
    background: var(--tone-soft);
    color: var(--tone);
  }
</style>
