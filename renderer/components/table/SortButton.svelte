<!-- The content of a column's heading, which sorts the list by that column (sorting.ts). -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { sortingOf, toggleSorting } from './sorting.ts';

  interface Props {
    by: string;
    text: string | Snippet;
    /** Its key in the link, for a second list on a page. */
    list?: string;
    /** For a grid that moves the focus itself. */
    tabindex?: number;
  }
  const { by, text, list, tabindex }: Props = $props();
  const order = $derived.by(() => {
    const { sortBy, descending } = sortingOf(list);
    if (sortBy !== by) return null;
    return descending ? 'descending' : 'ascending';
  });

  /** Screen readers expect the order at the heading. */
  function markHeading(button: HTMLElement): void {
    const heading = button.closest('th, [role=columnheader]');
    if (heading !== null) heading.ariaSort = order;
  }
</script>

<button type="button" {tabindex} onclick={() => toggleSorting(by, list)} {@attach markHeading}>
  {#if typeof text === 'string'}{text}{:else}{@render text()}{/if}{#if order !== null}<span
      aria-hidden="true"
    >
      {order === 'ascending' ? '▴' : '▾'}
    </span>{/if}
</button>

<style>
  button {
    padding: 0;
    border: 0;
    background: none;
    color: inherit;
    font: inherit;
    text-align: inherit;
    cursor: pointer;
  }
  button:hover {
    color: var(--text);
  }
  span {
    margin-inline-start: var(--space-1);
  }
</style>
