<!-- Stays in view while there are changes: discards them, or reviews and applies them. -->
<script lang="ts">
  import { changeSettings, type SettingsResult } from '../../proto/actions/settings.ts';
  import type { ConfigProblem } from '../../proto/gen/syncer/control/v1/control.ts';
  import { applyShown } from '../actions/sites.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import ApplyDialog from './ApplyDialog.svelte';
  import { draftsOf } from './drafts.svelte.ts';
  import { focusKey } from './focus-key.ts';
  import { labelOf } from './layout.ts';
  import { describeProblem } from './problem.ts';

  interface Props {
    /** Of the configuration that the page shows. */
    version: string;
    fieldOf: (problem: ConfigProblem) => string | undefined;
    /** Without a result if the request has failed. */
    onapplied: (result?: SettingsResult) => Promise<void>;
  }
  const { version, fieldOf, onapplied }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const drafts = draftsOf(daemon);
  /** Why the dialog is open. */
  let asking = $state<'review' | 'grown' | 'outdated' | undefined>();
  let busy = $state(false);

  const errors = $derived(drafts.problems.length + drafts.unreadable.length);
  const wrongKeys = $derived(
    new Set([...drafts.unreadable, ...drafts.problems.flatMap((one) => fieldOf(one) ?? [])]),
  );
  /** Errors that have no field. */
  const failures = $derived(
    drafts.error === undefined
      ? drafts.problems.filter((one) => !fieldOf(one)).map((one) => describeProblem(one, t))
      : [describeFailure(drafts.error, t)],
  );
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
    <div role="status">
      <p class="medium">
        {#if drafts.checking}
          {t('ui.settings.checking')}
        {:else if blocked}
          {t('ui.settings.blocked', { count: errors })}
          {#each wrongKeys as key (key)}
            <a
              href={formatRoute({ page: 'settings', query: { key } })}
              onclick={() => focusKey(key)}
            >
              {labelOf(key, t)}
            </a>
          {/each}
        {:else}
          {t('ui.settings.changes', { count: drafts.all.size })}
        {/if}
      </p>
      {#each failures as { text, remedy }, index (index)}
        <p class="small toned" data-tone="bad">{text} {remedy}</p>
      {/each}
    </div>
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
  div {
    flex: 1;
    min-width: 0;
  }
  a {
    margin-inline-end: var(--space-3);
    text-decoration: underline;
  }
</style>
