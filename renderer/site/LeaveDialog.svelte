<!-- A planned stop of this syncer, which the other sites are told about. -->
<script lang="ts">
  import { formatDuration } from '../../proto/status/health.ts';
  import { openCalls } from '../calls/dialogs.svelte.ts';
  import Choice from '../components/Choice.svelte';
  import Dialog from '../components/Dialog.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';

  const { onclose }: { onclose: () => void } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const hourMs = 3_600_000;
  /** How long a planned absence lasts in milliseconds; 0 if unknown. */
  let back = $state('0');
  const absences = $derived([
    { value: '0', text: t('ui.clusters.leave-back-unknown') },
    ...[0.5, 2, 8, 24, 72].map((hours) => ({
      value: String(hours * hourMs),
      text: formatDuration(hours * hourMs, t),
    })),
  ]);
  const node = $derived(daemonState.state?.identity?.node ?? '');

  function leave(): void {
    const forMs = Number(back);
    void carryOut(daemon.leave(forMs === 0 ? {} : { forMs }), t, () => t('ui.clusters.left'));
    onclose();
  }
</script>

<Dialog
  title={t('ui.clusters.leave-title')}
  verb={t('ui.clusters.leave')}
  typed={node}
  typedLabel={t('ui.clusters.leave-type', { node })}
  onconfirm={leave}
  oncancel={onclose}
>
  <p>{t('ui.clusters.leave-about')}</p>
  <Choice
    label={t('ui.clusters.leave-back')}
    value={back}
    options={absences}
    onchange={(value: string) => (back = value)}
    shown
  />
  <p class="note" data-tone="warn">
    {t('ui.clusters.leave-copies', { count: daemonState.state?.figures?.foreignInstances ?? 0 })}
  </p>
  {#if openCalls() > 0}
    <p class="note" data-tone="warn">{t('cli.calls.ends', { count: openCalls() })}</p>
  {/if}
</Dialog>
