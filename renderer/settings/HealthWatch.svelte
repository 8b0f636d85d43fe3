<!-- Watches the overall state for 30 seconds after a change, and offers to undo it. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { renderText } from '../../proto/health.ts';
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';
  import { overallState, type OverallState } from '../shell/overall-state.ts';
  import { changeWatch, goBack, watchedSeconds } from './change-watch.svelte.ts';

  const { before }: { before: OverallState } = $props();
  const { t } = language;
  const host = getHost();

  /** How long a syncer may take after a start to find the others. Until then, no state counts as worse. */
  const settledSeconds = 10;
  const left = $derived(changeWatch.left);
  const whole = $derived(overallState());
  /** Overall states from best to worst. A change that leads to a later one is reported. */
  const ranks = ['in-sync', 'catching-up', 'alone', 'paused', 'starting', 'holding', 'degraded'];
  const rank = (word: string): number => {
    const at = ranks.indexOf(word);
    return at < 0 ? ranks.length : at;
  };
  /** The syncer is restarting, so its state means nothing yet. */
  const moving = $derived(daemonState.connection.state !== 'connected' || whole === 'starting');
  const worse = $derived(
    !moving && left <= watchedSeconds - settledSeconds && rank(whole) > rank(before),
  );
  const reason = $derived.by(() => {
    const text = daemonState.state?.summary?.conditions[0]?.text;
    return text === undefined ? stateLabel(whole) : renderText(text, t, clock.daemonMs);
  });

  onMount(() => {
    const timer = setInterval(() => {
      if (left > 0 && !moving) changeWatch.left -= 1;
    }, 1_000);
    return () => clearInterval(timer);
  });
</script>

<Notice
  tone={worse ? 'bad' : left > 0 ? toneOf(whole) : 'good'}
  word={stateLabel(whole)}
  text={worse
    ? t('ui.watch.worse', { reason })
    : moving
      ? t('ui.watch.restarting')
      : left > 0
        ? t('ui.watch.watching', { seconds: left, state: stateLabel(whole) })
        : t('ui.watch.well', { state: stateLabel(whole) })}
>
  {#snippet actions()}
    <Button does="rollBackConfig" onclick={() => void goBack(host)}>{t('ui.watch.go-back')}</Button>
    <Button kind={worse ? 'plain' : 'main'} onclick={() => changeWatch.end()}
      >{t('ui.watch.keep')}</Button
    >
  {/snippet}
</Notice>
