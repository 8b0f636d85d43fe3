<!-- Short notes about completed actions, below the page so that they cover nothing. Screen readers read them. -->
<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import Button from './Button.svelte';
  import StateBadge from './StateBadge.svelte';

  const { t } = language;
</script>

<div class="toasts" role="status" aria-live="polite">
  {#each toasts.list as toast (toast.id)}
    <div class="toast">
      <StateBadge
        tone={toast.tone}
        word={stateLabel(toast.tone === 'good' ? 'ok' : 'failed')}
        compact
      />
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
