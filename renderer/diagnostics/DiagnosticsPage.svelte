<!-- The self-checks (`syncer doctor`), each with what it found and what to do; and the support bundle. -->
<script lang="ts">
  import Copy from '@lucide/svelte/icons/copy';
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import { onMount } from 'svelte';
  import { checkTitle } from '../../proto/status/checks.ts';
  import type { Text } from '../../proto/gen/syncer/control/v1/control.ts';
  import { renderText } from '../../proto/status/health.ts';
  import Button from '../components/Button.svelte';
  import type { ExportColumn } from '../components/export-list.ts';
  import ExportMenu from '../components/ExportMenu.svelte';
  import Failed from '../components/Failed.svelte';
  import Page from '../components/Page.svelte';
  import VerdictSign from '../overview/VerdictSign.svelte';
  import { getHost } from '../lib/context.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { formatTime } from '../lib/format.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { status } from '../lib/status.svelte.ts';
  import { isCutOff } from '../site/cut-off.ts';
  import Impact from '../site/Impact.svelte';
  import CheckGroup from './CheckGroup.svelte';
  import { countsOf, groupsOf, judgeResults, type Result } from './results.ts';
  import SupportBundle from './SupportBundle.svelte';

  const { t } = language;
  const { daemon } = getHost();

  let results = $state.raw<readonly Result[]>([]);
  /** Ids of the checks that are running; an empty string means all. */
  let running = $state.raw<ReadonlySet<string>>(new Set(['']));
  let error = $state.raw<unknown>();
  let close: (() => void) | undefined;

  /** Each card asks the registry and tries addresses. The checks of further sites link to their pages. */
  const maxCutOff = 3;
  const cutOff = $derived(
    status.sites
      .filter((site) => isCutOff(site) && (site.peer?.copies ?? 0) > 0)
      .sort((a, b) => (b.peer?.copies ?? 0) - (a.peer?.copies ?? 0))
      .slice(0, maxCutOff),
  );
  const groups = $derived(groupsOf(results));
  const sorted = $derived(groups.flatMap((group) => group.results));
  const verdict = $derived(
    judgeResults(results, running.size > 0 ? 'running' : error === undefined ? 'done' : 'broken'),
  );
  /** A check can be repeated alone, or its repetition fail. So this is the time of the oldest result. */
  const sinceMs = $derived(results.length === 0 ? 0 : Math.min(...results.map(({ atMs }) => atMs)));

  const say = (text: Text | undefined): string =>
    text === undefined ? '' : renderText(text, t, clock.daemonMs);
  const columns = (): readonly ExportColumn<Result>[] => [
    { id: 'id', title: t('ui.diagnostics.column.id'), value: ({ id }) => id },
    { id: 'check', title: t('ui.diagnostics.column.check'), value: ({ id }) => checkTitle(id, t) },
    { id: 'status', title: t('ui.diagnostics.column.status'), value: (one) => one.status },
    { id: 'finding', title: t('ui.diagnostics.column.finding'), value: ({ text }) => say(text) },
    { id: 'remedy', title: t('ui.diagnostics.remedy'), value: ({ remedy }) => say(remedy) },
    { id: 'time', title: t('ui.logs.time'), value: ({ atMs }) => new Date(atMs) },
  ];

  onMount(() => {
    run([]);
    return () => close?.();
  });

  /** Runs some of the checks, or all; what they found before stays until they end. */
  function run(checks: readonly string[]): void {
    close?.();
    error = undefined;
    running = new Set(checks.length === 0 ? [''] : checks);
    const before = new Set(results);
    close = daemon.diagnostics(
      { checks: [...checks] },
      (result) => {
        results = [
          ...results.filter(({ id }) => id !== result.id),
          { ...result, atMs: Date.now() },
        ];
      },
      (failure) => {
        running = new Set();
        error = failure;
        // A site that has been retired since has no check any more.
        if (failure === undefined && checks.length === 0) {
          results = results.filter((result) => !before.has(result));
        }
      },
    );
  }

  function copy(): void {
    const lines = sorted.map(({ id, status, text, remedy }) =>
      [stateLabel(status), id, say(text), say(remedy)].join('\t').trimEnd(),
    );
    void copyText(lines.join('\n'), t);
  }
</script>

<Page title={t('ui.page.diagnostics')} headline={say(verdict.text)}>
  {#snippet sign()}
    <VerdictSign tone={verdict.tone} />
  {/snippet}
  {#snippet sentence()}
    <p role="status">
      {#if running.size > 0}
        {t('ui.diagnostics.running', { done: results.length })}
      {:else if results.length === 0}
        {t('ui.diagnostics.unknown')}
      {:else}
        {t('ui.diagnostics.outcome', {
          ...countsOf(results),
          time: formatTime(sinceMs, Date.now(), language.locale),
        })}
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    <ExportMenu name="diagnostics" columns={columns()} rows={() => sorted} />
    <Button icon={Copy} disabled={results.length === 0} onclick={copy}>
      {t('ui.diagnostics.copy')}
    </Button>
    <Button icon={RotateCw} disabled={running.size > 0} onclick={() => run([])}>
      {t('ui.diagnostics.run')}
    </Button>
  {/snippet}

  {#if error !== undefined}
    <Failed
      what={t('ui.diagnostics.checks')}
      {error}
      shownSinceMs={sinceMs}
      onretry={() => run([])}
    />
  {/if}
  {#each cutOff as { name } (name)}<Impact site={name} isCutOff />{/each}
  {#each groups as group (group.name)}
    <CheckGroup
      {group}
      isRunning={(id: string) => running.has('') || running.has(id)}
      onrun={(id: string) => run([...running, id])}
    />
  {/each}
  <SupportBundle />
</Page>
