<!--
  A table of any length. Only the rows in view are in the document, and `load` fetches them page by page,
  so that 150,000 rows cost no more than fifty. The daemon sorts and filters.
-->
<script lang="ts" generics="Row">
  import { dependOn } from '../../lib/depend-on.ts';
  import { onDestroy, untrack } from 'svelte';
  import type { Snippet } from 'svelte';
  import { copyRows } from './copy-rows.ts';
  import {
    filledSlots,
    fittingColumns,
    neededWidths,
    textMeasure,
    type Column,
    type RowPage,
    type Slot,
  } from './data-table.ts';
  import Failed from '../Failed.svelte';
  import Loading from '../Loading.svelte';
  import { RowPages, type Range } from './row-pages.svelte.ts';
  import TableHead from './TableHead.svelte';

  const rowHeight = 33;
  /** Rows kept drawn on both sides of the view, so that quick scrolling shows no gap. */
  const beyondView = 12;
  /** Rows loaded ahead during scrolling, about as many as pass until the answer arrives. */
  const ahead = 100;
  /** How long after scrolling the rows are put back in order in the document. */
  const stillMs = 200;

  interface Props {
    label: string;
    columns: readonly Column<Row>[];
    keyOf: (row: Row) => string;
    /** Returns a page in the order of the link; called again for the pages in view whenever `version` changes. */
    load: (offset: number, limit: number) => Promise<RowPage<Row>>;
    /** Changes with filter and order (then the table starts at its top) … */
    filterKey: string;
    /** … and with the data (then it stays where it is). */
    version: number;
    selected?: string | undefined;
    onselect?: (row: Row) => void;
    empty: Snippet;
    loading: string;
    /** Undefined while nothing is known of the list. */
    onanswer?: (answer: RowPage<Row> | undefined) => void;
  }
  const {
    label,
    columns: all,
    keyOf,
    load,
    filterKey,
    version,
    selected,
    onselect,
    empty,
    loading,
    onanswer,
  }: Props = $props();

  let scrollTop = $state(0);
  let height = $state(400);
  let width = $state(innerWidth);
  let viewport = $state<HTMLDivElement>();
  let grid = $state<HTMLDivElement>();
  let focused = $state(0);
  const rows = new RowPages<Row>(
    async (offset, limit) => load(offset, limit),
    (): Range => {
      const beyond = scrollTop === 0 ? 0 : ahead;
      const end = Math.min(rows.total ?? 0, first + slotCount + beyond);
      return { from: Math.max(0, first - beyond), end };
    },
  );
  const total = $derived(rows.total);
  const measure = textMeasure();
  let widest: Readonly<Record<string, number>> = {};
  const needed = $derived.by(() => {
    widest = neededWidths(all, rows.firstPage, widest, measure);
    return widest;
  });
  const columns = $derived(fittingColumns(all, width, needed));

  /**
   * The number of row elements. They are reused: scrolling only changes their texts, and creates, moves or
   * removes no element.
   */
  const slotCount = $derived(
    Math.min(total ?? 0, Math.ceil(height / rowHeight) + 1 + 2 * beyondView),
  );
  const first = $derived(
    Math.max(0, Math.min(Math.floor(scrollTop / rowHeight) - beyondView, (total ?? 0) - slotCount)),
  );
  /** The element that comes first in the document. */
  let foremost = $state(0);
  let slots: readonly Slot<Row>[] = [];
  const visible = $derived.by(() => {
    slots = filledSlots(slots, first, slotCount, (index) => rows.at(index));
    return [...slots.slice(foremost), ...slots.slice(0, foremost)];
  });
  /** The row that the Tab key reaches: the last focused one if it is still in the document. */
  const tabbed = $derived(
    focused >= first && focused < first + slotCount
      ? focused
      : Math.min(first + beyondView, first + slotCount - 1),
  );
  const template = $derived(
    columns
      .map(
        ({ id, min, sizedBy }) =>
          `minmax(${min}px, ${sizedBy === undefined ? 0 : (needed[id] ?? min)}fr)`,
      )
      .join(' '),
  );
  const leastWidth = $derived(columns.reduce((sum, { min }) => sum + min, 0));

  // A new filter or order starts at the top.
  $effect(() => {
    dependOn(filterKey);
    untrack(restart);
  });

  $effect(() => {
    onanswer?.(rows.answer);
  });

  // Newer data for the rows in view.
  $effect(() => {
    if (version === 0) return;
    untrack(() => void rows.reload());
  });

  // Rows that have been scrolled to and are not here yet.
  $effect(() => {
    if (rows.missing().length > 0) untrack(() => void rows.fill());
  });

  function restart(): void {
    // Setting `scrollTop` forces a layout of the whole table, so it is skipped at the top.
    if (viewport !== undefined && scrollTop !== 0) viewport.scrollTop = 0;
    focused = 0;
    void rows.begin();
  }

  let still: ReturnType<typeof setTimeout> | undefined;
  onDestroy(() => clearTimeout(still));

  /** Moves the focus to the table when its row leaves the view, so that the arrow keys still work. */
  function scroll(element: HTMLElement): void {
    scrollTop = element.scrollTop;
    clearTimeout(still);
    still = setTimeout(putInOrder, stillMs);
    const isGone = focused < first || focused >= first + slotCount;
    if (isGone && isRowFocused()) grid?.focus({ preventScroll: true });
  }

  /** Puts the rows back in order in the document, for screen readers. */
  function putInOrder(): void {
    if (!isRowFocused()) foremost = slotCount === 0 ? 0 : first % slotCount;
  }

  function isRowFocused(): boolean {
    const row = document.activeElement?.closest('[data-index]') ?? null;
    return row !== null && grid?.contains(row) === true;
  }

  function move(event: KeyboardEvent): void {
    const step = { ArrowDown: 1, ArrowUp: -1, PageDown: 20, PageUp: -20, Home: -1e9, End: 1e9 }[
      event.key
    ];
    if (step === undefined || total === undefined || total === 0) return;
    event.preventDefault();
    focused = Math.min(total - 1, Math.max(0, focused + step));
    const top = focused * rowHeight;
    const element = viewport;
    if (element === undefined) return;
    if (top < element.scrollTop) element.scrollTop = top;
    if (top + rowHeight > element.scrollTop + height - rowHeight) {
      element.scrollTop = top - height + 2 * rowHeight;
    }
    const row = `[data-index="${focused}"]`;
    requestAnimationFrame(() => element.querySelector<HTMLElement>(row)?.focus());
  }
</script>

{#if rows.error !== undefined}
  <Failed
    what={label}
    error={rows.error}
    shownSinceMs={rows.loadedMs}
    onretry={() => void rows.reload()}
  />
{/if}
<div
  class="table"
  role="presentation"
  style:--columns={template}
  style:--row={`${rowHeight}px`}
  style:--least={`${leastWidth}px`}
  bind:this={viewport}
  bind:clientHeight={height}
  bind:clientWidth={width}
  onscroll={(event) => scroll(event.currentTarget)}
  onkeydown={move}
  oncopy={(event) => copyRows(event, total)}
>
  <div
    class="grid"
    role="grid"
    tabindex="-1"
    bind:this={grid}
    aria-label={label}
    aria-rowcount={total === undefined ? -1 : total + 1}
    aria-busy={total === undefined && rows.error === undefined}
  >
    <TableHead {columns} />
    {#if total !== undefined && total > 0}
      <div class="body" role="rowgroup" style:height={`${total * rowHeight}px`}>
        {#each visible as { slot, index, row, isHere } (slot)}
          <div
            class="line"
            class:absent={!isHere}
            role="row"
            aria-busy={!isHere}
            aria-rowindex={index + 2}
            aria-selected={isHere && row !== undefined && keyOf(row) === selected}
            data-index={index}
            tabindex={index === tabbed ? 0 : -1}
            style:transform={`translateY(${index * rowHeight}px)`}
            onclick={() => {
              // Selecting text to copy it must not open the row.
              if (getSelection()?.isCollapsed === false) return;
              focused = index;
              if (isHere && row !== undefined) onselect?.(row);
            }}
            onkeydown={(event) => {
              if (event.key === 'Enter' && isHere && row !== undefined) onselect?.(row);
            }}
          >
            {#if row !== undefined}
              {#each columns as column (column.id)}
                {@const whole = column.whole?.(row)}
                <div
                  role="gridcell"
                  class:numeric={column.numeric}
                  title={whole}
                  aria-label={whole}
                >
                  {@render column.cell(row)}
                </div>
              {/each}
            {:else}
              <div role="gridcell"></div>
            {/if}
          </div>
        {/each}
      </div>
    {/if}
  </div>
  {#if total === undefined}
    <p class="empty quiet"><Loading text={loading} error={rows.error} /></p>
  {:else if total === 0}
    <div class="empty">{@render empty()}</div>
  {/if}
</div>

<style>
  .table {
    position: relative;
    flex: 1;
    min-height: 160px;
    overflow: auto;
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
    contain: strict;
  }
  @media print {
    .table {
      height: 90vh;
    }
  }
  .grid {
    min-width: var(--least);
  }
  /* Has the focus only while the focused row is out of view. An outline would be invisible then. */
  .grid:focus-visible {
    outline: none;
  }
  .table:has(> .grid:focus-visible) {
    outline: 2px solid var(--accent);
  }
  .grid :global([role='row']) {
    display: grid;
    grid-template-columns: var(--columns);
    align-items: center;
    height: var(--row);
    border-bottom: 1px solid var(--line);
  }
  .body {
    position: relative;
  }
  .body .line {
    position: absolute;
    inset-inline: 0;
    top: 0;
    cursor: pointer;
    /* A change of text does not affect the layout of other elements. */
    contain: strict;
  }
  .absent::before {
    position: absolute;
    inset-inline-start: var(--space-3);
    color: var(--text-quiet);
    content: '…';
  }
  .absent > div {
    visibility: hidden;
  }
  .body .line:hover {
    background: var(--surface-sunken);
  }
  .body .line[aria-selected='true'] {
    background: var(--accent-soft);
  }
  .body .line:focus-visible {
    outline-offset: -2px;
  }
  .grid :global([role='row'] > div) {
    overflow: hidden;
    padding: 0 var(--space-2);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .grid :global([role='row'] > div:first-child) {
    padding-inline-start: var(--space-4);
  }
  .numeric {
    text-align: end;
  }
  .empty {
    display: grid;
    justify-items: start;
    gap: var(--space-3);
    padding: var(--space-6) var(--space-4);
  }
</style>
