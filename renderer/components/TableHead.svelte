<!-- The headings of DataTable.svelte, which lays them out. A click sorts by a column, and the next click reverses the order. -->
<script lang="ts" generics="Row">
  import type { Column, Sorting } from './data-table.ts';

  interface Props {
    columns: readonly Column<Row>[];
    sorting: Sorting;
  }
  let { columns, sorting = $bindable() }: Props = $props();
  const order = $derived(sorting.descending ? 'descending' : 'ascending');
  const arrows = { ascending: '▴', descending: '▾' };
</script>

<div class="head" role="row" aria-rowindex="1">
  {#each columns as { id, title, numeric, sortable = true } (id)}
    {@const isSorted = sorting.by === id}
    <div role="columnheader" class:numeric aria-sort={isSorted ? order : undefined}>
      {#if sortable}
        <button
          type="button"
          onclick={() => (sorting = { by: id, descending: isSorted && !sorting.descending })}
        >
          {title}
          <span aria-hidden="true">{isSorted ? arrows[order] : ''}</span>
        </button>
      {:else}
        {title}
      {/if}
    </div>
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
  button {
    padding: 0;
    border: 0;
    background: none;
    color: inherit;
    font-weight: inherit;
    cursor: pointer;
  }
</style>
