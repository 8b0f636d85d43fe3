<!-- A state as shape, word and colour. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Sign from './Sign.svelte';
  import type { Tone } from './tone.ts';

  interface Props {
    tone: Tone;
    word: string;
    /** On a tinted ground. */
    chip?: boolean;
    /** Only shows the shape. Screen readers still read the word. */
    compact?: boolean;
    /** Shows the word of a good state without colour, so that problems stand out in a list. */
    calm?: boolean;
    /** Replaces the shape of the tone. */
    sign?: Snippet;
  }
  const { tone, word, chip = false, compact = false, calm = false, sign }: Props = $props();
</script>

<span class="badge" class:chip class:calm data-tone={tone} title={compact ? word : undefined}>
  {#if sign}{@render sign()}{:else}<Sign {tone} />{/if}
  <span class:spoken={compact}>{word}</span>
</span>

<style>
  .badge {
    position: relative;
    display: inline-flex;
    /* The word stands on the line of its neighbours, the shape beside its middle. */
    align-items: baseline;
    gap: 6px;
    color: var(--tone);
    font-weight: 500;
    white-space: nowrap;
  }
  .badge > :global(svg) {
    align-self: center;
  }
  .calm[data-tone='good'] {
    color: inherit;
    font-weight: inherit;
  }
  .chip {
    gap: 5px;
    padding: 3px var(--space-2) 3px 6px;
    border-radius: var(--radius-small);
    background: var(--tone-soft);
    font: var(--type-small);
    font-weight: 500;
  }
</style>
