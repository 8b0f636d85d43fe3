<!-- The daemon's log, live: by level and part, searched, held still, copied. -->
<script lang="ts">
  import { dependOn } from '../lib/depend-on.ts';
  import { tick, untrack } from 'svelte';
  import Button from '../components/Button.svelte';
  import Choice from '../components/Choice.svelte';
  import Failed from '../components/Failed.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import Loading from '../components/Loading.svelte';
  import Page from '../components/Page.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatTime, formatUtc } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { carryOut } from '../lib/order.ts';
  import { router } from '../lib/router.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { LogTail, type KeptLine } from './log-tail.svelte.ts';

  const { t } = language;
  const { daemon, desktop } = getHost();
  const levels = ['debug', 'info', 'warn', 'error'] as const;
  const tail = new LogTail(daemon);
  let paused = $state(false);
  let list = $state<HTMLElement>();
  /** Held still: what there was at that moment. */
  let still = $state.raw<readonly KeptLine[]>([]);

  const level = $derived(levels.find((name) => name === router.get('level')) ?? 'info');
  const part = $derived(router.get('part'));
  const search = $derived(router.get('text'));
  const all = $derived(paused ? still : tail.lines);
  const shown = $derived(
    search === '' ? all : all.filter(({ haystack }) => haystack.includes(search.toLowerCase())),
  );
  const newestId = $derived(tail.lines.at(-1)?.id ?? 0);
  let stillId = $state(0);
  const isAway = $derived(daemonState.connection.state === 'lost');

  $effect(() => {
    // What is held still belongs to the filter before.
    paused = false;
    return tail.follow(level, part);
  });

  // The log stops with the connection, and a daemon that restarts begins another one.
  let wasAway = false;
  $effect(() => {
    if (wasAway && !isAway) untrack(() => tail.retry());
    wasAway = isAway;
  });

  // The newest line stays in view, unless somebody reads further up or has paused. Looks at the position before new
  // lines are drawn, because many at once would seem to be a reader further up.
  $effect.pre(() => {
    const place = list;
    dependOn(shown);
    if (place === undefined || paused) return;
    const atEnd = place.scrollHeight - place.scrollTop - place.clientHeight < 80;
    if (atEnd || tail.isFresh) void tick().then(() => place.scrollTo(0, place.scrollHeight));
  });

  function toggle(): void {
    still = tail.lines;
    stillId = newestId;
    paused = !paused;
  }

  function copy(): void {
    const text = shown
      .map(({ line }) =>
        [
          new Date(line.timeMs).toISOString(),
          line.level,
          line.part,
          line.message,
          line.fields,
        ].join(' '),
      )
      .join('\n');
    void copyText(text, t, t('ui.logs.copied', { count: shown.length }));
  }

  function openFolder(): void {
    if (desktop !== undefined) void carryOut(desktop.openLogs({}), t, () => t('ui.logs.opened'));
  }
</script>

<Page title={t('ui.page.logs')} fill>
  {#snippet sentence()}
    <p>
      {#if tail.error !== undefined || isAway}
        <StateBadge tone="unknown" word={stateLabel('unknown')} compact />
        {t('ui.logs.broken')}
      {:else if paused}
        <StateBadge tone="paused" word={stateLabel('paused')} compact />
        {t('ui.logs.paused', { count: newestId - stillId })}
      {:else}
        <StateBadge tone="good" word={stateLabel('ok')} compact />
        {t('ui.logs.live', { count: shown.length })}
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    {#if desktop !== undefined}
      <Button onclick={openFolder}>{t('ui.logs.open')}</Button>
    {/if}
    <Button disabled={shown.length === 0} onclick={copy}>{t('ui.do.copy')}</Button>
    <Button pressed={paused} onclick={toggle}
      >{paused ? t('ui.logs.go-on') : t('ui.logs.pause')}</Button
    >
  {/snippet}

  <div class="tools">
    <FilterBox
      value={search}
      label={t('ui.logs.search')}
      onchange={(value: string) => router.refine({ text: value })}
    />
    <Choice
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
        ...[...new Set([...tail.parts, ...(part === '' ? [] : [part])])]
          .sort()
          .map((name) => ({ value: name, text: name })),
      ]}
      onchange={(value: string) => router.refine({ part: value })}
    />
  </div>

  {#if tail.error !== undefined}
    <Failed
      what={t('ui.page.logs')}
      error={tail.error}
      shownSinceMs={tail.lines.at(-1)?.line.timeMs ?? 0}
      onretry={() => tail.retry()}
    />
  {/if}
  <!-- Scrolled by keyboard: it holds nothing that takes the focus. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="lines mono" bind:this={list} role="log" aria-label={t('ui.page.logs')} tabindex="0">
    {#each shown as { id, line } (id)}
      {#if line.dropped > 0}
        <p class="dropped">{t('ui.logs.dropped', { count: line.dropped })}</p>
      {/if}
      <p class={line.level}>
        <time title={formatUtc(line.timeMs)}
          >{formatTime(line.timeMs, clock.todayMs, language.locale)}</time
        >
        <span class="level">{line.level}</span>
        <span class="part">{line.part}</span>
        <span class="message">{line.message} <span class="fields">{line.fields}</span></span>
      </p>
    {:else}
      <p class="none">
        {#if tail.lines.length === 0}
          <Loading text={t('ui.empty.logs')} error={tail.error} />
        {:else}
          {t('ui.empty.filtered')}
        {/if}
      </p>
    {/each}
  </div>
</Page>

<style>
  .lines {
    flex: 1;
    min-height: 0;
    overflow: auto;
    padding: var(--space-2) 0;
    border: 1px solid var(--line);
    border-radius: var(--radius-small);
    background: var(--surface-raised);
    line-height: 1.5;
  }
  .lines p {
    display: grid;
    grid-template-columns: max-content 44px 92px minmax(0, 1fr);
    gap: var(--space-2);
    padding: 1px var(--space-3);
    content-visibility: auto;
    contain-intrinsic-height: auto 20px;
  }
  .lines p.dropped,
  .lines p.none {
    display: block;
    color: var(--text-quiet);
    font-family: var(--font);
  }
  time,
  .part {
    color: var(--text-quiet);
  }
  .message {
    overflow-wrap: anywhere;
  }
  .fields {
    color: var(--text-quiet);
  }
  @media (width <= 520px) {
    .lines p {
      grid-template-columns: max-content 44px minmax(0, 1fr);
      row-gap: 0;
      padding-bottom: 6px;
    }
    .message {
      grid-column: 1 / -1;
    }
  }
  .level {
    font-weight: 600;
  }
  .warn .level {
    color: var(--state-warn);
  }
  .error .level,
  .fatal .level {
    color: var(--state-bad);
  }
</style>
