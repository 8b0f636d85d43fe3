<!-- A field of a form, with the flag that sets the same on the command line. -->
<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    label: string;
    value: string;
    flag?: string | undefined;
    disabled?: boolean;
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
    flag = '',
    disabled = false,
    hint = '',
    placeholder,
    type = 'text',
    bare = false,
    children,
  }: Props = $props();
  const id = $props.id();
</script>

<div class="field">
  <div class="row" class:spoken={bare}>
    <label class="medium" for={id}>{label}</label>
    <code class="quiet end">{flag}</code>
  </div>
  <input
    {id}
    {type}
    {placeholder}
    bind:value
    {disabled}
    autocomplete="off"
    spellcheck="false"
    aria-describedby="{id}-hint"
  />
  <p class="small quiet" id="{id}-hint" hidden={hint === ''}>{hint}</p>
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
