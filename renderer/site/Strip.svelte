<!-- The states of a site over a day or a month, one cell per period, with the share of the time connected. -->
<script lang="ts">
  import type { SiteHistory } from '../../proto/gen/syncer/control/v1/site_history.ts';
  import { formatBriefly } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import {
    cellText,
    countsText,
    formatMoment,
    formatTick,
    markText,
    totalText,
  } from './history-words.ts';
  import Marks from './Marks.svelte';
  import {
    connectedShare,
    lastDays,
    lastQuarters,
    marksOf,
    summarize,
    wholeOf,
  } from '../../proto/status/site-periods.ts';

  interface Props {
    history: SiteHistory;
    range: 'day' | 'month';
    isOwn: boolean;
  }
  const { history, range, isOwn }: Props = $props();
  const { t } = language;
  const isDay = $derived(range === 'day');
  const periods = $derived((isDay ? lastQuarters : lastDays)(history.nowMs));
  const whole = $derived(wholeOf(periods));
  const cells = $derived(
    periods.map(({ fromMs, toMs }) =>
      summarize(history.spans, { fromMs, toMs: Math.min(toMs, history.nowMs) }),
    ),
  );
  const summary = $derived(summarize(history.spans, whole));
  const share = $derived(connectedShare(summary, isOwn));
  const marks = $derived(marksOf(history.spans, whole));
  /** Each sign stands above the middle of the cell in which its incident began. */
  const signs = $derived(
    marks.map((mark) => {
      const cell = periods.find(({ toMs }) => toMs > mark.fromMs) ?? mark;
      return { ...mark, placeMs: (cell.fromMs + cell.toMs) / 2 };
    }),
  );
  /** Up to a minute is missing whenever a follower answers. */
  const isPartial = (recordedMs: number, lengthMs: number): boolean =>
    lengthMs - recordedMs > Math.max(90_000, lengthMs / 10);
  // Rounded down, because 100% means all.
  const percent = $derived(
    new Intl.NumberFormat(language.locale, {
      style: 'percent',
      maximumFractionDigits: 2,
      roundingMode: 'floor',
    }),
  );
  const shareText = $derived(
    share === undefined ? '–' : `${share.isLowerBound ? '≥ ' : ''}${percent.format(share.share)}`,
  );

  function tickOf(fromMs: number, index: number): string | undefined {
    if (!isDay) return index % 7 === 0 && index < 27 ? formatTick(fromMs, 'day') : undefined;
    const date = new Date(fromMs);
    const isRound = date.getHours() % 6 === 0 && date.getMinutes() === 0;
    return isRound && index > 1 && index < 86 ? formatTick(fromMs, 'time') : undefined;
  }
</script>

<div class="strip {range}" role="group" aria-label={t(`ui.site.range.${range}`)}>
  <div class="name">
    <div class="medium">{t(`ui.site.range.${range}`)}</div>
    <div class="small quiet">{countsText(summary)}</div>
  </div>
  <div class="course">
    <Marks marks={signs} period={whole} text={totalText} />
    <div class="cells" aria-hidden="true">
      {#each cells as cell, index (cell.fromMs)}
        {@const [worst] = cell.problems}
        {@const lengthMs = cell.toMs - cell.fromMs}
        {@const partial =
          cell.recordedMs === 0 || cell.gaps !== undefined || isPartial(cell.recordedMs, lengthMs)}
        {@const tick = tickOf(cell.fromMs, index)}
        {@const when = isDay ? formatMoment(cell.fromMs) : formatTick(cell.fromMs, 'day')}
        <div class="cell" class:partial title={`${when}\n${cellText(cell)}`}>
          {#if worst !== undefined}<span class="problem" data-tone={worst.tone}></span>{/if}
          {#if cell.totals.length > cell.problems.length && !(isDay && worst !== undefined)}
            <span class="well"></span>
          {/if}
          {#if tick !== undefined}<time>{tick}</time>{/if}
        </div>
      {/each}
    </div>
    <div class="now" aria-hidden="true">{t(isDay ? 'ui.site.now' : 'ui.site.today')}</div>
    {#if marks.length > 0}
      <ul class="spoken">
        {#each marks as mark, index (index)}<li>{markText(mark)}</li>{/each}
      </ul>
    {/if}
  </div>
  <div class="share">
    <b class="num">{shareText}</b>
    <div class="small quiet">{t(isOwn ? 'ui.site.answered' : 'ui.site.connected')}</div>
    {#if share !== undefined && isPartial(share.ofMs, history.nowMs - whole.fromMs)}
      <div class="small quiet">
        {t('ui.site.of-recorded', { duration: formatBriefly(share.ofMs, t) })}
      </div>
    {/if}
  </div>
</div>

<style>
  .strip {
    display: grid;
    grid-template-columns: 120px minmax(0, 1fr) 88px;
    gap: 0 var(--space-2);
  }
  .name,
  .share {
    padding-top: 9px;
  }
  .share {
    text-align: end;
  }
  .share b {
    font: var(--type-heading);
    white-space: nowrap;
  }
  .course {
    position: relative;
  }
  .cells {
    display: flex;
    gap: 2px;
    margin-block: 3px var(--space-1);
  }
  .month .cells {
    gap: 3px;
  }
  .cell {
    position: relative;
    display: flex;
    flex: 1;
    flex-direction: column;
    justify-content: end;
    gap: 2px;
    min-width: 0;
    height: 22px;
    border-radius: 2px;
  }
  .cell > span {
    flex: 2;
    border-radius: 2px;
    forced-color-adjust: none;
    print-color-adjust: exact;
  }
  .well {
    background: var(--state-good-line);
  }
  .cell > .problem {
    flex: 1;
    background: var(--tone-sign);
  }
  .cell > .problem:is([data-tone='paused'], [data-tone='off']) {
    background: repeating-linear-gradient(
      -45deg,
      var(--line-strong) 0 1.4px,
      var(--surface-tint) 1.4px 4px
    );
  }
  /* What was not recorded is an empty outline. */
  .day .partial {
    border-block: 1px solid var(--line-box);
    border-radius: 0;
  }
  .month .partial {
    outline: 1px dashed var(--line-box);
    outline-offset: -1px;
  }
  .partial > span {
    max-height: 10px;
  }
  time,
  .now {
    color: var(--text-quiet);
    font: var(--type-axis);
    font-variant-numeric: tabular-nums;
    text-align: end;
    white-space: nowrap;
  }
  time {
    position: absolute;
    top: calc(100% + var(--space-1));
  }
  .day time {
    translate: -50%;
  }
  @media (width <= 900px) {
    .strip {
      grid-template-columns: minmax(0, 1fr) auto;
      row-gap: var(--space-1);
    }
    .name,
    .share {
      display: flex;
      flex-wrap: wrap;
      align-items: baseline;
      gap: 0 var(--space-2);
      padding: 0;
    }
    .course {
      grid-area: 2 / 1 / 3 / 3;
    }
    .day .cells {
      gap: 1px;
    }
  }
</style>
