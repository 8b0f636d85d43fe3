<!-- A native select element. -->
<script lang="ts" generics="Value extends string">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';

  interface Props {
    label: string;
    value: Value;
    options: readonly { readonly value: Value; readonly text: string }[];
    onchange: (value: Value) => void;
    disabled?: boolean;
    /** Shows the label. Otherwise only screen readers read it. */
    shown?: boolean;
  }
  const { label, value, options, onchange, disabled = false, shown = false }: Props = $props();
</script>

<label>
  <span class:spoken={!shown}>{label}</span>
  <select
    {value}
    {disabled}
    onchange={(event) => {
      const chosen = options.find((option) => option.value === event.currentTarget.value);
      if (chosen !== undefined) onchange(chosen.value);
    }}
  >
    {#each options as option (option.value)}
      <option value={option.value}>{option.text}</option>
    {/each}
  </select>
  <ChevronDown size={14} />
</label>

<style>
  label {
    position: relative;
    display: inline-flex;
    align-items: center;
    gap: var(--space-2);
    white-space: nowrap;
  }
  select {
    max-width: 220px;
    padding-inline: 11px 30px;
    border-color: var(--line-box);
    appearance: none;
    background: var(--surface-raised);
    box-shadow: var(--shadow-box);
    font-weight: 500;
    text-overflow: ellipsis;
  }
  label > :global(svg) {
    position: absolute;
    inset-inline-end: 10px;
    pointer-events: none;
  }
</style>
