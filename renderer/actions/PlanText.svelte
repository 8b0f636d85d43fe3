<!-- The sentences of a plan. `children` take the place of its `lines`. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Planned } from '../../proto/actions/run.ts';
  import Counts from '../components/Counts.svelte';
  import { language } from '../lib/language.svelte.ts';

  interface Props {
    planned: Planned<unknown>;
    /** In a row among many, a warning has no box. */
    isBrief?: boolean;
    children?: Snippet | undefined;
  }
  const { planned, isBrief = false, children }: Props = $props();
  const {
    lines,
    counts,
    notes = [],
    warnings = [],
    heldBack = [],
    kind,
  } = $derived(planned.summary);
  const look = $derived(isBrief ? 'toned' : 'note');
  /** Further services are only counted, to keep the dialog short. */
  const maxRows = 8;
</script>

{#snippet noted()}
  {#each notes as note, index (index)}<p class:second={counts === undefined}>{note}</p>{/each}
{/snippet}

{#if planned.again}
  <p class={look} data-tone="warn" role="alert">{language.t(`action.${planned.again}`)}</p>
{/if}
{#if counts !== undefined}{@render noted()}{/if}
{#if children !== undefined && kind !== 'refused'}
  {@render children()}
{:else if counts !== undefined && !isBrief}
  <Counts rows={counts.slice(0, maxRows)} />
  {#if counts.length > maxRows}<p class="quiet">
      {language.t('action.more-services', { count: counts.length - maxRows })}
    </p>{/if}
{:else}
  {#each lines as line, index (index)}
    <p class={kind === 'refused' ? look : ''} data-tone="bad">{line}</p>
  {/each}
{/if}
{#each warnings as warning, index (index)}<p class={look} data-tone="bad">{warning}</p>{/each}
{#each heldBack as text, index (index)}<p class={look} data-tone="warn">{text}</p>{/each}
{#if counts === undefined}{@render noted()}{/if}
