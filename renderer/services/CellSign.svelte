<!-- The shape of a kind of cell, in the matrix and in its legend. -->
<script lang="ts">
  import Sign from '../components/Sign.svelte';
  import type { Tone } from '../components/tone.ts';

  /** `tone` is that of a home. */
  const { kind, tone = 'good' }: { kind: string; tone?: Tone } = $props();

  // The outlines of Lucide's icons. Its components are slow to create, and one filter can replace a whole column.
  const outlines = {
    copy: 'M10 8h10a2 2 0 0 1 2 2v10a2 2 0 0 1-2 2H10a2 2 0 0 1-2-2V10a2 2 0 0 1 2-2zM4 16c-1.1 0-2-.9-2-2V4c0-1.1.9-2 2-2h10c1.1 0 2 .9 2 2',
    minus: 'M5 12h14',
    question:
      'M2 12a10 10 0 1 0 20 0 10 10 0 1 0-20 0M9 9.5a3 2.5 0 0 1 6 0c0 2-2 2-3 3.5M12 17h.01',
  };
  const outline = $derived(
    kind.endsWith('copies') ? 'copy' : kind === 'none' ? 'minus' : 'question',
  );
</script>

{#if kind === 'home' || kind === 'kept' || kind.startsWith('held-')}
  <Sign tone={kind === 'home' ? tone : 'unknown'} />
{:else if kind === 'held'}
  <Sign tone="held" />
{:else if kind.startsWith('left-out')}
  <Sign tone="off" size={12} muted />
{:else}
  <svg viewBox="0 0 24 24" width="13" height="13" aria-hidden="true">
    <path d={outlines[outline]} />
  </svg>
{/if}

<style>
  svg {
    fill: none;
    stroke: currentcolor;
    stroke-width: 2;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
</style>
