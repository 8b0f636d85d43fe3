<!-- Compares the problems after a change with those before it, and offers to undo the change. -->
<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { arrived, obstacleLines, obstaclesTo, reachOf } from '../../proto/actions/obstacles.ts';
  import { effectClauses } from '../../proto/rules/change-text.ts';
  import { renderSentence, renderText } from '../../proto/status/health.ts';
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import type { Tone } from '../components/tone.ts';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { loadPart } from '../lib/load-part.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import { overallState } from '../shell/overall-state.ts';
  import { judgeChange, type Health } from './change-verdict.ts';
  import {
    changeWatch,
    healthNow,
    undoWatched,
    watchedSeconds,
    type EarlierChange,
  } from './change-watch.svelte.ts';

  const { before }: { before: Health } = $props();
  const { t } = language;
  const host = getHost();
  let earlier = $state.raw<EarlierChange | undefined>();

  /** How long a syncer may take after a start to find the others. Until then, nothing counts as worse. */
  const settledSeconds = 10;
  const left = $derived(changeWatch.left);
  const isSettled = $derived(left <= watchedSeconds - settledSeconds);
  const whole = $derived(overallState());
  const isAway = $derived(daemonState.connection.state !== 'connected' || whole === 'starting');

  const verdict = $derived(judgeChange(before, healthNow()));

  const reach = $derived(reachOf(changeWatch.effects));
  const heldBack = $derived(obstacleLines(reach, daemonState.state, t));
  const done = $derived.by(() => {
    const effects =
      changeWatch.effects && arrived(changeWatch.effects, obstaclesTo(reach, daemonState.state));
    return effects?.changes.some(({ sites }) => sites.length > 0) === true
      ? renderSentence(effectClauses(effects), t, 0)
      : t('ui.watch.applied');
  });

  const said = $derived.by((): { tone: Tone; text: string } => {
    const state = stateLabel(whole);
    const worse = (reason: string) =>
      ({ tone: 'bad', text: t('ui.watch.worse', { reason }) }) as const;
    if (whole === 'failed') return worse(state);
    const unknown = { tone: 'unknown', text: t('ui.watch.unknown') } as const;
    if (isAway)
      return changeWatch.isRestarting ? { tone: 'busy', text: t('ui.watch.restarting') } : unknown;
    if (isSettled) {
      if (verdict.kind === 'sites-lost') {
        return worse(
          t('ui.watch.sites-lost', { sites: verdict.sites.join(t('ui.app.list-separator')) }),
        );
      }
      if (verdict.kind === 'new-problem') {
        const { text } = verdict.problem;
        return worse(text === undefined ? state : renderText(text, t, clock.daemonMs));
      }
    }
    if (heldBack.length > 0) return { tone: 'warn', text: [done, ...heldBack].join(' ') };
    if (left > 0) return { tone: 'good', text: done };
    if (verdict.kind !== 'no-worse') return unknown;
    return verdict.remaining === 0
      ? { tone: 'good', text: t('ui.watch.well', { state }) }
      : { tone: 'warn', text: t('ui.watch.as-before', { count: verdict.remaining }) };
  });

  // Once the change has passed, the watch ends, so that a later problem is not blamed on it.
  $effect(() => {
    if (left > 0 || verdict.kind !== 'no-worse') return;
    untrack(() => {
      toasts.done(said.text, heldBack.length > 0);
      changeWatch.end();
    });
  });

  let wasAway = false;
  $effect(() => {
    if (isAway) wasAway = true;
    // A quick restart may be over before this notice is shown.
    else if (wasAway || isSettled) changeWatch.isRestarting = false;
  });

  // A managed site may come back without the change. Then nothing is applied, and nothing is left to undo.
  $effect(() => {
    const undone = daemonState.state?.summary?.conditions.find(
      ({ code }) => code === 'config-undone',
    )?.text;
    if (!isAway && wasAway && undone !== undefined) {
      untrack(() => {
        toasts.failed(renderText(undone, t, clock.daemonMs), '');
        changeWatch.end();
      });
    }
  });

  async function undo(): Promise<void> {
    earlier = await undoWatched(host);
  }

  onMount(() => {
    const timer = setInterval(() => {
      if (left > 0 && !isAway && earlier === undefined) changeWatch.left -= 1;
    }, 1_000);
    return () => clearInterval(timer);
  });
</script>

<Notice tone={said.tone} word={stateLabel(whole)} text={said.text}>
  {#snippet actions()}
    {#if changeWatch.restarted?.length !== 0}
      <Button does="rollBackConfig" onclick={() => void undo()}>
        {t(changeWatch.restarted ? 'ui.watch.go-back-restart' : 'ui.watch.go-back')}
      </Button>
    {/if}
    <Button onclick={() => changeWatch.end()}>{t('ui.do.close')}</Button>
  {/snippet}
</Notice>
{#if earlier !== undefined}
  {#await loadPart(import('../activity/UndoDialog.svelte')) then { default: UndoDialog }}
    <UndoDialog {...earlier} onclose={() => (earlier = undefined)} />
  {/await}
{/if}
