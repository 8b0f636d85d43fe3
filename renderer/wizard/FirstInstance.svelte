<!-- Waits, in sight, until the first foreign instance is readable here; says how long it took. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { formatDuration, renderText } from '../../proto/health.ts';
  import { exitErrorOf } from '../../proto/ipc/exit-error.ts';
  import type { MessageKey } from '../../proto/translate.ts';
  import Button from '../components/Button.svelte';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import Checked from './Checked.svelte';
  import { draft } from './draft.svelte.ts';

  interface Props {
    startedMs: number;
    /** Back to where everything can still be changed. */
    onagain: () => void;
  }
  const { startedMs, onagain }: Props = $props();
  const { t } = language;
  let nowMs = $state(Date.now());
  let tookMs = $state<number | undefined>();
  const connected = $derived(daemonState.connection.state === 'connected');
  const copies = $derived(daemonState.state?.figures?.foreignInstances ?? 0);
  /** There is no first one to wait for if the syncer has only got other settings. */
  const wereHere = untrack(() => copies) > 0;
  const registry = $derived(daemonState.state?.registry?.state);
  /** Why the registry is not read, once that is known. */
  const trouble = $derived(
    daemonState.state?.summary?.conditions.find(
      ({ code }) => code.startsWith('registry-') && code !== 'registry-starting',
    ),
  );
  const failed = $derived(processState.process?.state === 'failed');
  const reason = $derived.by(() => {
    const { process } = processState;
    if (process === undefined) return '';
    return exitErrorOf(process) ?? t(`desktop.reason.${process.reason}` as MessageKey);
  });

  $effect(() => {
    const timer = setInterval(() => (nowMs = Date.now()), 250);
    return () => clearInterval(timer);
  });
  $effect(() => {
    // A figure from before the start proves nothing about it.
    if (tookMs === undefined && connected && copies > 0 && daemonState.heardMs > startedMs) {
      tookMs = daemonState.heardMs - startedMs;
    }
  });
</script>

{#if tookMs !== undefined}
  <Checked
    tone="good"
    word={stateLabel('in-sync')}
    text={wereHere
      ? t('ui.wizard.first.still', { count: copies })
      : t('ui.wizard.first.here', { duration: formatDuration(tookMs, t), count: copies })}
  />
{:else if failed}
  <Checked
    tone="bad"
    word={stateLabel('failed')}
    text={t('ui.process.failed', {
      reason,
    })}
    remedy={t('ui.wizard.first.failed')}
  >
    <Button onclick={onagain}>{t('ui.wizard.first.again')}</Button>
  </Checked>
{:else if connected && trouble?.text !== undefined}
  <Checked
    tone="warn"
    word={stateLabel('warning')}
    text={renderText(trouble.text, t, clock.daemonMs)}
    remedy={trouble.remedy === undefined ? '' : renderText(trouble.remedy, t, clock.daemonMs)}
  >
    <Button onclick={onagain}>{t('ui.wizard.first.again')}</Button>
  </Checked>
{:else}
  <Checked
    tone="busy"
    word={stateLabel('connecting')}
    text={connected
      ? registry === 'answering'
        ? t('ui.wizard.first.waiting', { duration: formatDuration(nowMs - startedMs, t) })
        : t('ui.wizard.first.registry')
      : t('ui.wizard.first.starting')}
    remedy={draft.pool === 'new' ? t('ui.wizard.first.invite') : ''}
  />
{/if}
