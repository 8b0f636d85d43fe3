<!-- The services by their state. Each state has a pattern of its own, so that colour is not needed. -->
<script lang="ts">
  import type { MoveCounts } from '../../proto/gen/syncer/control/v1/move.ts';
  import { formatCount, formatDay } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { countsByState, segmentsOf, serviceCount } from './view.ts';

  const { counts, sinceMs }: { counts: MoveCounts; sinceMs: number | undefined } = $props();
  const { t } = language;
</script>

<div class="progress">
  <p class="row small">
    <span class="medium num">
      {t('ui.move.progress', { moved: counts.moved, total: serviceCount(counts) })}
    </span>
    {#if sinceMs !== undefined}
      <span class="quiet end">
        {t('ui.move.since', { day: formatDay(sinceMs, language.locale) })}
      </span>
    {/if}
  </p>
  <div class="bar" aria-hidden="true">
    {#each segmentsOf(counts) as { state, count }, index (index)}
      <i class={state} style:flex-grow={count}></i>
    {/each}
  </div>
  <ul>
    {#each countsByState(counts) as { state, count } (state)}
      <li class="row tight small">
        <i class={state}></i>
        <b class="num">{formatCount(count, language.locale)}</b>
        <span class="second">{t(`ui.move.legend.${state}`)}</span>
      </li>
    {/each}
  </ul>
</div>

<style>
  .progress {
    display: grid;
    flex: 1 1 400px;
    grid-template-columns: minmax(0, 1fr);
    gap: 7px;
  }
  .bar {
    display: flex;
    gap: 2px;
    height: 18px;
  }
  .bar:not(:has(i)) {
    border: 1px dashed var(--line-strong);
    border-radius: 2px;
  }
  i {
    flex: none;
    border-radius: 2px;
    forced-color-adjust: none;
  }
  /* One service among thousands stays visible. */
  .bar i {
    flex-basis: 4px;
  }
  ul {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    gap: var(--space-1) var(--space-3);
    padding: 0;
  }
  li i {
    width: 10px;
    height: 12px;
  }
  .moved {
    background: var(--state-good-line);
  }
  .twice {
    border: 1px solid var(--accent);
    background: repeating-linear-gradient(135deg, var(--accent) 0 1.2px, transparent 1.2px 3.5px);
  }
  .moving {
    border: 1px solid var(--accent);
    background: linear-gradient(transparent 50%, var(--accent) 50%);
  }
  .not-moved {
    border: 1px solid var(--line-strong);
    background: var(--surface);
  }
</style>
