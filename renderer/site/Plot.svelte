<!-- Two lines over time with axes, the incidents behind them, and the values under the pointer. -->
<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import UPlot from 'uplot';
  import 'uplot/dist/uPlot.min.css';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { preferences } from '../lib/preferences.svelte.ts';
  import { loneValues, timeTicks, valueTicks, type Lines } from './chart-data.ts';
  import { formatTick, stateWord } from './history-words.ts';
  import Marks from './Marks.svelte';
  import type { Mark, Period } from '../../proto/status/site-periods.ts';

  interface Props {
    lines: Lines;
    period: Period;
    marks: readonly Mark[];
    /** For counts, which keep their value until the next one. */
    stepped: boolean;
    label: string;
    /** Shows the values at an index of `lines`. */
    tooltip: Snippet<[number]>;
  }
  const { lines, period, marks, stepped, label, tooltip }: Props = $props();
  const height = 198;
  const inset = { top: 10, right: 20, bottom: 28, left: 54 };
  const isSystemDark = new MediaQuery('prefers-color-scheme: dark');
  let place = $state<HTMLDivElement>();
  let width = $state(0);
  let pointed = $state<{ readonly index: number; readonly left: number } | undefined>();
  let plot: UPlot | undefined;
  const percent = (ms: number): string => `${(ms / (period.toMs - period.fromMs)) * 100}%`;

  // A new size, theme or language makes a new plot. Otherwise only the data changes.
  $effect(() => {
    if (place === undefined || width === 0) return;
    dependOn([preferences.theme, isSystemDark.current]);
    const options = optionsFor(place);
    const element = place;
    plot = untrack(() => new UPlot(options, lines, element));
    return () => plot?.destroy();
  });

  $effect(() => {
    dependOn([lines, period]);
    plot?.setData(lines);
  });

  function optionsFor(element: HTMLElement): UPlot.Options {
    // A canvas knows neither custom properties nor `light-dark()`, so the style sheet hands over computed values.
    const { color, borderTopColor, borderBottomColor, outlineColor, fontSize, fontFamily } =
      getComputedStyle(element);
    const axis = { stroke: color, font: `${fontSize} ${fontFamily}` };
    const { locale } = language;
    const line = (stroke: string, more: UPlot.Series): UPlot.Series => ({
      stroke,
      ...(stepped && UPlot.paths.stepped ? { paths: UPlot.paths.stepped({ align: 1 }) } : {}),
      points: {
        show: false,
        size: 5,
        fill: stroke,
        filter: ({ data }, series) => loneValues(data[series] ?? []),
      },
      ...more,
    });
    return {
      width,
      height,
      padding: [inset.top, inset.right, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false }, points: { size: 7 } },
      scales: {
        x: { time: false, range: () => [period.fromMs, period.toMs] },
        y: { range: (_plot, _min, max) => [0, valueTicks(max || 0).at(-1) ?? 1] },
      },
      axes: [
        {
          ...axis,
          size: inset.bottom,
          gap: 3,
          grid: { show: false },
          border: { show: true, stroke: borderBottomColor, width: 1 },
          ticks: { stroke: borderBottomColor, width: 1, size: 4 },
          splits: () => timeTicks(period),
          values: (_plot, ticks) => ticks.map((ms) => formatTick(ms, 'time')),
        },
        {
          ...axis,
          size: inset.left,
          gap: 8,
          grid: { stroke: borderTopColor, width: 1 },
          ticks: { show: false },
          splits: (_plot, _axis, _min, max) => valueTicks(max),
          values: (_plot, ticks) => {
            const notation = Math.max(...ticks) < 100_000 ? 'standard' : 'compact';
            return ticks.map((value) => value.toLocaleString(locale, { notation }));
          },
        },
      ],
      series: [{}, line(outlineColor, { width: 1.75 }), line(color, { width: 1.25, dash: [4, 3] })],
      hooks: {
        setCursor: [
          ({ cursor: { idx, left = -1 } }) => {
            pointed = typeof idx === 'number' && left >= 0 ? { index: idx, left } : undefined;
          },
        ],
      },
    };
  }
</script>

<div class="plot" role="img" aria-label={label}>
  <div class="incidents" style:inset={`0 ${inset.right}px ${inset.bottom}px ${inset.left}px`}>
    <Marks {marks} {period} text={stateWord} />
    {#each marks as { tone, fromMs, toMs, durationMs }, index (index)}
      <span
        class="band"
        class:long={durationMs > (period.toMs - period.fromMs) / 100 || toMs - fromMs > durationMs}
        data-tone={tone}
        style:left={percent(fromMs - period.fromMs)}
        style:width={percent(toMs - fromMs)}
      ></span>
    {/each}
  </div>
  <div class="canvas" bind:this={place} bind:clientWidth={width} style:height={`${height}px`}></div>
  {#if pointed !== undefined}
    {@const left = pointed.left + inset.left}
    <div class="tooltip float small" class:before={left > width / 2} style:left={`${left}px`}>
      {@render tooltip(pointed.index)}
    </div>
  {/if}
</div>

<style>
  .plot {
    position: relative;
    padding-top: 14px;
  }
  .canvas {
    overflow: hidden;
    /* The colours of the labels, the grid, the time axis and the first line. */
    color: var(--text-quiet);
    border-top-color: var(--line);
    border-bottom-color: var(--line-strong);
    outline-color: var(--accent);
    font: var(--type-axis);
  }
  .canvas :global(.u-hz .u-cursor-x) {
    border-right: 1px solid var(--line-strong);
  }
  .incidents {
    position: absolute;
  }
  .band {
    position: absolute;
    inset-block: 18px 0;
    min-width: 2px;
    background: var(--tone-sign);
  }
  .long {
    background: repeating-linear-gradient(-45deg, var(--tone-line) 0 1.4px, transparent 1.4px 4px);
  }
  .tooltip {
    position: absolute;
    top: var(--space-8);
    width: max-content;
    max-width: 45%;
    padding: var(--space-2) 10px;
    border-radius: var(--radius-small);
    pointer-events: none;
    translate: 10px;
  }
  .before {
    translate: calc(-100% - 10px);
  }
</style>
