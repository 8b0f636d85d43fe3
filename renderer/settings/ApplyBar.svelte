<!-- Stays in view while there are changes: discards them, or reviews and applies them. -->
<script lang="ts">
  import { changeSettings, type SettingsResult } from '../../proto/actions/settings.ts';
  import { applyShown } from '../actions/sites.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import ApplyDialog from './ApplyDialog.svelte';
  import { draftsOf } from './drafts.svelte.ts';

  interface Props {
    /** Of the configuration that the page shows. */
    version: string;
    /** Without a result if the request has failed. */
    onapplied: (result?: SettingsResult) => Promise<void>;
  }
  const { version, onapplied }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const drafts = draftsOf(daemon);
  /** Why the dialog is open. */
  let asking = $state<'review' | 'grown' | 'outdated' | undefined>();
  let busy = $state(false);

  const errors = $derived(drafts.problems.length + drafts.unreadable);
  const blocked = $derived(errors > 0 || drafts.checking);
  /** A single change without removals or a restart needs no dialog, because its field shows all of it. */
  const isPlain = $derived(
    drafts.all.size === 1 && drafts.losses.length === 0 && drafts.restartKeys.length === 0,
  );

  async function confirm(): Promise<void> {
    busy = true;
    const action = changeSettings({ changes: [...drafts.changes], expectedVersion: version });
    const result = await applyShown(action, daemon, []);
    await onapplied(typeof result === 'string' ? undefined : result);
    if (typeof result === 'string') asking = result;
    busy = false;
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
      onclick={() => (isPlain ? void confirm() : (asking = 'review'))}
    >
      {isPlain && !blocked ? t('ui.settings.apply') : t('ui.settings.review')}
    </Button>
  </footer>
{/if}
{#if asking}
  <ApplyDialog
    isOutdated={asking === 'outdated'}
    ondone={(result: SettingsResult) => void onapplied(result)}
    onclose={() => (asking = undefined)}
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
