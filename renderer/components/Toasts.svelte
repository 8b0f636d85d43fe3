<!-- Short notes about completed actions, below the page or a dialog's content, so that they cover nothing. Screen readers read them. -->
<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import { untrack } from 'svelte';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import Button from './Button.svelte';
  import StateBadge from './StateBadge.svelte';

  const { inDialog = false }: { inDialog?: boolean } = $props();
  const { t } = language;
  const words = { good: 'ok', warn: 'pending', bad: 'failed' } as const;

  let dialog = $state(Infinity);
  $effect(() => {
    if (!inDialog) return;
    const entered = (dialog = untrack(() => toasts.enter()));
    return () => toasts.leave(entered);
  });
</script>

<div class="toasts" class:inset={inDialog} role="status" aria-live="polite">
  {#each toasts.shownIn(inDialog ? dialog : 0) as toast (toast.id)}
    <div class="toast">
      <StateBadge tone={toast.tone} word={stateLabel(words[toast.tone])} compact />
      <div class="words">
        <p>{toast.text}</p>
        {#if toast.remedy !== ''}<p class="quiet">{toast.remedy}</p>{/if}
      </div>
      <Button
        kind="quiet"
        onclick={() => toasts.close(toast.id)}
        label={t('ui.do.close')}
        icon={X}
      />
    </div>
  {/each}
</div>

<style>
  .toasts {
    display: flex;
    flex-direction: column;
    border-top: 1px solid var(--line);
  }
  .toasts:empty {
    border: 0;
  }
  .inset {
    flex: none;
    margin-inline: calc(-1 * var(--space-6));
    border-bottom: 1px solid var(--line);
  }
  /* Takes no gap of the dialog, and stays a live region. */
  .inset:empty {
    position: absolute;
  }
  .toast {
    display: flex;
    align-items: flex-start;
    gap: var(--space-2);
    padding: var(--space-1) var(--space-4) var(--space-1) var(--space-6);
    background: var(--surface-sunken);
  }
  .words {
    flex: 1;
    padding-block: 5px;
    overflow-wrap: anywhere;
  }
  .toast :global(.badge) {
    padding-top: 8px;
  }
</style>
