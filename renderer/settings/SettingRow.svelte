<!-- One row of a card of settings: the label with its help below, and the control beside it. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { flagsOf } from '../../proto/flags.ts';

  interface Props {
    label: string;
    help?: string | undefined;
    /** The key in the configuration file. */
    key?: string;
    changed?: boolean;
    /** A link has led here. */
    sought?: boolean;
    /** Gets the attributes that tie the control to label and help. */
    children: Snippet<[{ readonly id: string; readonly 'aria-describedby': string }]>;
    /** Below the control: where its value comes from, and what is wrong with it. */
    notes?: Snippet;
  }
  const {
    label,
    help = '',
    key,
    changed = false,
    sought = false,
    children,
    notes,
  }: Props = $props();
  const id = $props.id();
</script>

<div class="field" class:changed class:sought data-key={key} tabindex="-1">
  <div class="words">
    <label class="medium" for={id}>{label}</label>
    <p class="small quiet" id="{id}-help">{help}</p>
    {#if key !== undefined}<code class="quiet">
        <span>{key}</span>{#each flagsOf(key) as flag (flag)}{` · ${flag}`}{/each}
      </code>{/if}
  </div>
  <div class="control">
    {@render children({ id, 'aria-describedby': `${id}-help ${id}-notes` })}
    <div class="notes small" id="{id}-notes">{@render notes?.()}</div>
  </div>
</div>

<style>
  .field {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: var(--space-2) var(--space-6);
    padding: var(--space-3) var(--space-4);
    border-top: 1px solid var(--line);
    outline: none;
    /* Clear of the bar with the buttons. */
    scroll-margin-block: 72px;
  }
  .changed {
    box-shadow: inset 3px 0 var(--accent);
  }
  .sought {
    background: var(--accent-soft);
  }
  .words,
  .control,
  .notes {
    display: flex;
    flex-direction: column;
    gap: 2px;
  }
  .control {
    /* Level with the label, also when notes appear below. */
    justify-content: start;
  }
  .control :global(:is(input:not([type='checkbox']), select, textarea):disabled) {
    border-color: var(--line-box);
    background: var(--surface-tint);
    color: var(--text-second);
    opacity: 1;
    resize: none;
  }
  code {
    font: var(--type-axis);
    font-family: var(--font-mono);
    overflow-wrap: anywhere;
  }
  @container (width < 460px) {
    .field {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
