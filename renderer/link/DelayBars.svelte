<!-- Median, 99th percentile and worst on one scale. -->
<script lang="ts">
  import type { Lag } from '../../proto/gen/syncer/control/v1/control.ts';
  import { formatLag } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';

  interface Props {
    lag: Lag;
    /** The link is not connected: the figures are of another time. */
    stale: boolean;
  }
  const { lag, stale }: Props = $props();
  const { t } = language;
  const bars = $derived([
    { name: t('ui.column.p50'), ms: lag.p50Ms, errorMs: lag.p50ErrorMs },
    { name: t('ui.column.p99'), ms: lag.p99Ms, errorMs: lag.p99ErrorMs },
    { name: t('ui.column.worst'), ms: lag.worstMs, errorMs: lag.worstErrorMs },
  ]);
  const longest = $derived(Math.max(1, ...bars.map(({ ms }) => ms ?? 0)));
</script>

<dl class:stale>
  {#each bars as { name, ms, errorMs } (name)}
    <dt>{name}</dt>
    <dd>
      <span class="bar" style:width={`${((ms ?? 0) / longest) * 100}%`}></span>
      <span class="value"
        >{ms === undefined ? stateLabel('unknown') : formatLag(ms, errorMs, language.locale)}</span
      >
    </dd>
  {/each}
</dl>

<style>
  dl {
    display: grid;
    grid-template-columns: max-content minmax(0, 1fr);
    gap: var(--space-1) var(--space-3);
    max-width: 720px;
  }
  dt {
    color: var(--text-quiet);
  }
  dd {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    padding-inline-end: 128px;
  }
  .bar {
    height: 12px;
    min-width: 1px;
    border-radius: 2px;
    background: var(--accent);
  }
  .value {
    width: 120px;
    margin-inline-end: -128px;
    white-space: nowrap;
  }
  .stale {
    color: var(--text-quiet);
  }
  .stale .bar {
    background: var(--state-unknown);
  }
</style>
