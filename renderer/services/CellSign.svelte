<!-- The shape of a kind of cell, in the matrix and in its legend. -->
<script lang="ts">
  import CircleQuestionMark from '@lucide/svelte/icons/circle-question-mark';
  import Copy from '@lucide/svelte/icons/copy';
  import Minus from '@lucide/svelte/icons/minus';
  import Sign from '../components/Sign.svelte';
  import type { Tone } from '../components/tone.ts';

  /** `tone` is that of a home. */
  const { kind, tone = 'good' }: { kind: string; tone?: Tone } = $props();
</script>

{#if kind === 'home' || kind === 'kept'}
  <Sign tone={kind === 'home' ? tone : 'unknown'} />
{:else if kind.endsWith('copies')}
  <Copy size={13} />
{:else if kind.startsWith('left-out')}
  <Sign tone="off" size={12} muted />
{:else if kind === 'none'}
  <Minus size={13} />
{:else}
  <CircleQuestionMark size={13} />
{/if}
