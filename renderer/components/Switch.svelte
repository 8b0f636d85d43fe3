<!-- A checkbox that looks like a switch. It needs a label from outside. -->
<script lang="ts">
  import type { HTMLInputAttributes } from 'svelte/elements';

  interface Props extends Omit<HTMLInputAttributes, 'onchange' | 'checked'> {
    checked: boolean;
    onchange: (checked: boolean) => void;
  }
  const { checked, onchange, ...attributes }: Props = $props();
</script>

<input
  type="checkbox"
  role="switch"
  {...attributes}
  {checked}
  onchange={(event) => onchange(event.currentTarget.checked)}
/>

<style>
  input[type='checkbox'] {
    position: relative;
    flex: none;
    width: 32px;
    height: 18px;
    border: 1px solid transparent;
    border-radius: 9px;
    appearance: none;
    background: var(--line-strong);
    cursor: pointer;
  }
  input::before {
    position: absolute;
    inset: 1px auto auto 1px;
    width: 14px;
    height: 14px;
    border-radius: 50%;
    background: var(--surface);
    content: '';
    transition: translate 0.1s;
  }
  input[type='checkbox']:checked {
    background: var(--accent);
  }
  input:checked::before {
    translate: 14px;
  }
  input:indeterminate::before {
    translate: 7px;
  }
  input[type='checkbox']:disabled {
    cursor: default;
    opacity: 0.5;
  }
  @media (forced-colors: active) {
    input::before {
      background: CanvasText;
      forced-color-adjust: none;
    }
  }
</style>
