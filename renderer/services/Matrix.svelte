<!-- Services by site. Only the rows and columns in view are in the document, and the names stay while it scrolls sideways. -->
<script lang="ts">
  import { tick, untrack, type Snippet } from 'svelte';
  import type { MatrixRow } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
  import type { SiteState } from '../../proto/status/site-state.ts';
  import Name from '../components/Name.svelte';
  import type { Range } from '../components/table/row-pages.svelte.ts';
  import SortButton from '../components/table/SortButton.svelte';
  import { toggleSorting } from '../components/table/sorting.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { formatCount } from '../lib/format.ts';
  import { keeping } from '../lib/keep-equal.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { serviceRoute } from '../service/service-route.ts';
  import Cell from './Cell.svelte';
  import { cellAt, siteColumn } from './cells.ts';
  import FoundHere from './FoundHere.svelte';
  import {
    fixedColumns,
    groupHeight,
    headHeight,
    rowHeight,
    headingsBefore,
    indexesOf,
    moved,
    rowTop,
    rowsInView,
    sitesInView,
    widthsOf,
    within,
    type Group,
    type Position,
  } from './matrix-layout.ts';
  import SiteHeading from './SiteHeading.svelte';

  interface Props {
    /** This site first. */
    sites: readonly string[];
    states: ReadonlyMap<string, SiteState>;
    total: number;
    /** Empty while it is sorted by a column. */
    groups: readonly Group[];
    hasEnvironments: boolean;
    /** `undefined` while the row is loading. */
    rowAt: (index: number) => MatrixRow | undefined;
    /** When it changes, the matrix starts at its top. */
    filterKey: string;
    onview: (rows: Range) => void;
    empty: Snippet;
  }
  const { sites, states, total, groups, hasEnvironments, rowAt, filterKey, onview, empty }: Props =
    $props();
  const { t } = language;
  const headings = [
    { by: 'service', title: 'ui.column.service' },
    { by: 'found', title: 'ui.services.found-here' },
    { by: 'homes', title: 'ui.services.homes' },
  ] as const;

  let viewport = $state<HTMLElement>();
  let [top, left, width, height] = $state([0, 0, 0, 0]);
  let wanted = $state.raw<Position>({ row: 0, column: 0 });

  const last = $derived({ row: total - 1, column: fixedColumns + sites.length - 1 });
  // Each cell depends on these, so they must only change when their values do.
  const focus = $derived.by(keeping(() => within(wanted, last)));
  const widths = $derived(widthsOf(width, sites.length));
  const range = $derived.by(keeping(() => rowsInView(top, height, total)));
  const siteColumns = $derived.by(
    keeping(() => {
      const inView = sitesInView(left, width, widths, sites.length);
      return indexesOf(inView, focus.column - fixedColumns).map((site) => site + fixedColumns);
    }),
  );
  const siteAt = (column: number): string => sites[column - fixedColumns] ?? '';
  const tabindexOf = (row: number, column: number): number =>
    focus.row === row && focus.column === column ? 0 : -1;

  $effect(() => onview(range));
  $effect(() => {
    dependOn(filterKey);
    untrack(() => {
      if (viewport !== undefined && top !== 0) viewport.scrollTop = 0;
      // A heading that has just sorted the matrix keeps the focus.
      if (wanted.row >= 0) wanted = { row: 0, column: 0 };
    });
  });

  function activate(position: Position): void {
    wanted = position;
    const site = siteAt(position.column);
    const row = position.row < 0 ? undefined : rowAt(position.row);
    if (position.row < 0 && site !== '') router.go('site', { name: site });
    else if (row !== undefined) router.go('service', serviceRoute(row, site).query);
  }

  async function press(event: KeyboardEvent): Promise<void> {
    if (event.altKey || event.metaKey) return;
    if (event.key === 'Enter' || event.key === ' ') {
      event.preventDefault();
      if (focus.row >= 0) activate(focus);
      else toggleSorting(headings[focus.column]?.by ?? siteColumn(siteAt(focus.column)));
      return;
    }
    const target = moved(focus, event, last);
    if (target === undefined) return;
    event.preventDefault();
    wanted = target;
    await tick();
    const cell = viewport?.querySelector<HTMLElement>('[tabindex="0"]');
    cell?.focus({ preventScroll: true });
    cell?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  }

  function click({ target }: MouseEvent): void {
    const cell = (target as HTMLElement).closest<HTMLElement>('[aria-colindex]');
    // Selecting a name to copy it must not open anything.
    if (cell === null || getSelection()?.isCollapsed === false) return;
    const row = Number(cell.parentElement?.dataset.index ?? -1);
    const position = { row, column: Number(cell.ariaColIndex) - 1 };
    // The name in a heading sorts, and the line below it opens the site.
    if ((target as HTMLElement).closest('button') === null) activate(position);
    else wanted = position;
  }
</script>

{#snippet name(row: MatrixRow)}
  <span class="name" title={row.id.split('|').filter(Boolean).join(' / ')}>
    <span class="medium"><Name text={row.name} /></span>
    <span class="small quiet">{row.app} {hasEnvironments ? row.environment : ''}</span>
  </span>
{/snippet}

{#snippet homes(names: readonly string[])}
  {#if widths.namesHomes && names.length > 0}
    <span
      class={['small truncate', names.length === 1 ? 'medium' : 'quiet']}
      title={names.join(', ')}
    >
      {names[0]}
    </span>
    {#if names.length > 1}<span class="small num quiet">+{names.length - 1}</span>{/if}
  {:else}
    <span class={['small num', names.length === 1 ? 'medium' : 'quiet']} title={names.join(', ')}>
      {names.length === 1 ? t('ui.services.only-one') : formatCount(names.length, language.locale)}
    </span>
  {/if}
{/snippet}

<div
  class="matrix"
  class:scrolled={left > 0}
  style:--columns={widths.template}
  style:scroll-padding={`${headHeight + groupHeight}px 0 0 ${widths.name}px`}
  bind:this={viewport}
  bind:clientWidth={width}
  bind:clientHeight={height}
  onscroll={({ currentTarget }) => {
    ({ scrollTop: top, scrollLeft: left } = currentTarget);
  }}
>
  <div
    role="grid"
    tabindex="-1"
    aria-label={t('ui.page.services')}
    aria-rowcount={1 + total + groups.length}
    aria-colcount={last.column + 1}
    style:width={`${widths.total}px`}
    style:height={`${headHeight + total * rowHeight + groups.length * groupHeight}px`}
    onkeydown={(event) => void press(event)}
    onclick={click}
  >
    <div class="head small quiet" role="row" aria-rowindex="1" style:height={`${headHeight}px`}>
      {#each [...headings.keys(), ...siteColumns] as column (column)}
        {@const [heading, site] = [headings[column], siteAt(column)]}
        <div
          role="columnheader"
          class:site={heading === undefined}
          aria-colindex={column + 1}
          tabindex={tabindexOf(-1, column)}
          style:grid-column={column + 1}
        >
          {#if heading === undefined}
            <SiteHeading name={site} isOwn={site === sites[0]} state={states.get(site)} />
          {:else}
            <span class="medium">
              <SortButton by={heading.by} text={t(heading.title)} tabindex={-1} />
            </span>
          {/if}
        </div>
      {/each}
    </div>
    {#each indexesOf(range, focus.row) as index (index)}
      {@const row = rowAt(index)}
      <!-- The cells of sites do not depend on `row`: after a new filter, most of them stay as they are. -->
      {@const cells = row?.cells}
      {@const group = groups.find(({ first }) => first === index)}
      {@const rowIndex = 2 + index + headingsBefore(index, groups)}
      {@const y = headHeight + rowTop(index, groups)}
      {#if group !== undefined}
        <div
          class="group"
          role="row"
          aria-rowindex={rowIndex - 1}
          style:top={`${y - groupHeight}px`}
          style:height={`${groupHeight}px`}
        >
          <div class="small" role="gridcell" aria-colspan={last.column + 1}>
            <span class="medium">{t(`ui.services.group.${group.name}`)}</span>
            <span class="quiet num">{formatCount(group.count, language.locale)}</span>
          </div>
        </div>
      {/if}
      <div
        class="service"
        role="row"
        aria-rowindex={rowIndex}
        aria-busy={row === undefined}
        data-index={index}
        style:top={`${y}px`}
        style:height={`${rowHeight}px`}
      >
        <div role="rowheader" aria-colindex="1" tabindex={tabindexOf(index, 0)}>
          {#if row !== undefined}{@render name(row)}{/if}
        </div>
        <div role="gridcell" aria-colindex="2" tabindex={tabindexOf(index, 1)}>
          {#if row !== undefined}<FoundHere {row} />{/if}
        </div>
        <div role="gridcell" aria-colindex="3" tabindex={tabindexOf(index, 2)}>
          {#if row !== undefined}{@render homes(row.homes)}{/if}
        </div>
        {#each siteColumns as column (column)}
          {@const site = siteAt(column)}
          <div
            role="gridcell"
            class="site"
            aria-colindex={column + 1}
            tabindex={tabindexOf(index, column)}
            style:grid-column={column + 1}
          >
            {#if cells !== undefined}
              <Cell cell={cellAt({ cells }, site)} />
            {/if}
          </div>
        {/each}
      </div>
    {/each}
  </div>
  {#if total === 0}<div class="empty">{@render empty()}</div>{/if}
</div>

<style>
  .matrix {
    flex: 1;
    min-height: 160px;
    overflow: auto;
    contain: strict;
  }
  @media print {
    .matrix {
      min-height: 80vh;
    }
  }
  [role='grid'] {
    position: relative;
    outline: none;
  }
  [role='row'] {
    position: absolute;
    inset-inline: 0;
    display: grid;
    /* A fixed height spares measuring each cell. */
    grid-template: 100% / var(--columns);
    border-bottom: 1px solid var(--line);
    background: var(--surface);
  }
  [role='row'] > div {
    display: flex;
    grid-row: 1;
    align-items: center;
    gap: 6px;
    min-width: 0;
    white-space: nowrap;
    outline-offset: -2px;
  }
  /* With `hidden`, each of them could be scrolled, and the browser would keep a layer for it. */
  [role='row'] > div,
  [role='row'] :global(.truncate),
  .name {
    overflow: clip;
  }
  [role='row'] > :first-child {
    padding-inline: var(--space-4) var(--space-2);
    background: inherit;
  }
  /* The browser draws each sticky cell on a layer of its own, so names only stick when scrolling is possible soon. */
  .matrix:is(.scrolled, :hover) [role='row'] > :first-child {
    position: sticky;
    inset-inline-start: 0;
    z-index: 1;
  }
  .scrolled [aria-colindex='1'] {
    border-inline-end: 1px solid var(--line-box);
  }
  .site {
    padding: 0 5px;
    border-inline-start: 1px solid var(--line);
  }
  .service,
  .head > .site {
    cursor: pointer;
  }
  .service:hover,
  .service:focus-within {
    background: var(--surface-sunken);
  }
  /* An app that does not fit wraps out of sight, so that it takes no room from the name. */
  .name {
    flex: 1;
    min-width: 0;
    height: 1lh;
    white-space: normal;
    word-spacing: 2px;
  }
  .name > span {
    white-space: nowrap;
  }
  [role='row'].head {
    position: sticky;
    top: 0;
    z-index: 2;
  }
  .head > [aria-colindex='2'] {
    padding-inline-start: 6px;
  }
  [role='row'].head > .site {
    flex-direction: column;
    align-items: stretch;
    justify-content: center;
    gap: 0;
    padding-inline: 12px 2px;
  }
  [role='row'].group {
    background: var(--surface-sunken);
  }
  .empty {
    position: sticky;
    inset-inline-start: 0;
    display: grid;
    justify-items: start;
    gap: var(--space-3);
    padding: var(--space-6) var(--space-4);
  }
</style>
