<script lang="ts" module>
  /** The desktop program does these without a running daemon, too. */
  const always: ReadonlySet<string> = new Set(['applyConfig', 'rollBackConfig', 'restart']);
</script>

<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { ControlMethod } from '../../proto/control/requests.ts';
  import { access } from '../lib/access.svelte.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';

  interface Props {
    children: Snippet;
    onclick: () => void;
    kind?: 'plain' | 'main' | 'danger' | 'quiet';
    disabled?: boolean;
    /** The accessible name of a button that only shows an icon. */
    label?: string;
    pressed?: boolean;
    /**
     * The request that the button sends. The button is hidden from people who may not send it, and disabled
     * while no daemon would hear it.
     */
    does?: ControlMethod | undefined;
    /** Counts every click, for example for zooming. By default, double clicks count once. */
    repeats?: boolean;
  }
  const {
    children,
    onclick,
    kind = 'plain',
    disabled = false,
    label,
    pressed,
    does,
    repeats = false,
  }: Props = $props();
  const isHeard = $derived(
    does === undefined || always.has(does) || daemonState.connection.state === 'connected',
  );
</script>

{#if does === undefined || access.may(does)}
  <button
    type="button"
    class={kind}
    disabled={disabled || !isHeard}
    onclick={({ detail }) => {
      if (detail < 2 || repeats) onclick();
    }}
    aria-label={label}
    title={label}
    aria-pressed={pressed}
  >
    {@render children()}
  </button>
{/if}

<style>
  button {
    min-height: 28px;
    padding: 0 var(--space-3);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-small);
    background: var(--surface);
    cursor: pointer;
    /* Cuts off long names instead of overflowing the container. */
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  button:hover:not(:disabled) {
    background: var(--surface-hover);
  }
  button:disabled {
    color: var(--text-quiet);
    border-color: var(--line);
    cursor: default;
  }
  .main {
    background: var(--accent);
    border-color: var(--accent);
    color: var(--accent-text);
  }
  .main:hover:not(:disabled) {
    background: color-mix(in srgb, var(--accent) 88%, var(--text));
  }
  .main:disabled {
    background: var(--surface-sunken);
    border-color: var(--line);
    color: var(--text-quiet);
  }
  .danger:not(:disabled) {
    border-color: var(--state-bad);
    color: var(--state-bad);
  }
  .quiet {
    border-color: transparent;
    background: transparent;
  }
  button[aria-pressed='true'] {
    background: var(--surface-selected);
  }
</style>
