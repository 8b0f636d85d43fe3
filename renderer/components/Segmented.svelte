<!-- A choice among a few views, all of them visible. These are radio buttons, so the arrow keys work. -->
<script lang="ts" generics="Value extends string">
  import { formatCount } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';

  interface Props {
    label: string;
    value: Value;
    options: readonly {
      readonly value: Value;
      readonly text: string;
      readonly count?: number | undefined;
    }[];
    onchange: (value: Value) => void;
  }
  const { label, value, options, onchange }: Props = $props();
  const name = $props.id();
</script>

<div role="radiogroup" aria-label={label}>
  {#each options as option (option.value)}
    <label>
      <input
        type="radio"
        {name}
        checked={option.value === value}
        onchange={() => onchange(option.value)}
      />
      {option.text}
      {#if option.count !== undefined}
        <span class="num quiet">{formatCount(option.count, language.locale)}</span>
      {/if}
    </label>
  {/each}
</div>

<style>
  div {
    display: inline-flex;
    flex-wrap: wrap;
    padding: 2px;
    border-radius: var(--space-2);
    background: var(--surface-tint);
  }
  label {
    position: relative;
    display: flex;
    align-items: center;
    gap: 6px;
    height: 26px;
    padding: 0 10px;
    border-radius: var(--radius-small);
    color: var(--text-second);
    font: var(--type-small);
    font-weight: 500;
    white-space: nowrap;
  }
  label:has(:checked) {
    background: var(--surface-raised);
    box-shadow: var(--shadow-box);
    color: var(--text);
    outline: 1px solid var(--line-box);
  }
  label:has(:focus-visible) {
    outline: 2px solid var(--accent);
  }
  div input[type='radio'] {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    cursor: pointer;
    opacity: 0;
  }
</style>
