<!-- The configuration by section or by search: checked while typing, reviewed, applied, watched. -->
<script lang="ts">
  import type { SettingsResult } from '../../proto/actions/settings.ts';
  import type { ConfigProblem } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import Notice from '../components/Notice.svelte';
  import Page from '../components/Page.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import Appearance from './Appearance.svelte';
  import ApplyBar from './ApplyBar.svelte';
  import { changeWatch } from './change-watch.svelte.ts';
  import ConfigField from './ConfigField.svelte';
  import DesktopSettings from './DesktopSettings.svelte';
  import { draftsOf } from './drafts.svelte.ts';
  import FileProblem from './FileProblem.svelte';
  import { focusKey } from './focus-key.ts';
  import InForce from './InForce.svelte';
  import { isDefault } from './keys.ts';
  import { fieldsOf, inGroups, placeOf, sections } from './layout.ts';
  import { describeProblem, fieldOfProblem } from './problem.ts';
  import { findSettings, rankOfKey } from './search.ts';
  import SectionList from './SectionList.svelte';
  import Tokens from './Tokens.svelte';
  import WebhookTest from './WebhookTest.svelte';
  import Managers from '../manage/Managers.svelte';
  import { target } from '../lib/target.ts';

  const { t } = language;
  const { daemon, desktop } = getHost();
  const config = new Resource(() => daemon.config({}));
  const drafts = draftsOf(daemon);

  const search = $derived(router.get('text'));
  const soughtKey = $derived(router.get('key'));
  const section = $derived.by(() => {
    if (search !== '') return undefined;
    if (soughtKey !== '') return placeOf(soughtKey).section;
    if (router.get('section') === 'set') return 'set';
    const named = sections.find((name) => name === router.get('section'));
    return named === 'desktop' && desktop === undefined ? 'appearance' : (named ?? 'registry');
  });
  const entries = $derived(fieldsOf(config.value, [...drafts.all.keys()]));
  const set = $derived(entries.filter((entry) => !isDefault(entry)));
  const shown = $derived.by(() => {
    if (section === 'set') return set;
    return entries.filter(({ key, about }) =>
      section === undefined
        ? rankOfKey(search, key, t, about[language.locale]) >= 0
        : placeOf(key).section === section,
    );
  });
  /** Matches that are no keys of the configuration. */
  const links = $derived(
    findSettings(search, t, { isDesktop: desktop !== undefined }).filter(
      ({ route }) => route.query.key === undefined,
    ),
  );

  /** Problems of the current file, shown here if no daemon runs that could report them. */
  let fileProblems = $state.raw<readonly ConfigProblem[]>([]);
  const problems = $derived(drafts.changes.length > 0 ? drafts.problems : fileProblems);
  const fieldOf = (problem: ConfigProblem): string | undefined =>
    fieldOfProblem(problem, entries, [...drafts.all.keys()]);
  const problemsAt = (key: string): readonly ConfigProblem[] =>
    problems.filter((problem) => fieldOf(problem) === key);
  /** The bar with the buttons leads to those of a draft. */
  const problemsElsewhere = $derived(
    problems === fileProblems
      ? problems.filter((problem) => !shown.some(({ key }) => key === fieldOf(problem)))
      : [],
  );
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
    if (drafts.all.size === 0 && !isDown) void config.refresh();
  });
  // Reloads it on every new connection, because the file may have changed.
  $effect(() => {
    dependOn(changeWatch.made);
    if (daemonState.connection.state === 'connected') void config.refresh();
  });
  void config.refresh();

  const isLoaded = $derived(config.value !== undefined);
  $effect(() => {
    dependOn(section);
    document.querySelector('main')?.scrollTo(0, 0);
    if (isLoaded && soughtKey !== '') focusKey(soughtKey);
  });

  async function onapplied(result?: SettingsResult): Promise<void> {
    await config.refresh();
    if (result === undefined) return;
    if (result.problems.length > 0) {
      drafts.problems = result.problems;
      return;
    }
    drafts.discard();
    // Pending restarts are shown on every page (shell/PinnedConditions.svelte).
    if (isDown) toasts.done(t('ui.settings.saved'));
    else if (result.restartKeys.length === 0) changeWatch.begin(undefined, result.version);
  }
</script>

<Page
  title={t('ui.page.settings')}
  headline={isLoaded ? t('ui.settings.headline', { count: set.length }) : t('ui.page.settings')}
>
  {#snippet sentence()}
    <p>
      {#if config.value === undefined && config.error === undefined}
        <Loading text={t('ui.loading.settings')} brief />
      {:else if config.value === undefined}
        {t('ui.settings.unknown')}
      {:else if !access.may('applyConfig')}
        {t('ui.settings.read-only')}
      {:else if config.value.file === ''}
        {t('ui.settings.no-file')}
      {:else}
        {t('ui.settings.written-to', { file: config.value.file })}
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    {#if target === undefined}
      <Button does="applyConfig" onclick={() => router.go('wizard')}>
        {t('ui.settings.wizard')}
      </Button>
    {/if}
  {/snippet}

  {#if config.error !== undefined && (isDown || daemonState.connection.state === 'connected')}
    <Failed
      what={t('ui.page.settings')}
      error={config.error}
      shownSinceMs={config.loadedMs}
      onretry={() => void config.refresh()}
    />
  {/if}
  {#each problemsElsewhere as problem, index (index)}
    <Notice tone="bad" word={stateLabel('error')} {...describeProblem(problem, t)} />
  {/each}
  {#if fileProblems.length > 0}<FileProblem onended={() => void readFile()} />{/if}

  <div class="body">
    <SectionList current={section} setCount={set.length} />
    <div class="cards">
      {#if section === undefined}
        <p class="second found" role="status">
          {t('ui.settings.found', { count: shown.length + links.length, text: search })}
        </p>
      {:else if section === 'appearance'}
        <Appearance />
      {:else if section === 'desktop' && desktop !== undefined}
        <DesktopSettings {desktop} />
      {:else if section === 'security' && config.value !== undefined}
        <InForce config={config.value} />
      {:else if section === 'people' && !isDown && access.may('listTokens')}
        <Tokens />
      {:else if section === 'managers'}
        <Managers />
      {/if}
      {#each inGroups(shown) as group (group.group)}
        <Card
          title={t(`ui.settings.group.${group.group}`)}
          {...section !== group.section && { hint: t(`ui.section.${group.section}`) }}
        >
          {#if group.group === 'webhooks' && access.may('testWebhooks')}<WebhookTest />{/if}
          {#each group.entries as entry (entry.key)}
            <ConfigField {entry} problems={problemsAt(entry.key)} />
          {/each}
        </Card>
      {/each}
      {#each links as link (link.label)}
        <p><a href={formatRoute(link.route)}>{link.section} › {link.label}</a></p>
      {/each}
    </div>
  </div>
  <ApplyBar version={config.value?.version ?? ''} {fieldOf} {onapplied} />
</Page>

<style>
  .body {
    display: grid;
    grid-template-columns: 184px minmax(0, 1fr);
    align-items: start;
    gap: var(--space-4) var(--space-6);
  }
  .cards {
    display: flex;
    flex-direction: column;
    gap: var(--space-4);
    max-width: 960px;
    container-type: inline-size;
  }
  .found {
    line-height: var(--control);
  }
  @media (width < 900px) {
    .body {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
