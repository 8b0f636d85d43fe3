<!-- A bordered section. Tables and rows reach its edges unless it is `padded`. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    title?: string;
    /** Follows the title in small type. */
    hint?: string;
    /** At the end of the header. */
    actions?: Snippet;
    /** Draws a line below the header. */
    divided?: boolean;
    padded?: boolean;
    footer?: Snippet | undefined;
    children: Snippet;
  }
  const {
    title,
    hint,
    actions,
    divided = false,
    padded = false,
    footer,
    children,
  }: Props = $props();
  const id = $props.id();
</script>

<section class="card" aria-labelledby={title === undefined ? undefined : id}>
  {#if title !== undefined}
    <header class:divided>
      <div class="title">
        <h2 {id}>{title}</h2>
        {#if hint !== undefined}<span class="small quiet">{hint}</span>{/if}
      </div>
      {#if actions}<div class="row end">{@render actions()}</div>{/if}
    </header>
  {/if}
  {#if padded}<div class="padded">{@render children()}</div>{:else}{@render children()}{/if}
  {#if footer}<footer class="small quiet">{@render footer()}</footer>{/if}
</section>

<style>
  .card {
    --cell-inset: var(--space-4);
    display: flex;
    flex-direction: column;
    min-width: 0;
    /* Unlike `hidden`, this neither scrolls nor lets the card shrink below its content. */
    overflow: clip;
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
    background: var(--surface);
  }
  header,
  footer {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-1) var(--space-4);
    padding: var(--space-1) var(--space-4);
  }
  header {
    min-height: 40px;
  }
  .divided {
    border-bottom: 1px solid var(--line);
  }
  .title {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 var(--space-2);
  }
  .padded {
    display: flex;
    flex-direction: column;
    gap: var(--space-3);
    padding: var(--space-4);
  }
  header:not(.divided) + .padded {
    padding-top: 0;
  }
  footer {
    min-height: 36px;
    margin-top: auto;
    border-top: 1px solid var(--line);
  }
</style>
