<!-- Every service by site, problems first. The daemon filters, sorts and pages. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { expandCells } from '../../proto/control/compact-matrix.ts';
  import type {
    MatrixRow,
    ServiceMatrix,
    ServiceMatrixRequest,
  } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
  import Choice from '../components/Choice.svelte';
  import EmptyList from '../components/EmptyList.svelte';
  import { loadAllRows, type Progress } from '../components/export-list.ts';
  import ExportMenu from '../components/ExportMenu.svelte';
  import Failed from '../components/Failed.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import Loading from '../components/Loading.svelte';
  import Page from '../components/Page.svelte';
  import { RowPages, type Range } from '../components/table/row-pages.svelte.ts';
  import Segmented from '../components/Segmented.svelte';
  import SiteChoice from '../components/SiteChoice.svelte';
  import { sortingOf } from '../components/table/sorting.ts';
  import { getHost } from '../lib/context.ts';
  import { isRegistryRead, unreadText } from '../lib/counted-here.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { keeping } from '../lib/keep-equal.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { status } from '../lib/status.svelte.ts';
  import { exportColumns } from './cells.ts';
  import CellSign from './CellSign.svelte';
  import { groupsOf } from './matrix-layout.ts';
  import Matrix from './Matrix.svelte';
  import { judgeServices } from './verdict.ts';

  const { t } = language;
  const { daemon } = getHost();
  const views = ['all', 'attention', 'single', 'left-out'] as const;
  const legend = ['home', 'copies', 'left-out', 'kept', 'unknown'] as const;
  /** Few, because each row has a cell for every site, and a filter waits for the first page. */
  const pageSize = 30;
  /** While somebody types, each key brings current rows, and a reload would only delay them. */
  const typingMs = 300;

  let filteredMs = 0;
  let inView = $state.raw<Range>({ from: 0, end: 0 });

  const view = $derived(views.find((name) => name === router.get('view')) ?? 'all');
  const filter = $derived({
    text: router.get('text'),
    app: router.get('app'),
    site: router.get('cluster'),
    view,
    id: '',
    ...sortingOf(),
  });
  const filterKey = $derived(JSON.stringify(filter));
  const rows = new RowPages<MatrixRow, ServiceMatrix>(
    (offset, limit) => load({ ...filter, offset, limit }),
    () => inView,
    pageSize,
  );
  const matrix = $derived(rows.answer);
  const groups = $derived.by(
    keeping(() => groupsOf(filter.sortBy === '' ? (matrix?.groups ?? []) : [])),
  );
  const total = $derived(matrix?.healths.reduce((sum, { count }) => sum + count, 0) ?? 0);
  const apps = $derived.by(keeping(() => [...new Set(['', ...(matrix?.apps ?? []), filter.app])]));

  const isLost = $derived(daemonState.connection.state === 'lost');
  const states = $derived(new Map(status.sites.map((site) => [site.name, site])));
  const sites = $derived.by(keeping(() => matrix?.sites ?? []));
  const healths = $derived(matrix?.healths);
  const verdict = $derived.by(() => {
    if (isLost) return { headline: t('ui.services.unknown'), sentence: '' };
    if (healths === undefined) return { headline: t('ui.page.services'), sentence: '' };
    if (!isRegistryRead()) {
      return { headline: t('ui.services.unknown'), sentence: unreadText() };
    }
    return judgeServices(healths, silentForMs, t);
  });

  function silentForMs(site: string): number | undefined {
    const { kind, sinceMs, cause } = states.get(site) ?? {};
    return kind === 'silent' && !cause && sinceMs !== undefined
      ? clock.daemonMs - sinceMs
      : undefined;
  }

  async function load(request: ServiceMatrixRequest): Promise<ServiceMatrix> {
    return expandCells(await daemon.serviceMatrix({ ...request, compact: true, strict: true }));
  }

  function allRows(progress: Progress): Promise<readonly MatrixRow[]> {
    const asked = filter;
    const loadPage = (offset: number, limit: number) => load({ ...asked, offset, limit });
    return loadAllRows(loadPage, ({ id }) => id, progress);
  }

  $effect(() => {
    dependOn(filterKey);
    filteredMs = performance.now();
    untrack(() => void rows.begin());
  });
  $effect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const reload = (): void => {
      const waitMs = filteredMs + typingMs - performance.now();
      if (waitMs > 0) timer = setTimeout(reload, waitMs);
      else void rows.reload();
    };
    if (daemonState.pulse > 0) untrack(reload);
    return () => clearTimeout(timer);
  });
  $effect(() => {
    if (rows.missing().length > 0) untrack(() => void rows.fill());
  });
</script>

<Page title={t('ui.page.services')} headline={verdict.headline} fill>
  {#snippet sentence()}
    {#if verdict.sentence !== ''}<p>{verdict.sentence}</p>{/if}
  {/snippet}
  {#snippet actions()}
    <ExportMenu name="services" columns={exportColumns(sites, t)} rows={allRows} />
  {/snippet}

  <div class="tools">
    <FilterBox
      value={filter.text}
      label={t('ui.services.filter-short')}
      onchange={(text: string) => router.refine({ text })}
    />
    <Segmented
      label={t('ui.services.show')}
      value={view}
      options={views.map((value) => ({
        value,
        text: t(`ui.services.view.${value}`),
        count: matrix?.views[value],
      }))}
      onchange={(value: string) => router.refine({ view: value === 'all' ? '' : value })}
    />
    <span class="row end">
      {#if filter.site !== ''}<SiteChoice names={sites} />{/if}
      <Choice
        label={t('ui.column.app')}
        value={filter.app}
        options={apps.map((value) => ({ value, text: value || t('ui.services.all-apps') }))}
        onchange={(app: string) => router.refine({ app })}
      />
    </span>
  </div>

  {#if rows.error !== undefined}
    <Failed
      what={t('ui.page.services')}
      error={rows.error}
      shownSinceMs={rows.loadedMs}
      onretry={() => void rows.reload()}
    />
  {/if}
  <div class="columns">
    <div class="stack table">
      {#if matrix === undefined}
        <p class="loading quiet"><Loading text={t('ui.loading.services')} error={rows.error} /></p>
      {:else}
        <Matrix
          {sites}
          {states}
          {groups}
          total={matrix.total}
          {filterKey}
          hasEnvironments={matrix.hasEnvironments}
          rowAt={(index: number) => rows.at(index)}
          onview={(range: Range) => (inView = range)}
        >
          {#snippet empty()}
            <EmptyList list="services" isFiltered={total > 0} text={filter.text} />
          {/snippet}
        </Matrix>
        <footer class="small quiet">
          {#each legend as kind (kind)}
            <span class="row tight"><CellSign {kind} />{t(`ui.services.legend.${kind}`)}</span>
          {/each}
          <span class="end num" role="status">
            {t('ui.services.count', { count: matrix.total, total })}
          </span>
        </footer>
      {/if}
    </div>
  </div>
</Page>

<style>
  .table {
    gap: 0;
    overflow: clip;
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
  }
  .loading {
    padding: var(--space-6) var(--space-4);
  }
  footer {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-1) var(--space-4);
    padding: 10px var(--space-4);
    border-top: 1px solid var(--line);
  }
</style>
