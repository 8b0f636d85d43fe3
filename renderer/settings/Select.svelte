<!-- A native select element that is labelled by its row. -->
<script lang="ts" generics="Value extends string">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import type { HTMLSelectAttributes } from 'svelte/elements';

  interface Props extends Omit<HTMLSelectAttributes, 'onchange' | 'value'> {
    value: Value;
    options: readonly { readonly value: Value; readonly text: string }[];
    onchange: (value: Value) => void;
  }
  const { value, options, onchange, ...attributes }: Props = $props();
</script>

<span>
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
</span>

<style>
  span {
    position: relative;
    display: flex;
    align-items: center;
  }
  select {
    width: 100%;
    padding-inline-end: 28px;
    appearance: none;
  }
  span :global(svg) {
    position: absolute;
    inset-inline-end: 9px;
    color: var(--text-quiet);
    pointer-events: none;
  }
</style>
