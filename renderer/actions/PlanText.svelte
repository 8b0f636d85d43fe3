<!-- The sentences of a plan. `children` take the place of its `lines`. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Planned } from '../../proto/actions/run.ts';
  import { language } from '../lib/language.svelte.ts';

  interface Props {
    planned: Planned<unknown>;
    /** In a row among many, a warning has no box. */
    isBrief?: boolean;
    children?: Snippet | undefined;
  }
  const { planned, isBrief = false, children }: Props = $props();
  const { lines, notes = [], warnings = [], kind } = $derived(planned.summary);
  const look = $derived(isBrief ? 'toned' : 'note');
</script>

{#if planned.hasGrown}
  <p class={look} data-tone="warn" role="alert">{language.t('action.grown')}</p>
{/if}
{#if children !== undefined && kind !== 'refused'}
  {@render children()}
{:else}
  {#each lines as line, index (index)}
    <p class={kind === 'refused' ? look : ''} data-tone="bad">{line}</p>
  {/each}
{/if}
{#each warnings as warning, index (index)}<p class={look} data-tone="bad">{warning}</p>{/each}
{#each notes as note, index (index)}<p class="second">{note}</p>{/each}
