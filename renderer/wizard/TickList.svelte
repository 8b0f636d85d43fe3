<!-- The lines of the list at the end, each with the time that it took, or with the way to its answer. -->
<script lang="ts">
  import { formatDuration } from '../../proto/status/health.ts';
  import Button from '../components/Button.svelte';
  import Sign from '../components/Sign.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import type { Tick, TickId } from '../../proto/setup/checklist.ts';
  import { start } from './start.svelte.ts';
  import { toneLabel } from './tone-label.ts';

  interface Props {
    ticks: readonly Tick[];
    /** Present if no other site has joined yet. */
    oninvite: (() => void) | undefined;
  }
  const { ticks, oninvite }: Props = $props();
  const { t } = language;
  const answers: Partial<Record<TickId, Record<string, string>>> = {
    registry: { step: 'registry' },
    ports: { step: 'pool', open: 'ports' },
    pool: { step: 'pool' },
  };
</script>

<ul>
  {#each ticks as { id, tone, text, remedy } (id)}
    {@const query = tone === 'bad' || tone === 'warn' ? answers[id] : undefined}
    {@const tookMs = start.tookMs[id]}
    <li class="row" data-tick={id} data-tone={tone}>
      <Sign {tone} size={18} />
      <div class="words">
        <h2 class="medium">
          {t(`ui.wizard.line.${id}`)}<span class="spoken">: {toneLabel(tone)}</span>
        </h2>
        <p class="small" class:quiet={remedy === ''} class:toned={remedy !== ''}>{text}</p>
        {#if remedy !== ''}<p class="small second">{remedy}</p>{/if}
      </div>
      {#if query !== undefined}
        <Button size="low" href={formatRoute({ page: 'wizard', query })}>
          {t('ui.wizard.change')}
        </Button>
      {:else if id === ticks.at(-1)?.id && oninvite !== undefined}
        <Button size="low" does="invite" onclick={oninvite}>{t('ui.invite.title')}</Button>
      {:else if tone === 'good' && tookMs !== undefined}
        <span class="small quiet num">{formatDuration(tookMs, t)}</span>
      {/if}
    </li>
  {/each}
</ul>

<style>
  ul {
    padding: 0;
  }
  li {
    gap: var(--space-3);
    min-height: 56px;
    padding: var(--space-2) var(--space-4);
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  .words {
    flex: 1;
    min-width: 0;
  }
  h2 {
    font: var(--type-body);
    font-weight: 500;
  }
</style>
