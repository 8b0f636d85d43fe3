<!-- The whole in one sentence, with its shape and its word; without a connection, of when it is. -->
<script lang="ts">
  import { renderSentence } from '../../proto/health.ts';
  import Loading from '../components/Loading.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';
  import { passingOf } from '../shell/standing.ts';
  import { overallState } from '../shell/overall-state.ts';

  const { t } = language;
  const whole = $derived(overallState());
  const summary = $derived(daemonState.state?.summary);
  /** Problems are listed below, each with its remedy: here it would be said twice. */
  const sentence = $derived(
    passingOf(summary?.conditions ?? []).length > 0
      ? (summary?.sentence ?? []).slice(0, 1)
      : (summary?.sentence ?? []),
  );
  const connected = $derived(daemonState.connection.state === 'connected');
</script>

<p>
  <StateBadge tone={toneOf(whole)} word={stateLabel(whole)} compact />
  {#if connected && summary !== undefined}
    {renderSentence(sentence, t, clock.daemonMs)}
  {:else}
    <Loading text={t('ui.overview.not-yet')} brief />
  {/if}
</p>
