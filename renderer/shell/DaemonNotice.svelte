<!-- Explains why the figures are not up to date: no connection, or no daemon. -->
<script lang="ts">
  import { exitErrorOf } from '../../proto/ipc/exit-error.ts';
  import type { MessageKey } from '../../proto/text/translate.ts';
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { describeFailure, isSessionOver } from '../lib/failure.ts';
  import { formatTime } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { changeWatch } from '../settings/change-watch.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { isSetUp } from '../../proto/setup/presets.ts';
  import NotSetUp from './NotSetUp.svelte';
  import { slowness } from '../lib/slowness.svelte.ts';
  import ServiceNotice from './ServiceNotice.svelte';
  import { target } from '../lib/target.ts';
  import SilenceNotice from '../manage/SilenceNotice.svelte';

  /** A daemon that restarts is away for two to four seconds, which is no reason for an alarm. */
  const briefMs = 5_000;

  const { t } = language;
  const { daemon, desktop } = getHost();
  const connection = $derived(daemonState.connection);
  const lostSinceMs = $derived(
    connection.state === 'lost' && daemonState.state !== undefined ? connection.sinceMs : undefined,
  );
  let isBrief = $state(false);
  $effect(() => {
    // Each page has its own notice, which may appear long after the loss.
    const leftMs = lostSinceMs === undefined ? 0 : lostSinceMs + briefMs - Date.now();
    isBrief = leftMs > 0;
    const timer = setTimeout(() => (isBrief = false), leftMs);
    return () => clearTimeout(timer);
  });
  /** The page says already that it restarts, and that it was asked to. */
  const isOrdered = $derived(
    (isBrief && changeWatch.isRestarting) ||
      (daemonState.expectsRestart &&
        connection.state === 'lost' &&
        !isSessionOver(connection.error)),
  );
  const process = $derived(processState.process);
  const isDown = $derived(process?.state === 'failed' || process?.state === 'stopped');

  /** A start here would be that of a second syncer, with a configuration of its own. */
  const isOfOthers = $derived(process?.reason === 'attached-ended');

  const config = new Resource(() => daemon.config({}));
  /** Settings is where the answer changes, and it has its own button for the wizard. */
  const mayBeNew = $derived(
    process?.state === 'stopped' && !isOfOthers && router.route.page !== 'settings',
  );
  $effect(() => {
    if (mayBeNew) void config.refresh();
  });

  function start(): void {
    if (desktop === undefined) return;
    void carryOut(desktop.start({}), t, () => t('ui.process.started'));
  }
</script>

{#if desktop !== undefined && process?.service !== undefined && (process.state === 'stopped' || process.reason === 'service-refused')}
  <ServiceNotice {desktop} {process} service={process.service} onstart={start} />
{:else if mayBeNew && config.value !== undefined && !isSetUp(config.value.entries)}
  <NotSetUp onstart={start} />
{:else if process !== undefined && isDown}
  <Notice
    tone={process.state === 'failed' ? 'bad' : 'unknown'}
    word={stateLabel(process.state)}
    text={process.state === 'failed'
      ? t('ui.process.failed', {
          reason: exitErrorOf(process) ?? t(`desktop.reason.${process.reason}` as MessageKey),
        })
      : t(isOfOthers ? 'ui.process.elsewhere' : 'ui.process.stopped')}
    remedy={t(isOfOthers ? 'ui.process.elsewhere-remedy' : 'ui.process.down-remedy')}
  >
    {#snippet actions()}
      {#if !isOfOthers}
        <Button kind="main" onclick={start}>{t('ui.process.start')}</Button>
      {/if}
    {/snippet}
    {#if process.state === 'failed'}
      <p>
        <a href={formatRoute({ page: 'settings', query: { section: 'pool' } })}>
          {t('ui.process.change-settings')}
        </a>
        {t('ui.process.change-settings-about')}
      </p>
    {/if}
    {#if process.lastLines.length > 0}
      <details open>
        <summary>{t('ui.process.last-lines')}</summary>
        <pre class="mono">{process.lastLines.join('\n')}</pre>
      </details>
    {/if}
  </Notice>
{:else if process?.state === 'stopping'}
  <Notice
    tone="busy"
    word={stateLabel('stopping')}
    text={t('ui.process.stopping')}
    remedy={t('ui.process.down-remedy')}
  />
{:else if connection.state === 'lost' && process?.state === 'starting'}
  <!-- Nothing is wrong yet, and the program that starts it is this one. -->
  <Notice tone="busy" word={stateLabel('starting')} text={t('ui.process.started')} />
{:else if connection.state === 'lost' && target !== undefined && !isOrdered}
  <SilenceNotice at={target} error={connection.error} />
{:else if connection.state === 'lost' && process?.state !== 'stopped' && !isOrdered}
  {@const failure =
    connection.error === undefined ? undefined : describeFailure(connection.error, t)}
  {@const time = formatTime(daemonState.heardMs, Date.now(), language.locale)}
  <Notice
    tone={isBrief && !isSessionOver(connection.error) ? 'unknown' : 'bad'}
    word={stateLabel('unknown')}
    text={isSessionOver(connection.error) && daemonState.state !== undefined
      ? t('ui.connection.session-ended', { time })
      : daemonState.state === undefined
        ? t('ui.connection.never', { detail: failure?.text ?? '' })
        : t('ui.connection.lost', { time, detail: failure?.text ?? '' })}
    remedy={failure === undefined || failure.remedy === ''
      ? t('ui.connection.retrying')
      : failure.remedy}
  />
{:else if slowness.isSlow && connection.state !== 'lost'}
  <Notice
    tone="busy"
    word={t('ui.connection.slow-word')}
    text={t('ui.connection.slow')}
    remedy={t('ui.connection.slow-remedy')}
  />
{/if}

<style>
  pre {
    max-height: 240px;
    overflow: auto;
    margin: var(--space-2) 0 0;
    white-space: pre-wrap;
  }
</style>
