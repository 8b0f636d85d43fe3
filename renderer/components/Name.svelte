<!-- A name that is shortened in the middle if needed, because similar names usually differ at the end. -->
<script lang="ts">
  import { harmless } from '../../proto/text/harmless.ts';

  interface Props {
    text: string;
    /** Follows the name and is never shortened, for example a version. Hidden on phones. */
    after?: string;
  }
  const { text: given, after = '' }: Props = $props();
  const text = $derived(harmless(given));
  /** Width of the end that is always shown, in digits: enough for `-01` and a little more. */
  const maxSuffixLength = 7;
  /** Names up to this width, in digits, fit into every column. */
  const short = 12;

  const widthOf = (some: string): number =>
    Array.from(some).reduce((sum, letter) => sum + (letter > '\u2E7F' ? 1.7 : 1), 0);
  const end = $derived.by(() => {
    if (widthOf(text) <= short) return text;
    const letters = Array.from(text);
    const last = (count: number): string => letters.slice(-count).join('');
    let kept = 1;
    while (widthOf(last(kept + 1)) <= maxSuffixLength) kept++;
    return last(kept);
  });
</script>

{#if end !== text}<span
    class="start"
    style:--end={`${widthOf(end) + 0.3}ch`}
    style:--after={`${after === '' ? 0 : widthOf(after) + 1}ch`}
  >
    {text.slice(0, -end.length)}
  </span>{/if}{end}{#if after !== ''}<span class="after quiet">{` ${after}`}</span>{/if}

<style>
  .start {
    display: inline-block;
    max-width: calc(100% - var(--end) - var(--after));
    /* Leaves room for at least one letter before the ellipsis. */
    min-width: 2em;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: pre;
    vertical-align: bottom;
  }
  @media (width <= 520px) {
    .start {
      max-width: calc(100% - var(--end));
    }
    .after {
      display: none;
    }
  }
</style>
