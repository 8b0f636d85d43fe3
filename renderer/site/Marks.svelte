<!-- The signs of the incidents above a strip or chart. A text is only shown where it fits before the next sign. -->
<script lang="ts">
  import Sign from '../components/Sign.svelte';
  import { markText } from './history-words.ts';
  import { spaced, type Mark, type Period } from '../../proto/status/site-periods.ts';

  interface Props {
    marks: readonly Mark[];
    period: Period;
    text: (mark: Mark) => string;
  }
  const { marks, period, text }: Props = $props();
  const signPixels = 16;
  let width = $state(800);
  const lengthMs = $derived(period.toMs - period.fromMs);
  const shown = $derived(spaced(marks, (lengthMs * signPixels) / Math.max(1, width)));
</script>

<div class="marks" aria-hidden="true" bind:clientWidth={width}>
  {#each shown as mark, index (index)}
    {@const nextMs = shown[index + 1]?.placeMs ?? period.toMs}
    <span
      class="mark"
      title={markText(mark)}
      style:left="{((mark.placeMs - period.fromMs) / lengthMs) * 100}%"
      style:width="{((nextMs - mark.placeMs) / lengthMs) * 100}%"
    >
      <Sign tone={mark.tone} size={12} /><span>{text(mark)}</span>
    </span>
  {/each}
</div>

<style>
  .marks {
    position: relative;
    height: 14px;
  }
  /* A text that does not fit wraps out of view. */
  .mark {
    position: absolute;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2) var(--space-1);
    min-width: 12px;
    height: 14px;
    margin-inline-start: -6px;
    overflow: hidden;
    color: var(--text-second);
    font: var(--type-axis);
    white-space: nowrap;
  }
  .mark :global(svg) {
    margin-block: 1px;
  }
</style>
