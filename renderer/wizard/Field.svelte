<!-- A field of the wizard, with the flag that sets the same key. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import { flagsOf } from '../../proto/flags.ts';
  import { language } from '../lib/language.svelte.ts';
  import { draft } from './draft.svelte.ts';

  interface Props {
    label: string;
    value: string;
    /** The key of this syncer that it is about. If a flag or a variable fixes the key, the field is only shown. */
    key?: string | undefined;
    hint?: string;
    placeholder?: string;
    type?: 'text' | 'password';
    /** Hides the label, where the choice above the field says the same. */
    bare?: boolean;
    /** What the live check says. */
    children?: Snippet;
  }
  let {
    label,
    value = $bindable(),
    key = '',
    hint = '',
    placeholder,
    type = 'text',
    bare = false,
    children,
  }: Props = $props();
  const { t } = language;
  const lock = $derived(draft.lockOf(key));
  const note = $derived(lock === undefined ? hint : t('ui.settings.locked', { source: lock }));
  const id = $props.id();
</script>

<div class="field">
  <div class="row" class:spoken={bare}>
    <label class="medium" for={id}>{label}</label>
    <code class="quiet end">{flagsOf(key)[0]}</code>
  </div>
  <input
    {id}
    {type}
    {placeholder}
    bind:value
    disabled={lock !== undefined}
    autocomplete="off"
    spellcheck="false"
    aria-describedby="{id}-hint"
  />
  <p class="small quiet" id="{id}-hint" hidden={note === ''}>{note}</p>
  {#if children}<div class="check" aria-live="polite">{@render children()}</div>{/if}
</div>

<style>
  .field {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
  }
  input {
    height: 36px;
  }
  .row:not(.spoken) {
    margin-bottom: 6px;
  }
  p {
    margin-top: 6px;
  }
  .check:has(:global(*)) {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-2);
    margin-top: 10px;
  }
</style>
