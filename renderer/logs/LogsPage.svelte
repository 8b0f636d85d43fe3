<!-- The daemon's log, live: by level and component, searched, paused, exported. -->
<script lang="ts">
  import Copy from '@lucide/svelte/icons/copy';
  import FolderOpen from '@lucide/svelte/icons/folder-open';
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import { untrack } from 'svelte';
  import { hasOwnLog } from '../../proto/ipc/own-log.ts';
  import Button from '../components/Button.svelte';
  import Choice from '../components/Choice.svelte';
  import type { ExportColumn } from '../components/export-list.ts';
  import ExportMenu from '../components/ExportMenu.svelte';
  import Failed from '../components/Failed.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import Loading from '../components/Loading.svelte';
  import Page from '../components/Page.svelte';
  import Segmented from '../components/Segmented.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { carryOut } from '../lib/order.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { briefVerdict } from '../shell/overall-state.ts';
  import { fieldsText } from './fields.ts';
  import { levels, LogTail, type KeptLine } from './log-tail.svelte.ts';
  import LogRow from './LogRow.svelte';

  const { t } = language;
  const { daemon, desktop } = getHost();
  const tail = new LogTail(daemon);
  /** How far somebody may scroll up before the log pauses, in pixels. */
  const slack = 24;
  let list = $state<HTMLElement>();
  /** The lines at the moment of the pause. A pause by scrolling ends when the reader is back at the end. */
  let pause = $state.raw<{ lines: readonly KeptLine[]; by: 'button' | 'scrolling' }>();

  const level = $derived(levels.find((name) => name === router.get('level')) ?? 'info');
  const part = $derived(router.get('part'));
  const search = $derived(router.get('text'));
  const shown = $derived.by(() => {
    const words = search.toLowerCase().split(/\s+/);
    const all = pause?.lines ?? tail.lines;
    return all.filter(({ haystack }) => words.every((word) => haystack.includes(word)));
  });
  const newer = $derived((tail.lines.at(-1)?.id ?? 0) - (pause?.lines.at(-1)?.id ?? 0));
  const isAway = $derived(daemonState.connection.state === 'lost');
  const isFromFile = $derived(
    processState.process !== undefined && hasOwnLog(processState.process),
  );
  const isBroken = $derived(tail.error !== undefined || (isAway && !isFromFile));
  const parts = $derived([...new Set([...tail.parts, part])].filter((name) => name !== '').sort());
  const columns = (): readonly ExportColumn<KeptLine>[] => [
    { id: 'time', title: t('ui.logs.time'), value: ({ line }) => new Date(line.timeMs) },
    { id: 'level', title: t('ui.logs.level'), value: ({ line }) => line.level },
    { id: 'component', title: t('ui.logs.part'), value: ({ line }) => line.part },
    { id: 'message', title: t('ui.logs.message'), value: ({ line }) => line.message },
    { id: 'fields', title: t('ui.logs.fields'), value: ({ fields }) => fieldsText(fields) },
  ];

  $effect(() => {
    dependOn(isFromFile);
    // Paused lines belong to the filter before.
    untrack(resume);
    return tail.follow(level, part);
  });

  // Unless it comes from the file, the log stops with the connection, and a daemon that restarts begins another one.
  let wasAway = false;
  $effect(() => {
    if (wasAway && !isAway) untrack(reconnect);
    wasAway = isAway;
  });

  function reconnect(): void {
    if (!isFromFile || tail.error !== undefined) tail.retry();
  }

  function resume(): void {
    pause = undefined;
    list?.scrollTo(0, 0);
  }

  function scrolled(): void {
    const isAtEnd = (list?.scrollTop ?? 0) > -slack;
    if (!isAtEnd) pause ??= { lines: tail.lines, by: 'scrolling' };
    else if (pause?.by === 'scrolling') pause = undefined;
  }

  function copy(): void {
    const lines = shown.map(({ line: { timeMs, level, part, message }, fields }) =>
      [new Date(timeMs).toISOString(), level, part, message, fieldsText(fields)].join(' '),
    );
    void copyText(lines.join('\n'), t, t('ui.logs.copied', { count: shown.length }));
  }

  function openFolder(): void {
    if (desktop !== undefined) void carryOut(desktop.openLogs({}), t, () => t('ui.logs.opened'));
  }
</script>

<Page title={t('ui.page.logs')} fill>
  {#snippet badge()}
    {#if isBroken}
      <StateBadge chip tone="unknown" word={stateLabel('unknown')} />
    {:else if pause !== undefined}
      <StateBadge chip tone="paused" word={stateLabel('paused')} />
    {:else if isAway}
      <StateBadge chip {...briefVerdict(t)} />
    {:else}
      <StateBadge chip tone="busy" word={t('ui.logs.is-live')} />
    {/if}
  {/snippet}
  {#snippet sentence()}
    <p>
      {#if isBroken}
        {t('ui.logs.broken')}
      {:else if pause !== undefined}
        {t('ui.logs.newer', { count: newer })}
      {:else}
        {t('ui.logs.shown', { count: shown.length })}
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    <ExportMenu name="log" columns={columns()} rows={() => shown} />
    {#if desktop !== undefined}
      <Button icon={FolderOpen} onclick={openFolder}>{t('ui.logs.open')}</Button>
    {/if}
    <Button icon={Copy} disabled={shown.length === 0} onclick={copy}>{t('ui.do.copy')}</Button>
    <Button
      kind={pause === undefined ? 'plain' : 'main'}
      icon={pause === undefined ? Pause : Play}
      onclick={() =>
        pause === undefined ? (pause = { lines: tail.lines, by: 'button' }) : resume()}
    >
      {t(pause === undefined ? 'ui.logs.pause' : 'ui.logs.go-on')}
    </Button>
  {/snippet}

  <div class="tools">
    <FilterBox
      value={search}
      label={t('ui.logs.search')}
      onchange={(value: string) => router.refine({ text: value })}
    />
    <Segmented
      label={t('ui.logs.level')}
      value={level}
      options={levels.map((name) => ({ value: name, text: t(`ui.level.${name}`) }))}
      onchange={(value: string) => router.refine({ level: value })}
    />
    <Choice
      label={t('ui.logs.part')}
      value={part}
      options={[
        { value: '', text: t('ui.logs.all-parts') },
        ...parts.map((name) => ({ value: name, text: name })),
      ]}
      onchange={(value: string) => router.refine({ part: value })}
    />
    {#if level === 'debug'}
      <!-- The daemon keeps no lines below its own level. -->
      <a href={formatRoute({ page: 'settings', query: { key: 'log.level' } })}>
        {t('ui.logs.set-level')}
      </a>
    {/if}
  </div>

  {#if tail.error !== undefined}
    <Failed
      what={t('ui.page.logs')}
      error={tail.error}
      shownSinceMs={tail.lines.at(-1)?.line.timeMs ?? 0}
      onretry={() => tail.retry()}
    />
  {/if}
  <!-- Scrolled by keyboard: it may hold nothing that takes the focus. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div
    class="lines"
    bind:this={list}
    role="log"
    aria-label={t('ui.page.logs')}
    tabindex="0"
    onscroll={scrolled}
  >
    <div>
      {#each shown as kept (kept.id)}
        <LogRow {kept} />
      {:else}
        <p class="quiet">
          {#if tail.lines.length === 0}
            <Loading text={t('ui.empty.logs')} error={tail.error} />
          {:else}
            {t('ui.empty.filtered')}
          {/if}
        </p>
      {/each}
    </div>
  </div>
</Page>

<style>
  /* A reversed column scrolls from its end, so the newest line stays in view however the lines above it wrap. */
  .lines {
    display: flex;
    flex: 1;
    flex-direction: column-reverse;
    min-height: 120px;
    overflow: auto;
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
  }
  .lines > div {
    flex: 1 0 auto;
    padding-block: var(--space-2);
  }
  .lines p {
    padding: var(--space-1) var(--space-4);
  }
</style>
