<!-- A button that opens a list of actions. It is hidden if the person may use none of them. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import { DropdownMenu } from 'bits-ui';
  import { access } from '../lib/access.svelte.ts';
  import { canSend } from '../lib/can-send.ts';
  import Button from './Button.svelte';
  import type { Icon } from './icon.ts';
  import type { MenuItem } from './menu.ts';

  interface Props {
    label: string;
    items: readonly MenuItem[];
    icon?: Icon;
    /** Shows only the icon, by default three dots. */
    compact?: boolean;
    kind?: 'plain' | 'quiet';
    size?: 'low' | 'normal' | 'high';
    disabled?: boolean;
  }
  const {
    label,
    items,
    icon,
    compact = false,
    kind = 'plain',
    size = 'normal',
    disabled = false,
  }: Props = $props();
  const allowed = $derived(items.filter(({ does }) => does === undefined || access.may(does)));
</script>

{#if allowed.length > 0}
  <DropdownMenu.Root>
    <DropdownMenu.Trigger>
      {#snippet child({ props })}
        {#if compact}
          <Button trigger={props} {kind} {size} {disabled} {label} icon={icon ?? Ellipsis} />
        {:else}
          <Button trigger={props} {kind} {size} {disabled} {icon} iconAfter={ChevronDown}>
            {label}
          </Button>
        {/if}
      {/snippet}
    </DropdownMenu.Trigger>
    <!-- The scroll lock of Bits UI sets a `style` attribute, which the content security policy forbids. -->
    <DropdownMenu.Content
      class="float list"
      align="end"
      sideOffset={4}
      collisionPadding={8}
      strategy="fixed"
      preventScroll={false}
      aria-label={label}
    >
      {#each allowed as item, index (item.text)}
        {#if item.divided === true && index > 0}<hr />{/if}
        {#if item.heading !== undefined}<p class="heading small second">{item.heading}</p>{/if}
        <DropdownMenu.Item
          class="option"
          disabled={item.disabled === true || (item.does !== undefined && !canSend(item.does))}
          onSelect={item.onselect}
        >
          <span class="row" class:danger={item.danger}>
            {#if item.icon}<item.icon size={14} />{/if}
            <span>
              {item.text}
              {#if item.hint !== undefined}<span class="hint small second">{item.hint}</span>{/if}
            </span>
          </span>
        </DropdownMenu.Item>
      {/each}
    </DropdownMenu.Content>
  </DropdownMenu.Root>
{/if}

<style>
  .heading {
    padding: var(--space-1) var(--space-2);
  }
  hr {
    margin: var(--space-1) calc(-1 * var(--space-1));
    border: 0;
    border-top: 1px solid var(--line);
  }
  .row {
    font: var(--type-body);
    white-space: normal;
  }
  .danger {
    color: var(--state-bad);
  }
  .hint {
    display: block;
  }
</style>
