<!-- The answer of `syncer why` about a service, and what to do. Also the chain of a call through the pool. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { healthTone } from '../../proto/control/service-health.ts';
  import type { WhyAnswer } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { MatrixRow } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
  import { renderText } from '../../proto/status/health.ts';
  import { whyNotes } from '../../proto/text/why-notes.ts';
  import Chain from '../calls/Chain.svelte';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { formatTime } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import ActionButton from '../overview/ActionButton.svelte';
  import { methodOf, takeAction } from '../why/take-action.ts';
  import { whyBox } from '../why/why-box.svelte.ts';
  import Frameworks from './Frameworks.svelte';

  /** Without a `row`, the service is not known here. */
  const { name, app, row }: { name: string; app: string; row: MatrixRow | undefined } = $props();
  const { t } = language;
  const { daemon } = getHost();
  /** The page has buttons for these anyway. */
  const shownVerbs = ['show-instances', 'show-services', 'show-activity'];
  /** An answer with a chain connects to instances at another site, so it is not renewed with each change. */
  const chainRefreshMs = 30_000;

  const why = new Resource((): Promise<WhyAnswer> => {
    const subject = app === '' ? name : `${app}/${name}`;
    return daemon.why({ subject, service: row?.id, repeated: why.value !== undefined });
  });
  const registryReason = $derived(daemonState.state?.registry?.reason);
  const health = $derived(row?.health ?? 'unknown');
  const chainOccasion = $derived(`${Math.floor(clock.daemonMs / chainRefreshMs)} ${health}`);
  let askedAt = '';
  $effect(() => {
    dependOn(registryReason);
    dependOn(health);
    // Without instances, every other site has to answer.
    if (row !== undefined && row.instances + row.homes.length > 0) dependOn(daemonState.pulse);
    untrack(() => {
      if (why.value?.chain !== undefined && askedAt === chainOccasion) return;
      askedAt = chainOccasion;
      void why.refresh();
    });
  });

  const answer = $derived(why.error === undefined ? why.value : undefined);
  const action = $derived(
    shownVerbs.includes(answer?.action?.verb ?? '') ? undefined : answer?.action,
  );
  const stateTone = $derived(healthTone(health));
  /** Instances that are up may still be of no use to a caller, or not reach another site. */
  const isCalm = $derived(
    ['here', 'kept-home'].includes(answer?.code ?? '') && action?.verb !== 'add-rule',
  );
  const tone = $derived(stateTone === 'good' && !isCalm ? 'warn' : stateTone);
  // Frameworks and the chain have their own places on the page.
  const notes = $derived(
    answer === undefined
      ? []
      : whyNotes({ ...answer, frameworks: [], probe: answer.chain ? undefined : answer.probe }),
  );
</script>

{#if why.error !== undefined}
  <Failed what={t('ui.service.finding')} error={why.error} onretry={() => void why.refresh()} />
{:else if answer?.sentence !== undefined}
  {@const text =
    answer.code === 'framework'
      ? t('ui.service.framework')
      : renderText(answer.sentence, t, clock.daemonMs)}
  <Notice {tone} word={t('ui.service.finding')} {text}>
    {#if row?.downSinceMs !== undefined}
      <p class="second">
        {t('ui.service.down-since', {
          time: formatTime(row.downSinceMs, clock.todayMs, language.locale),
        })}
      </p>
    {/if}
    {#each row?.former?.homes ?? [] as { site, instances: count, untilMs } (site)}
      {@const time = formatTime(untilMs, clock.todayMs, language.locale)}
      <p class="second">{t('ui.service.had', { site, count, time })}</p>
    {/each}
    {#each notes as note, index (index)}
      <p class="second">{renderText(note, t, clock.daemonMs)}</p>
    {/each}
    {#snippet actions()}
      {#if row?.downSinceMs !== undefined}
        <ActionButton
          action={{ do: 'dismiss', site: '', query: { id: row.id, name } }}
          subject={name}
        />
      {/if}
      {#if action?.label !== undefined}
        <Button
          does={methodOf(action)}
          onclick={() =>
            action.verb === 'ask' ? whyBox.open(action.target) : takeAction(action, daemon)}
        >
          {renderText(action.label, t, 0)}
        </Button>
      {/if}
    {/snippet}
  </Notice>
{/if}
<Frameworks findings={answer?.frameworks ?? []} />
{#if answer?.chain !== undefined}
  {@const { atMs = 0, text: outcome } = answer.probe ?? {}}
  <Card
    title={t('ui.calls.title')}
    hint={formatTime(atMs, clock.todayMs, language.locale)}
    padded
    divided
  >
    {#snippet actions()}<Button size="low" onclick={() => void why.refresh()}>
        {t('ui.do.retry')}
      </Button>{/snippet}
    <Chain chain={answer.chain} />
    {#if outcome !== undefined}<p class="second">{renderText(outcome, t, clock.daemonMs)}</p>{/if}
  </Card>
{/if}
