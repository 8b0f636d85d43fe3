<!-- The configuration by section: checked while typing, shown as a difference, applied, watched. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import Notice from '../components/Notice.svelte';
  import Page from '../components/Page.svelte';
  import type { ConfigProblem } from '../../proto/gen/syncer/control/v1/control.ts';
  import { getHost } from '../lib/context.ts';
  import { access } from '../lib/access.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import ApplyDialog from './ApplyDialog.svelte';
  import Appearance from './Appearance.svelte';
  import ConfigField from './ConfigField.svelte';
  import DesktopSettings from './DesktopSettings.svelte';
  import { draftsOf } from './drafts.svelte.ts';
  import FileProblem from './FileProblem.svelte';
  import { changeWatch } from './change-watch.svelte.ts';
  import { isPreset, isSecret, sectionOf, sections } from './keys.ts';
  import { describeProblem } from './problem.ts';
  import Tokens from './Tokens.svelte';

  const { t } = language;
  const { daemon, desktop } = getHost();
  const config = new Resource(() => daemon.config({}));
  const drafts = draftsOf(daemon);
  let asking = $state(false);
  let busy = $state(false);

  const section = $derived(sections.find((name) => name === router.get('section')) ?? sections[0]);
  const entries = $derived(config.value?.entries ?? []);
  const shown = $derived(entries.filter(({ key }) => sectionOf(key) === section));
  const changes = $derived(drafts.changes);
  const blocked = $derived(
    drafts.problems.length > 0 || drafts.unreadable.size > 0 || drafts.checking,
  );
  /** A single change without removals or a restart needs no dialog, because its field shows all of it. */
  const isPlain = $derived(
    changes.length === 1 && drafts.losses.length === 0 && drafts.restartKeys.length === 0,
  );
  const changedIn = (name: string): boolean => changes.some(({ key }) => sectionOf(key) === name);

  /** Problems of the current file, shown here if no daemon runs that could report them. */
  let fileProblems = $state.raw<readonly ConfigProblem[]>([]);
  const problems = $derived(drafts.changes.length > 0 ? drafts.problems : fileProblems);
  const shownKeys = $derived(new Set(shown.map(({ key }) => key)));
  /** Problems of keys that are not shown. */
  const elsewhere = $derived(problems.filter(({ key }) => !shownKeys.has(key)));
  const isDown = $derived(
    processState.process?.state === 'stopped' || processState.process?.state === 'failed',
  );

  $effect(() => {
    if (!isDown) fileProblems = [];
    else void readFile();
  });

  async function readFile(): Promise<void> {
    await config.refresh();
    const verdict = await daemon.validateConfig({ changes: [] }).catch(() => undefined);
    if (isDown) fileProblems = verdict?.problems ?? [];
  }

  // Other people change the configuration, too. While somebody edits it here, its version stays, so that applying
  // detects such a change.
  $effect(() => {
    dependOn(daemonState.pulse);
    if (drafts.texts.size === 0 && !isDown) void config.refresh();
  });
  // Reloads it on every new connection, because the file may have changed.
  $effect(() => {
    dependOn(changeWatch.made);
    if (daemonState.connection.state === 'connected') void config.refresh();
  });
  void config.refresh();

  async function apply(): Promise<void> {
    busy = true;
    try {
      const outcome = await daemon.applyConfig({
        expectedVersion: config.value?.version ?? '',
        changes: [...changes],
      });
      await config.refresh();
      if (outcome.problems.length > 0) drafts.problems = outcome.problems;
      else {
        drafts.discard();
        // Pending restarts are shown on every page (shell/Standing.svelte).
        if (isDown) toasts.done(t('ui.settings.saved'));
        else if (outcome.restartKeys.length === 0) changeWatch.begin();
      }
    } catch (error) {
      noteFailure(error, t);
      await config.refresh();
    }
    busy = false;
    asking = false;
  }
</script>

<Page title={t('ui.page.settings')}>
  {#snippet sentence()}
    <p>
      {#if config.value === undefined && config.error === undefined}
        <Loading text={t('ui.loading.settings')} brief />
      {:else if config.value === undefined}
        {t('ui.settings.unknown')}
      {:else if config.value.file === ''}
        {t('ui.settings.no-file')}
      {:else}
        {t('ui.settings.sentence', {
          file: config.value.file,
          count: entries.filter((entry) => !isPreset(entry)).length,
        })}
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    <Button does="applyConfig" onclick={() => router.go('wizard')}>{t('ui.settings.wizard')}</Button
    >
  {/snippet}

  <nav aria-label={t('ui.settings.sections')}>
    {#each sections as name (name)}
      {#if name !== 'desktop' || desktop !== undefined}
        <a
          href={formatRoute({ page: 'settings', query: { section: name } })}
          aria-current={section === name ? 'true' : undefined}
          >{t(`ui.section.${name}`)}{#if changedIn(name)}
            <span class="dot" title={t('ui.settings.changed')}>•</span>{/if}</a
        >
      {/if}
    {/each}
  </nav>

  {#if config.error !== undefined && (isDown || daemonState.connection.state === 'connected')}
    <Failed
      what={t('ui.page.settings')}
      error={config.error}
      shownSinceMs={config.loadedMs}
      onretry={() => void config.refresh()}
    />
  {/if}
  {#each elsewhere as problem, index (index)}
    {@const { text, remedy } = describeProblem(problem, t)}
    <Notice tone="bad" word={stateLabel('error')} {text} {remedy} />
  {/each}
  {#if fileProblems.length > 0}<FileProblem onended={() => void readFile()} />{/if}
  {#if drafts.error !== undefined}
    {@const { text, remedy } = describeFailure(drafts.error, t)}
    <Notice tone="bad" word={stateLabel('error')} {text} {remedy} />
  {/if}

  {#if section === 'desktop' && desktop !== undefined}
    <DesktopSettings {desktop} />
  {:else}
    <div>
      {#if section === 'advanced'}<Appearance />{/if}
      {#if section === 'people' && !isDown && access.may('listTokens')}<Tokens />{/if}
      {#each shown as entry (entry.key)}
        <ConfigField
          {entry}
          readonly={!access.may('applyConfig')}
          draft={drafts.texts.get(entry.key)}
          unreadable={drafts.unreadable.has(entry.key)}
          problems={problems.filter(({ key }) => key === entry.key)}
          onwrite={(text: string) => drafts.write(entry, text)}
        />
      {/each}
      {#if config.value !== undefined && shown.some((entry) => isSecret(entry))}
        <p class="quiet">
          {t(
            config.value.secretsSealed ? 'ui.settings.secrets-sealed' : 'ui.settings.secrets-plain',
          )}
        </p>
      {/if}
    </div>
  {/if}

  {#if drafts.texts.size > 0}
    <footer>
      <span role="status">
        {drafts.checking
          ? t('ui.settings.checking')
          : blocked
            ? t('ui.settings.blocked', { count: drafts.problems.length + drafts.unreadable.size })
            : t('ui.settings.changes', { count: changes.length })}
      </span>
      <Button onclick={() => drafts.discard()}>{t('ui.settings.discard')}</Button>
      <Button
        kind="main"
        disabled={blocked || busy}
        onclick={() => (isPlain ? void apply() : (asking = true))}
        >{isPlain && !blocked ? t('ui.settings.apply') : t('ui.settings.review')}</Button
      >
    </footer>
  {/if}
</Page>

{#if asking}
  <ApplyDialog
    {entries}
    {changes}
    restartKeys={drafts.restartKeys}
    losses={drafts.losses}
    {busy}
    onconfirm={() => void apply()}
    oncancel={() => (asking = false)}
  />
{/if}

<style>
  nav {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-1);
    border-bottom: 1px solid var(--line);
  }
  nav a {
    padding: var(--space-1) var(--space-3);
    border-bottom: 2px solid transparent;
    color: var(--text);
    text-decoration: none;
  }
  nav a:hover {
    background: var(--surface-hover);
  }
  nav a[aria-current] {
    border-bottom-color: var(--accent);
    font-weight: 600;
  }
  .dot {
    color: var(--accent);
  }
  footer {
    position: sticky;
    inset-block-end: 0;
    display: flex;
    align-items: center;
    gap: var(--space-2);
    margin-inline: calc(-1 * var(--page-inset));
    padding: var(--space-2) var(--page-inset);
    border-top: 1px solid var(--line);
    background: var(--surface-raised);
  }
  footer span {
    flex: 1;
  }
</style>
