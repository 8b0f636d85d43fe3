<!-- Stays in view while there are changes: discards them, or reviews and applies them. -->
<script lang="ts">
  import { changeSettings, type SettingsResult } from '../../proto/actions/settings.ts';
  import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
  import { applyShown } from '../actions/sites.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import ApplyDialog from './ApplyDialog.svelte';
  import { draftsOf } from './drafts.svelte.ts';

  interface Props {
    entries: readonly ConfigEntry[];
    version: string;
    /** Without a result if the request has failed. */
    onapplied: (result?: SettingsResult) => Promise<void>;
  }
  const { entries, version, onapplied }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const drafts = draftsOf(daemon);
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
    const action = changeSettings({ changes: [...drafts.changes], expectedVersion: version });
    const result = await applyShown(action, daemon, []);
    if (result === 'grown') asking = true;
    else await onapplied(result);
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
      onclick={() => (isPlain ? void confirm() : (asking = true))}
    >
      {isPlain && !blocked ? t('ui.settings.apply') : t('ui.settings.review')}
    </Button>
  </footer>
{/if}
{#if asking}
  <ApplyDialog
    {entries}
    {version}
    ondone={(result: SettingsResult) => void onapplied(result)}
    onclose={() => (asking = false)}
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
