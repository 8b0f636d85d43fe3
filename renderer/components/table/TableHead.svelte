<!-- The headings of DataTable.svelte, which lays them out. -->
<script lang="ts" generics="Row">
  import type { Column } from './data-table.ts';
  import SortButton from './SortButton.svelte';

  const { columns }: { columns: readonly Column<Row>[] } = $props();
</script>

<div class="head" role="row" aria-rowindex="1">
  {#each columns as { id, title, numeric } (id)}
    <div role="columnheader" class:numeric><SortButton by={id} text={title} /></div>
  {/each}
</div>

<style>
  .head {
    position: sticky;
    top: 0;
    z-index: 1;
    background: var(--surface);
    color: var(--text-quiet);
    font: var(--type-small);
    font-weight: 500;
  }
  .numeric {
    text-align: end;
  }
</style>
