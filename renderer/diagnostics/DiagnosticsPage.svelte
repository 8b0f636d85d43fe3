<!-- The self-checks (`syncer doctor`), each with what it found and what to do; and the support bundle. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { DiagnosticResult } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import Failed from '../components/Failed.svelte';
  import Page from '../components/Page.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { isPeerCheck, peersCheckId } from '../../proto/checks.ts';
  import { renderText } from '../../proto/health.ts';
  import { getHost } from '../lib/context.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { formatTime } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';
  import CheckRow from './CheckRow.svelte';
  import SupportBundle from './SupportBundle.svelte';

  const { t } = language;
  const { daemon } = getHost();

  let results = $state.raw<readonly (DiagnosticResult & { readonly atMs: number })[]>([]);
  /** Ids of the checks that are running; an empty string means all. */
  let running = $state.raw<ReadonlySet<string>>(new Set());
  let error = $state.raw<unknown>();
  let close: (() => void) | undefined;

  const count = (status: string): number =>
    results.filter((result) => result.status === status).length;
  const worst = $derived(['fail', 'warn', 'ok'].find((status) => count(status) > 0) ?? 'unknown');

  /** A check can be repeated alone, or its repetition fail. So this is the time of the oldest result. */
  const sinceMs = $derived(results.length === 0 ? 0 : Math.min(...results.map(({ atMs }) => atMs)));

  /** Other sites come first. Within them and within the rest, what failed comes first and what was skipped last. */
  const order = ['fail', 'warn', 'ok', 'skipped'];
  const groupOf = ({ id }: DiagnosticResult): number =>
    id === peersCheckId ? 0 : isPeerCheck(id) ? 1 : 2;
  const sorted = $derived(
    results.toSorted(
      (a, b) => groupOf(a) - groupOf(b) || order.indexOf(a.status) - order.indexOf(b.status),
    ),
  );

  onMount(() => {
    run([]);
    return () => close?.();
  });

  /** Runs some of the checks, or all; what they found before stays until they end. */
  function run(checks: readonly string[]): void {
    close?.();
    error = undefined;
    running = new Set(checks.length === 0 ? [''] : checks);
    close = daemon.diagnostics(
      { checks: [...checks] },
      (result) => {
        const at = results.findIndex(({ id }) => id === result.id);
        const found = { ...result, atMs: Date.now() };
        results = at < 0 ? [...results, found] : results.with(at, found);
      },
      (failure) => {
        running = new Set();
        error = failure;
      },
    );
  }

  function copy(): void {
    const text = results
      .map(({ id, status, text: found }) => {
        const finding = found === undefined ? '' : renderText(found, t, clock.daemonMs);
        return `${stateLabel(status)}\t${id}\t${finding}`;
      })
      .join('\n');
    void copyText(text, t);
  }
</script>

<Page title={t('ui.page.diagnostics')}>
  {#snippet sentence()}
    <p role="status">
      {#if running.size > 0}
        <StateBadge tone="busy" word={t('ui.wizard.asking')} compact />
        {t('ui.diagnostics.running', { done: results.length })}
      {:else if results.length === 0}
        <StateBadge tone="unknown" word={stateLabel('unknown')} compact />
        {t('ui.diagnostics.unknown')}
      {:else}
        <StateBadge tone={toneOf(worst)} word={stateLabel(worst)} compact />
        {t('ui.diagnostics.outcome', {
          ok: count('ok'),
          warn: count('warn'),
          fail: count('fail'),
          skipped: count('skipped'),
          time: formatTime(sinceMs, Date.now(), language.locale),
        })}
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    <Button disabled={results.length === 0} onclick={copy}>{t('ui.diagnostics.copy')}</Button>
    <Button kind="main" disabled={running.size > 0} onclick={() => run([])}
      >{t('ui.diagnostics.run')}</Button
    >
  {/snippet}

  {#if error !== undefined}
    <Failed
      what={t('ui.diagnostics.checks')}
      {error}
      shownSinceMs={sinceMs}
      onretry={() => run([])}
    />
  {/if}
  <ul>
    {#each sorted as result (result.id)}
      <CheckRow
        {result}
        running={running.has('') || running.has(result.id)}
        onrun={() => run([...running, result.id])}
      />
    {/each}
  </ul>
  <SupportBundle />
</Page>

<style>
  ul {
    padding: 0;
    list-style: none;
  }
</style>
