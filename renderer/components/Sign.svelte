<!-- The shape of a state. Shapes can be told apart without colour. Screen readers need a word beside it. -->
<script lang="ts">
  import type { Tone } from './tone.ts';

  interface Props {
    tone: Tone;
    size?: number;
    /** Grey, for what is over or needs no attention. */
    muted?: boolean;
    /** The position within another SVG. */
    x?: number;
    y?: number;
  }
  const { tone, size = 13, muted = false, x, y }: Props = $props();
</script>

<svg
  viewBox="0 0 16 16"
  width={size}
  height={size}
  {x}
  {y}
  data-tone={tone}
  class:muted
  aria-hidden="true"
>
  {#if tone === 'good'}
    <circle cx="8" cy="8" r="7" />
    <path class="cut" d="m5 8.2 2.1 2.1L11 6" />
  {:else if tone === 'busy'}
    <circle class="ring" cx="8" cy="8" r="6.3" />
    <path d="M8 4a4 4 0 0 1 0 8z" />
  {:else if tone === 'warn'}
    <path class="round" d="M8 2.2 14.4 13.6H1.6z" />
    <path class="cut" d="M8 6v3.2M8 11.8v.01" />
  {:else if tone === 'held'}
    <rect x="1.2" y="1.2" width="13.6" height="13.6" rx="3" />
    <path class="cut" d="M8 4v4.6M5.9 6.8 8 8.9l2.1-2.1M4.8 11.6h6.4" />
  {:else if tone === 'silent'}
    <path class="round" d="M8 1.3 14.7 8 8 14.7 1.3 8z" />
    <path class="cut" d="M5.2 8h5.6" />
  {:else if tone === 'bad'}
    <path d="M5.1 1h5.8L15 5.1v5.8L10.9 15H5.1L1 10.9V5.1z" />
    <path class="cut" d="m5.7 5.7 4.6 4.6m0-4.6-4.6 4.6" />
  {:else if tone === 'paused'}
    <rect x="3.2" y="2.5" width="3.4" height="11" rx="1" />
    <rect x="9.4" y="2.5" width="3.4" height="11" rx="1" />
  {:else if tone === 'off'}
    <circle class="ring" cx="8" cy="8" r="6.3" />
    <path class="ring" d="m3.7 12.3 8.6-8.6" />
  {:else}
    <circle class="ring" cx="8" cy="8" r="6.3" stroke-dasharray="1.8 3.15" />
  {/if}
</svg>

<style>
  svg {
    overflow: visible;
    color: var(--tone-sign);
    fill: currentcolor;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .muted {
    color: var(--text-quiet);
  }
  .round {
    stroke: currentcolor;
    stroke-width: 2;
  }
  .ring {
    fill: none;
    stroke: currentcolor;
    stroke-width: 1.5;
  }
  .cut {
    fill: none;
    stroke: var(--surface);
    stroke-width: 1.6;
  }
</style>
