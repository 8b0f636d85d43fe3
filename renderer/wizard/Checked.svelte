<!-- What a live check found: a shape, a sentence, and details or a remedy below it. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import type { Tone } from '../components/tone.ts';
  import { toneLabel } from './tone-label.ts';

  interface Props {
    tone: Tone;
    text: string;
    remedy?: string;
    children?: Snippet;
  }
  const { tone, text, remedy = '', children }: Props = $props();
</script>

<div class="checked">
  <span class="sign"><StateBadge {tone} word={toneLabel(tone)} compact /></span>
  <div class="words">
    <p class="medium">{text}</p>
    {#if remedy !== ''}<p class="small quiet">{remedy}</p>{/if}
    {#if children}{@render children()}{/if}
  </div>
</div>

<style>
  .checked {
    display: flex;
    align-items: start;
    gap: 7px;
  }
  .sign {
    display: flex;
    align-items: center;
    height: 20px;
  }
  .words {
    display: grid;
    justify-items: start;
    gap: 2px;
    min-width: 0;
  }
</style>
