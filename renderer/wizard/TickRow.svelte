<!-- One step of a list that is ticked off, with what was found. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Sign from '../components/Sign.svelte';
  import type { Tone } from '../components/tone.ts';
  import { toneLabel } from './tone-label.ts';

  interface Props {
    id: string;
    title: string;
    tone: Tone;
    text: string;
    remedy?: string;
    children?: Snippet;
  }
  const { id, title, tone, text, remedy = '', children }: Props = $props();
</script>

<li class="row" data-tick={id} data-tone={tone}>
  <Sign {tone} size={18} />
  <div class="words">
    <h2 class="medium">
      {title}<span class="spoken">: {toneLabel(tone)}</span>
    </h2>
    <p class="small" class:quiet={remedy === ''} class:toned={remedy !== ''}>{text}</p>
    {#if remedy !== ''}<p class="small second">{remedy}</p>{/if}
  </div>
  {@render children?.()}
</li>

<style>
  li {
    gap: var(--space-3);
    min-height: 56px;
    padding: var(--space-2) var(--space-4);
  }
  li:not(:first-child) {
    border-top: 1px solid var(--line);
  }
  .words {
    flex: 1;
    min-width: 0;
  }
  h2 {
    font: var(--type-body);
    font-weight: 500;
  }
</style>
