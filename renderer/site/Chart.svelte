<!-- The delay or the copies of both directions over the last day, as a chart or as a table. -->
<script lang="ts">
  import Table from '@lucide/svelte/icons/table-2';
  import type { SiteHistory } from '../../proto/gen/syncer/control/v1/site_history.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import { formatCount, formatDelay } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { chartPeriod, linesOf } from './chart-data.ts';
  import { formatMoment, stateWord } from './history-words.ts';
  import { marksOf } from '../../proto/status/site-periods.ts';
  import Plot from './Plot.svelte';

  interface Props {
    history: SiteHistory;
    kind: 'delay' | 'copies';
    isOwn: boolean;
    /** Of the inward and the outward line. */
    names: readonly [string, string];
    /** Why there are no values, if it is not the usual reason. */
    empty?: string | undefined;
  }
  const { history, kind, isOwn, names, empty }: Props = $props();
  const { t } = language;
  const figures = {
    delay: ['delayInMs', 'delayOutMs'],
    copies: ['copiesIn', 'copiesOut'],
  } as const;
  let asTable = $state(false);
  const title = $derived(t(kind === 'delay' ? 'ui.column.delay' : 'ui.column.copies'));
  const period = $derived(chartPeriod(history));
  const lines = $derived(linesOf(history, figures[kind], isOwn));
  const marks = $derived(marksOf(history.spans, period));
  const hint = $derived(
    t('ui.site.chart-hint', { kind, hours: (period.toMs - period.fromMs) / 3_600_000 }),
  );
  const isEmpty = $derived([...lines[1], ...lines[2]].every((value) => value === null));

  function valueAt(line: number, index: number): string {
    const value = lines[line + 1]?.[index] ?? null;
    if (value === null) return '–';
    return (kind === 'delay' ? formatDelay : formatCount)(value, language.locale);
  }

  /** The incidents since the sample before. */
  function incidentsAt(index: number): string {
    const [toMs = 0, fromMs = toMs] = [lines[0][index], lines[0][index - 1]];
    const words = marks.filter((mark) => mark.fromMs <= toMs && mark.toMs > fromMs).map(stateWord);
    return [...new Set(words)].join(t('ui.app.list-separator'));
  }
</script>

<Card {title} {hint}>
  {#snippet actions()}
    {#each names as name, line (line)}
      <span class="legend row tight small quiet" title={name}>
        <span class="key" class:outward={line === 1}></span><span class="truncate">{name}</span>
      </span>
    {/each}
    <Button
      kind="quiet"
      size="low"
      icon={Table}
      label={t('ui.site.as-table', { title })}
      pressed={asTable}
      onclick={() => (asTable = !asTable)}
    />
  {/snippet}
  {#if asTable}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="values" role="group" aria-label={t('ui.site.as-table', { title })} tabindex="0">
      <table>
        <thead>
          <tr>
            <th scope="col">{t('ui.site.time')}</th>
            {#each names as name, line (line)}<th scope="col" class="numeric">{name}</th>{/each}
            <th scope="col">{t('ui.site.incident')}</th>
          </tr>
        </thead>
        <tbody>
          {#each [...lines[0].entries()].reverse() as [index, timeMs] (timeMs)}
            <tr>
              <td class="num">{formatMoment(timeMs)}</td>
              <td class="numeric">{valueAt(0, index)}</td>
              <td class="numeric">{valueAt(1, index)}</td>
              <td>{incidentsAt(index)}</td>
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
  {:else if isEmpty}
    <p class="values empty quiet">{empty ?? t('ui.site.no-values', { kind })}</p>
  {:else}
    <Plot
      {lines}
      {period}
      {marks}
      stepped={kind === 'copies'}
      label={t('ui.site.chart', { title, hint })}
    >
      {#snippet tooltip(index: number)}
        <div class="quiet">{formatMoment(lines[0][index] ?? 0)} {incidentsAt(index)}</div>
        {#each names as name, line (line)}
          <div class="row">
            <span class="truncate">{name}</span><b class="num end value">{valueAt(line, index)}</b>
          </div>
        {/each}
      {/snippet}
    </Plot>
  {/if}
</Card>

<style>
  .legend {
    max-width: 130px;
  }
  .key {
    flex: none;
    width: 16px;
    border-top: 2px solid var(--accent);
  }
  .outward {
    border-top: 1.5px dashed var(--text-quiet);
  }
  .values {
    height: 212px;
    overflow: auto;
    outline-offset: -2px;
  }
  .empty {
    display: grid;
    place-items: center;
    padding: var(--space-4);
    text-align: center;
  }
  .value {
    padding-inline-start: var(--space-4);
    white-space: nowrap;
  }
</style>
