<!-- When addresses were tried, how many answered, and why some were not tried. -->
<script lang="ts">
  import { describeFailure } from '../lib/failure.ts';
  import { formatTime } from '../lib/format.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import type { Trial } from './trial.svelte.ts';

  const { trial }: { trial: Trial } = $props();
  const { t } = language;
  const { value, error } = $derived(trial.answer);
  const tried = $derived(value?.addresses.filter(({ result }) => result !== 'never') ?? []);
</script>

<p role="status">
  {#if trial.isRunning}
    {t('ui.service.trial.running')}
  {:else if error !== undefined}
    {@const { text, remedy } = describeFailure(error, t)}
    <span class="toned" data-tone="bad">{text} {remedy}</span>
  {:else if value === undefined}
    {t('ui.service.trial.about')}
  {:else}
    {t('ui.service.trial.done', {
      time: formatTime(value.atMs, clock.todayMs, language.locale),
      count: tried.length,
      open: tried.filter(({ result }) => result === 'open').length,
      omitted: value.omitted,
    })}
    {#if tried.length < value.addresses.length}
      {t('ui.service.trial.never')}
      <a href={formatRoute({ page: 'settings', query: { key: 'reach.try' } })}>
        {t('ui.diagnostics.open-setting')}
      </a>
    {/if}
  {/if}
</p>
