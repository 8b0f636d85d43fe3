<!-- Stays in view while there are changes: discards them, or reviews and applies them. -->
<script lang="ts">
  import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import ApplyDialog from './ApplyDialog.svelte';
  import { draftsOf } from './drafts.svelte.ts';

  const { entries, apply }: { entries: readonly ConfigEntry[]; apply: () => Promise<void> } =
    $props();
  const { t } = language;
  const drafts = draftsOf(getHost().daemon);
  let asking = $state(false);
  let busy = $state(false);

  const errors = $derived(drafts.problems.length + drafts.unreadable);
  const blocked = $derived(errors > 0 || drafts.checking);
  /** A single change without removals or a restart needs no dialog, because its field shows all of it. */
  const isPlain = $derived(
    drafts.all.size === 1 && drafts.losses.length === 0 && drafts.restartKeys.length === 0,
  );

  async function confirm(): Promise<void> {
    busy = true;
    await apply();
    busy = false;
    asking = false;
  }
</script>

{#if drafts.all.size > 0}
  <footer class="row">
    <span role="status" class="medium">
      {drafts.checking
        ? t('ui.settings.checking')
        : blocked
          ? t('ui.settings.blocked', { count: errors })
          : t('ui.settings.changes', { count: drafts.all.size })}
    </span>
    <Button onclick={() => drafts.discard()}>{t('ui.settings.discard')}</Button>
    <Button
      kind="main"
      disabled={blocked || busy}
      onclick={() => (isPlain ? void confirm() : (asking = true))}
    >
      {isPlain && !blocked ? t('ui.settings.apply') : t('ui.settings.review')}
    </Button>
  </footer>
{/if}
{#if asking}
  <ApplyDialog
    {entries}
    {busy}
    onconfirm={() => void confirm()}
    oncancel={() => (asking = false)}
  />
{/if}

<style>
  footer {
    position: sticky;
    inset-block-end: 0;
    margin: auto calc(-1 * var(--page-inset)) calc(-1 * var(--space-4));
    padding: var(--space-3) var(--page-inset);
    border-top: 1px solid var(--line);
    background: var(--surface-sunken);
  }
  span {
    flex: 1;
  }
</style>
