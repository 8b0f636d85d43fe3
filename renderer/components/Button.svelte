<!-- A button, or with `href` a link that looks like one. A page has at most one of the kind `main`. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { ControlMethod } from '../../proto/control/requests.ts';
  import { access } from '../lib/access.svelte.ts';
  import { canSend } from '../lib/can-send.ts';
  import type { Icon } from './icon.ts';

  interface Props {
    /** Without it, the button only shows its icon and needs a `label`. */
    children?: Snippet | undefined;
    onclick?: () => void;
    href?: string;
    kind?: 'plain' | 'main' | 'danger' | 'quiet';
    size?: 'low' | 'normal' | 'high';
    icon?: Icon | undefined;
    iconAfter?: Icon | undefined;
    disabled?: boolean;
    /** The accessible name of a button that only shows an icon. */
    label?: string | undefined;
    pressed?: boolean;
    /**
     * The request that the button sends. The button is hidden from people who may not send it, and disabled
     * while no daemon would hear it.
     */
    does?: ControlMethod | undefined;
    /** Attributes and handlers of the menu or popover that the button opens. */
    trigger?: Record<string, unknown>;
  }
  const {
    children,
    onclick,
    href,
    kind = 'plain',
    size = 'normal',
    icon: Before,
    iconAfter: After,
    disabled = false,
    label,
    pressed,
    does,
    trigger,
  }: Props = $props();
  const classes = $derived(['button', kind, size, children === undefined && 'square']);
</script>

{#snippet content()}
  {#if Before}<Before size={14} />{/if}
  {#if children}<span class="truncate">{@render children()}</span>{/if}
  {#if After}<After size={14} />{/if}
{/snippet}

{#if does === undefined || access.may(does)}
  {#if href === undefined}
    <button
      type="button"
      onclick={({ detail }) => {
        // A double click counts once.
        if (detail < 2) onclick?.();
      }}
      {...trigger}
      class={classes}
      disabled={disabled || (does !== undefined && !canSend(does))}
      aria-label={label}
      title={label}
      aria-pressed={pressed}
    >
      {@render content()}
    </button>
  {:else}
    <a {href} class={classes} aria-label={label} title={label}>{@render content()}</a>
  {/if}
{/if}

<style>
  .button {
    position: relative;
    display: inline-flex;
    align-items: center;
    justify-content: center;
    gap: 6px;
    max-width: 100%;
    height: var(--control);
    padding: 0 11px;
    border: 1px solid var(--line-box);
    border-radius: var(--radius-small);
    background: var(--surface-raised);
    box-shadow: var(--shadow-box);
    color: var(--text);
    font: var(--type-body);
    font-weight: 500;
    text-decoration: none;
    vertical-align: middle;
    cursor: pointer;
  }
  .low {
    --control: 26px;
    padding: 0 9px;
    font: var(--type-small);
    font-weight: 500;
  }
  .high {
    --control: 36px;
    padding: 0 14px;
  }
  .square {
    flex: none;
    width: var(--control);
    padding: 0;
  }
  .quiet {
    border-color: transparent;
    background: none;
    box-shadow: none;
    color: var(--text-second);
  }
  .button:hover,
  .button[aria-expanded='true'] {
    background: var(--surface-tint);
  }
  .main {
    border-color: var(--accent);
    background: var(--accent);
    color: var(--accent-text);
  }
  .main:hover {
    background: color-mix(in srgb, var(--accent) 88%, var(--text));
  }
  .danger {
    border-color: var(--state-bad-line);
    color: var(--state-bad);
  }
  .danger:hover {
    background: var(--state-bad-soft);
  }
  .button[aria-pressed='true'] {
    border-color: var(--accent-line);
    background: var(--accent-soft);
    color: var(--accent);
  }
  .button:disabled {
    border-color: var(--line);
    background: var(--surface-tint);
    box-shadow: none;
    color: var(--text-quiet);
    cursor: default;
  }
  .quiet:disabled {
    border-color: transparent;
    background: none;
  }
</style>
