<!-- A native select element. Without a `label`, it is a field of a form, which gives it its name and width. -->
<script lang="ts" generics="Value extends string">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import type { HTMLSelectAttributes } from 'svelte/elements';

  interface Props extends Omit<HTMLSelectAttributes, 'onchange' | 'value'> {
    label?: string;
    value: Value;
    options: readonly { readonly value: Value; readonly text: string }[];
    onchange: (value: Value) => void;
    /** Shows the label. Otherwise only screen readers read it. */
    shown?: boolean;
  }
  const { label, value, options, onchange, shown = false, ...attributes }: Props = $props();
</script>

<svelte:element this={label === undefined ? 'span' : 'label'} class="choice">
  {#if label !== undefined}<span class:spoken={!shown}>{label}</span>{/if}
  <select
    {...attributes}
    {value}
    onchange={({ currentTarget }) => {
      const chosen = options[currentTarget.selectedIndex];
      if (chosen !== undefined) onchange(chosen.value);
    }}
  >
    {#each options as option (option.value)}
      <option value={option.value}>{option.text}</option>
    {/each}
  </select>
  <ChevronDown size={14} />
</svelte:element>

<style>
  .choice {
    position: relative;
    display: flex;
    align-items: center;
  }
  select {
    padding-inline-end: 30px;
    appearance: none;
    text-overflow: ellipsis;
  }
  .choice > :global(svg) {
    position: absolute;
    inset-inline-end: 10px;
    pointer-events: none;
  }
  span.choice select {
    width: 100%;
  }
  label.choice {
    display: inline-flex;
    gap: var(--space-2);
    white-space: nowrap;
  }
  label.choice select {
    max-width: 220px;
    border-color: var(--line-box);
    background: var(--surface-raised);
    box-shadow: var(--shadow-box);
    font-weight: 500;
  }
</style>
