<!-- Something that the reader should know, with what to do about it. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { reveal } from '../lib/reveal.ts';
  import StateBadge from './StateBadge.svelte';
  import type { Tone } from './tone.ts';

  interface Props {
    tone: Tone;
    /** The tone as a word, for those who do not see it. */
    word: string;
    text: string;
    remedy?: string;
    actions?: Snippet;
    children?: Snippet;
  }
  const { tone, word, text, remedy = '', actions, children }: Props = $props();

  /** The content of a dialog scrolls, and its buttons stay. */
  function revealInDialog(notice: Element): void {
    if (tone === 'bad' && notice.closest('dialog') !== null) reveal(notice);
  }
</script>

<div
  class="notice"
  data-tone={tone}
  role={tone === 'bad' ? 'alert' : 'status'}
  {@attach revealInDialog}
>
  <span class="sign"><StateBadge {tone} {word} compact /></span>
  <div class="words">
    <p class="medium">{text}</p>
    {#if remedy !== ''}<p class="second">{remedy}</p>{/if}
    {#if children}{@render children()}{/if}
  </div>
  {#if actions}<div class="tools">{@render actions()}</div>{/if}
</div>

<style>
  .notice {
    display: flex;
    flex: none;
    flex-wrap: wrap;
    align-items: start;
    gap: var(--space-1) var(--space-2);
    padding: var(--space-1) var(--space-1) var(--space-1) var(--space-3);
    border: 1px solid var(--tone-line);
    border-radius: var(--radius-large);
    background: var(--tone-soft);
  }
  /* What is well is quiet. */
  .notice[data-tone='good'] {
    border-color: var(--line);
    background: var(--surface-sunken);
  }
  .sign {
    display: flex;
    align-items: center;
    height: var(--control);
  }
  .words {
    flex: 1 1 220px;
    min-width: 0;
    padding: 5px var(--space-2) 5px 0;
    overflow-wrap: anywhere;
  }
</style>
