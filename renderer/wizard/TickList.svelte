<!-- The lines of the list at the end, each with the time that it took, or with the way to its answer. -->
<script lang="ts">
  import { formatDuration } from '../../proto/status/health.ts';
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import type { Tick, TickId } from '../../proto/setup/checklist.ts';
  import { start } from './start.svelte.ts';
  import TickRow from './TickRow.svelte';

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
    <TickRow {id} title={t(`ui.wizard.line.${id}`)} {tone} {text} {remedy}>
      {#if query !== undefined}
        <Button size="low" href={formatRoute({ page: 'wizard', query })}>
          {t('ui.wizard.change')}
        </Button>
      {:else if id === ticks.at(-1)?.id && oninvite !== undefined}
        <Button size="low" does="invite" onclick={oninvite}>{t('ui.invite.title')}</Button>
      {:else if tone === 'good' && tookMs !== undefined}
        <span class="small quiet num">{formatDuration(tookMs, t)}</span>
      {/if}
    </TickRow>
  {/each}
</ul>

<style>
  ul {
    padding: 0;
  }
</style>
