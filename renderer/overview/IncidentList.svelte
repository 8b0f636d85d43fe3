<!-- The columns of open incidents. Each `li` has a badge, a site, its text in `details`, a time and buttons. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  const { children }: { children: Snippet } = $props();
</script>

<ul>{@render children()}</ul>

<style>
  ul {
    display: grid;
    grid-template-columns: auto fit-content(160px) minmax(0, 1fr) auto auto;
    column-gap: var(--space-4);
    padding: 0;
    list-style: none;
  }
  ul > :global(li) {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
    align-items: start;
    border-top: 1px solid var(--line);
  }
  ul > :global(li > .first) {
    --control: 26px;
    display: flex;
    align-items: center;
    gap: var(--space-2);
    min-height: 35px;
    white-space: nowrap;
  }
  ul > :global(li > b) {
    min-width: 0;
  }
  ul > :global(li > .since),
  ul > :global(li > .actions) {
    justify-content: end;
  }
  ul > :global(li > .actions > .button:first-child) {
    min-width: 88px;
  }
  ul > :global(li > details) {
    padding-block: 7px;
    overflow-wrap: anywhere;
  }
  ul > :global(li > details > summary) {
    display: flex;
    gap: 6px;
    list-style: none;
  }
  ul > :global(li > details > summary svg) {
    color: var(--text-quiet);
    margin-top: var(--space-1);
  }
  ul > :global(li > details[open] summary svg) {
    rotate: 180deg;
  }
  ul > :global(li > details > p) {
    margin-top: var(--space-1);
  }
  @media (width < 900px) {
    ul {
      grid-template-columns: auto minmax(0, 1fr) auto auto;
    }
    ul > :global(li > details) {
      grid-area: 2 / 1 / 3 / -1;
      padding-top: 0;
    }
  }
  @media (width <= 520px) {
    ul {
      display: block;
    }
    ul > :global(li) {
      display: flex;
      flex-wrap: wrap;
      column-gap: var(--space-3);
    }
    ul > :global(li > .first) {
      min-width: 0;
    }
    ul > :global(li > details) {
      flex-basis: 100%;
    }
  }
</style>
